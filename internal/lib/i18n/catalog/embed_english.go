//go:build catalogdir

package catalog

import "embed"

//go:embed en/*.json
var embedded embed.FS
