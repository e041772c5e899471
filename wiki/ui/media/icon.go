package media

import (
	"path"
	"strings"

	"github.com/erwik/erwik/wiki/server"
)

// The outlines of the icons, in a square of 24. They stand in the card, because every first view loads the wiki's sheet
// of icons, and most pages have no card.
const (
	blankIcon   = "M14 3H5v18h14V8zM14 3v5h5"
	textIcon    = blankIcon + "M9 13h6M9 17h6"
	tableIcon   = "M4 4h16v16H4zM4 10h16M4 15h16M10 4v16"
	slidesIcon  = "M3 4h18v12H3zM12 16v4M8 20h8"
	archiveIcon = "M3 4h18v5H3zM5 9v11h14V9M10 13h4"
	pictureIcon = "M4 5h16v14H4zM4 16l5-5 4 4 3-3 4 4"
	videoIcon   = "M3 6h12v12H3zM15 10l6-3v10l-6-3"
	audioIcon   = "M4 9v6h4l5 4V5L8 9zM17 8a6 6 0 0 1 0 8"
)

// iconOf returns the HTML of the icon for a file.
func iconOf(name string) string {
	return `<svg class="i" viewBox="0 0 24 24" aria-hidden="true"><path d="` + outlineOf(name) + `"></path></svg>`
}

// outlineOf returns the SVG path of the icon for a file.
func outlineOf(name string) string {
	ending := strings.ToLower(path.Ext(name))
	switch kind, _, _ := strings.Cut(server.FileTypes[ending], "/"); kind {
	case "image":
		return pictureIcon
	case "video":
		return videoIcon
	case "audio":
		return audioIcon
	}
	switch ending {
	case ".pdf", ".doc", ".docx", ".odt", ".rtf", ".txt", ".epub", ".pages":
		return textIcon
	case ".xls", ".xlsx", ".ods", ".csv", ".tsv", ".numbers":
		return tableIcon
	case ".ppt", ".pptx", ".odp":
		return slidesIcon
	case ".zip", ".7z", ".rar", ".tar", ".gz", ".tgz", ".bz2", ".xz", ".zst":
		return archiveIcon
	case ".heic", ".heif", ".jfif", ".tif", ".tiff", ".psd":
		return pictureIcon
	}
	return blankIcon
}
