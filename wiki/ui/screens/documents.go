package screens

import (
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// Duplicate asks for the name of a copy.
type Duplicate struct {
	*web.Chrome
	Notices             []web.Notice
	To                  string
	Confirm             bool // the copy would have wider readers
	IsTemplate          bool // the copy will be offered for new pages
	HasRule, LeavesRule bool // as in [Rename]
	NewReaders
	NameFields
}

func (Duplicate) templateName() string { return "duplicate" }

// FromTemplate asks for the title of a new page that starts from a template.
type FromTemplate struct {
	*web.Chrome
	Notices                    []web.Notice
	Template, Folder, NewTitle string
	IsOfFolder                 bool // the template is that of the folder, and has no name of its own
}

func (FromTemplate) templateName() string { return "from-template" }

// NameFields says how a form asks for a new name. If it is zero, the form has one field for the whole name.
type NameFields struct {
	AsksTitle bool
	NewTitle  string
	Parent    *Parent // nil if the form does not ask for it
}

// Parent is the page or folder below which a page will lie.
type Parent struct {
	Value, Title string
	Picker       string // the address at which another is chosen
}

// NewReaders is what the forms for a new name say about access.
type NewReaders struct {
	Readers string // a sentence; empty without rules
	Asked   string // the choices to which a confirmation refers
}

// Rename asks for the new name of a page or folder.
type Rename struct {
	*web.Chrome
	Notices     []web.Notice
	Base, To    string
	Confirm     bool // the move changes who can read
	Below       int  // pages in the folder of its name
	IsFolder    bool // there is no page of this name, only a folder
	Updated     []web.ListItem
	MoreUpdated string // that there are more, or empty
	HasRule     bool   // the page has one of its own
	// LeavesRule and LeavesBelow keep what a refused form has chosen, because its question was about that move.
	LeavesRule, LeavesBelow bool
	NewReaders
	NameFields
	KeepsName    bool // only the title changes
	KeepsRule    bool // the question is whether the page stays more open than its new folder
	KeepsReaders bool // the question is about something else, such as who can edit
	OnlyFiles    int  // how many files a folder without pages has
}

func (Rename) templateName() string { return "rename" }

// DeleteFolder asks whether to delete a folder.
type DeleteFolder struct {
	*web.Chrome
	Notices []web.Notice
	What    string // how many pages and files; empty if there are none
	Items   []web.ListItem
	More    int // pages beyond Items
	Kept    int
	Digest  string
}

func (DeleteFolder) templateName() string { return "delete-folder" }

// DeletedFolder offers to undo the deletion of a folder.
type DeletedFolder struct {
	*web.Chrome
	What  string // as in [DeleteFolder]
	First string // commit of the deletion
}

func (DeletedFolder) templateName() string { return "deleted-folder" }

// MoveFile asks for the new name of a file.
type MoveFile struct {
	*web.Chrome
	Notices           []web.Notice
	Address, Base, To string
	Confirm           bool // the move needs a confirmation
	KeepsReaders      bool // the question is about something else, such as who can edit
}

func (MoveFile) templateName() string { return "move-file" }

// maxBrokenShown is how many pages [BrokenNotices] names.
const maxBrokenShown = 100

// BrokenNotices tells whoever has renamed something in which pages links have broken.
func BrokenNotices(lang i18n.Language, broken []page.Name) []web.Notice {
	if len(broken) == 0 {
		return nil
	}
	notice := web.Notice{Class: "warn", Text: lang.T("Renamed. Links that could not be changed no longer lead to their target, in:")}
	for _, name := range broken[:min(len(broken), maxBrokenShown)] {
		notice.Links = append(notice.Links, web.Link{URL: server.PageURL(name), Text: string(name)})
	}
	if len(broken) > maxBrokenShown {
		return []web.Notice{notice, {Text: lang.T("And %d more pages", len(broken)-maxBrokenShown)}}
	}
	return []web.Notice{notice}
}
