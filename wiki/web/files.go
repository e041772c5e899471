package web

// FileRow is a revision of a file in a list.
type FileRow struct {
	Revision
	Name     string
	Folder   string // with a slash at its end; empty at the top
	Size     string // size for people; empty if the revision deletes the file
	Missing  string // size of the chunks that this node lacks, or empty
	Conflict bool
	Preview  bool // an image that is small enough to be shown in the list
	// Thumbnail is whether an image has a small one.
	Thumbnail bool
	EraseURL  string // empty unless the reader may erase
}

// FileForm is the form for an upload.
type FileForm struct {
	Action    string
	Path      string // suggested name
	Fixed     bool   // the address names the file
	Base      string // hashes, separated by blanks
	NeedToken bool
	Locked    bool   // the reader may not upload there, so the form is left out
	Most      string // how large a file may be
}

// Files is the list of files.
type Files struct {
	*Chrome
	Items      []FileRow
	Prefix     string
	Query      string // what the names contain
	NextURL    string
	Form       FileForm
	Missing    string // the requested file, if it is missing; then no list is shown
	HistoryURL string // history of the file, if it was deleted
}

// File describes one file.
type File struct {
	*Chrome
	Remarks   []Notice
	Name      string
	URL       string
	Live      bool
	Renamed   bool // the name leads to another
	Image     bool
	Versions  int // number of different versions in a conflict; otherwise 0
	Items     []FileRow
	NextURL   string
	OthersURL string // lists the earlier files of this name too, if there are any
	Form      FileForm
	EraseURL  string // empty unless the reader may erase
}
