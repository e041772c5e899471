// Package ui serves pages, forms and lists for people.
//
// Package markdown renders the texts, and package web the pages around them. Whole responses
// are cached by what the reader may see; each view checks that their inputs are current, mostly by package stamp.
// The state of the nodes is read in the background, so that no page waits for the mesh.
//
// [Handler] only chooses the screen and the reader's view of the wiki. The screens are in the packages below:
//
//   - reading: a page, its old versions and its conflicts
//   - editing: the editor, and saving
//   - organize: moving, duplicating, deleting, restoring and undoing
//   - history: versions, differences and recent changes
//   - listing: folders, tags, links and the search
//   - status: nodes and services
//
// They share package layout, for the frame around each screen, and package render, for Markdown.
//
// This package itself serves the manual (help.go), downloads of pages (download.go) and the picker (picker.go).
package ui
