package media

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/thumbnail"
	"github.com/erwik/erwik/wiki/web"
)

// previewBytes is the largest image that a list shows as it is. The browser loads it whole.
const previewBytes = 512 << 10

// Row describes the version v of a file for a list. revision describes its commit.
func Row(lang i18n.Language, revision web.Revision, v *page.FileVersion) web.FileRow {
	row := web.FileRow{Revision: revision, Name: revision.FileName, Icon: outlineOf(revision.FileName)}
	row.Folder = row.Name[:strings.LastIndex(row.Name, "/")+1]
	if v.Manifest != nil {
		row.Size = Size(lang, v.Manifest.Size)
		row.Thumbnail = v.Missing == 0 && thumbnail.Fits(row.Name, v.Manifest.Size)
		row.Preview = !row.Thumbnail && page.FileName(row.Name).IsImage() && v.Missing == 0 && v.Manifest.Size <= previewBytes
	}
	if v.Missing > 0 {
		row.Missing = Size(lang, v.Missing)
	}
	return row
}
