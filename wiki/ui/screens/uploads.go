package screens

import (
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/web"
)

// Upload is the form for a file that has a name already, with what follows from that name.
type Upload struct {
	*web.Chrome
	Form       web.FileForm
	Missing    string       // the requested file, if it is missing
	OutOfSight bool         // it was moved to where the reader may not read it
	HistoryURL string       // of that file, if it was deleted
	Deleted    *web.FileRow // a file that was meant, and can be restored
	OtherKind  string       // a chosen file that does not fit the name
	Remarks    []web.Notice
	LinkedFrom string // the page whose link has led here
	IsWider    bool   // the name has wider readers than that page
}

func (Upload) templateName() string { return "upload-named" }

// DeletedFiles lists the files that can be restored.
type DeletedFiles struct {
	*web.Chrome
	Folder  *web.Link // nil for the whole wiki
	Notices []web.Notice
	Items   []web.FileRow // each has the deletion, and the size of the last version
	NextURL string
}

func (DeletedFiles) templateName() string { return "deleted-files" }

// RedirectNotices tells whoever creates a page or file where it takes the place of another one.
func RedirectNotices(lang i18n.Language, r api.Redirects) (all []web.Notice) {
	if len(r.Pages) > 0 {
		all = append(all, web.Notice{
			Class: "warn", Text: lang.T("This name takes the place of another page or file in:"),
			Links: api.Map(r.Pages, func(name string) web.Link { return web.Link{URL: markdown.URL(name), Text: name} }),
		})
	}
	if r.Incomplete {
		all = append(all, web.Notice{Text: lang.T("Too many pages use this name to list all that it changes.")})
	}
	return all
}
