// Package catalog holds the files of the translations: a folder for each language, with the messages of pages, scripts
// and errors. A program embeds all of them.
package catalog

import "embed"

//go:embed */*.json
var files embed.FS

// Read returns a file such as "de/pages.json".
func Read(name string) ([]byte, error) { return files.ReadFile(name) }
