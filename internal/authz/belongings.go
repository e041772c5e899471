package authz

import "context"

// Belongings finds what belongs to pages, but stands under other names, and so under other rules. It is the wiki as
// one caller may use it. Names of files begin with "-/files/".
type Belongings interface {
	// Survey compares the readers of pages with those of their belongings, around a change of one folder's rule.
	// For the present state, pass one rulebook twice.
	Survey(ctx context.Context, folder string, before, after Rulebook) (Survey, error)
	// FilesElsewhere returns the files that a page shows or links to, and that do not lie directly below it.
	FilesElsewhere(ctx context.Context, page string, rules Rulebook) ([]Belonging, error)
	// Spelling returns the name under which a folder has pages or files, if it has them only in other capitals. Otherwise
	// it returns its argument.
	Spelling(ctx context.Context, folder string) (string, error)
	// MoveFiles moves those that are Fixable below their pages, and changes the links. It returns the new names.
	MoveFiles(ctx context.Context, author string, files []Belonging) ([]string, error)
}

// Survey is the belongings whose readers differ from those of their pages.
type Survey struct {
	// OpenFiles can be read by somebody who may not read their page.
	OpenFiles []Belonging
	// ClosedFiles are missing for some readers of their page. A file can be both.
	ClosedFiles []Belonging
	// Unexamined counts the pages and files that were beyond the limit.
	Unexamined int
}

// Belonging is a file that a page shows or links to, or an old name, under which revisions stay.
type Belonging struct {
	Name string
	// Of is the page of a file, or the present name of what had an old one.
	Of string
	// People can read only one of the two; see [ReaderChange].
	People []string
	// IsNew is whether the change adds to People.
	IsNew bool
	// Fixable is whether a file can move below its page, or an old name be closed, without harm to other pages.
	Fixable bool
	// Opens is whether that move gives the file new readers.
	Opens bool
}

// Contents is what the readers of a page or folder get besides its present text.
type Contents struct {
	Pages, Files []string // below it
	Gone         []string // deleted or renamed ones, whose revisions stay
	Revisions    int      // that are not current
	Comments     int
	Partial      bool // a limit has ended the count
}

// IsClosed reports whether a name is kept from the wiki's ordinary readers, who are those of its top. If only admins
// read there, that holds for all but public names.
func IsClosed(rules Rulebook, name string) bool {
	if len(rules.Compare(name, "").Gain) > 0 {
		return true
	}
	top := rules.Readers("")
	return top != nil && len(top) == 0 && rules.Readers(name) != nil
}

// Webhook is a receiver of what happens in a folder, whatever the rules say.
type Webhook struct {
	ID     string
	Folder string // "" is the whole wiki
	Host   string // the rest of its URL may hold a secret
}

// Contains reports whether a page, file or folder is a folder, or lies below it.
func Contains(folder, name string) bool {
	for above := range Folders(name) {
		if above == folder {
			return true
		}
	}
	return false
}
