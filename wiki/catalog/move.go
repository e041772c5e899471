package catalog

import (
	"context"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename"
)

// Move is a request to give a page or a folder another name.
type Move struct {
	// From is a page, or a folder if it ends with "/" or no page has the name. A folder
	// moves with all pages and files below, and the page of its name.
	From, To string
	// Base holds the heads of the page that the mover saw. If empty, the current heads.
	Base            []storage.Hash
	UpdateLinks     bool // in all pages that link to a moved one
	Retitle         bool // a title that is the old name becomes the new one
	DryRun          bool // save nothing
	Author, Summary string
	// Allow, if not nil, gets the old and new name of all that moves, before anything is saved. Its error refuses the move.
	Allow func(from, to string) error
	// Confirm accepts that the move changes who can read.
	Confirm bool
	// Attachments takes the files along that only the moved pages link to, if they would keep wider readers.
	Attachments bool
	// CloseOld gives the old name the rule of the new one, which hides the old revisions. Only admins may.
	CloseOld bool
	// WithFiles takes the files along that lie directly below a page, and its original. Attachments then go below their pages, too.
	WithFiles bool
	// WithRule gives the new name the rule that the old one has of its own.
	WithRule bool
	// Interactive says that a person can be asked. What is otherwise a warning about readers or writers then needs Confirm.
	Interactive bool
	// Title, if not empty, becomes that of the page From. To may then be the name that the page has.
	Title string
}

// Moved describes what a move has changed, or would change.
type Moved struct {
	Name    page.Name // new name of the page, or of the folder
	Pages   int       // how many pages got new names
	Files   int
	Updated []page.Name     // pages whose links were changed, by their new names
	Rules   []string        // folders that got a copy of a rule
	Commit  *storage.Commit // of the first moved page; nil for a dry run
	// Accepted are the moved or updated pages that had [page.View.Warnings], by their new names. The move has ended those.
	Accepted []page.Name
	// Left are the files that stay, although they lie below the old name, or have other readers than their page now.
	Left []string
	// Warnings say in English who still gets the text, or gets it now, against the rule of the new name, and in which
	// pages links break.
	Warnings []string
	// Unconfirmed names the nodes that may still show the page to those whom the move has shut out.
	Unconfirmed []string
	// Broken are the pages in which links no longer lead to their target, by their new names.
	Broken []page.Name
}

// Move renames a page or folder, and changes the links to it. Old addresses lead to the new
// ones. All other links lead to the same pages as before, even if a moved page now has their
// short name. Pages that come into the folder during the move stay where they are.
//
// The access rules of a folder are copied to its new name first. A move that still changes who can read
// needs m.Confirm. No page gets a link with a name that some of its readers may not know.
//
// Errors: *scoped.ChangeError, *[page.NameError], *[page.EditError], [page.ErrNoPage], [page.ErrPageExists],
// [page.ErrInConflict], [page.ErrBusy] if the page was edited since Base, and those of
// storage.
func (c *Catalog) Move(ctx context.Context, m Move) (*Moved, error) {
	result, err := rename.Run(ctx, c.WithLinks(), rename.Request(m))
	return (*Moved)(result), err
}

// WithLinks returns the wiki of the caller, for changes that must know the links between its pages.
func (c *Catalog) WithLinks() rename.Wiki {
	return rename.Wiki{Pages: c.pages, Readers: c.Readers, Markdown: c.markdown, Links: linkIndex{c}}
}
