//go:build !catalogdir

package catalog

import "embed"

//go:embed */*.json
var embedded embed.FS
