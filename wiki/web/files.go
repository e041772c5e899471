package web

// FileRow is a revision of a file in a list.
type FileRow struct {
	Revision
	Name     string
	Folder   string // with a slash at its end; empty at the top
	Size     string // size for people; empty if the revision deletes the file
	Missing  string // size of the chunks that this node lacks, or empty
	Conflict bool
	Icon     string // an SVG path
	Preview  bool   // an image that is small enough to be shown in the list
	// Thumbnail is whether an image has a small one.
	Thumbnail bool
	EraseURL  string // empty unless the reader may erase
	Restores  bool   // the reader may bring it back
}

// FolderFiles is one part of the list of a folder's files.
type FolderFiles struct {
	Prefix     string // the folder with its slash; empty at the top
	Folders    []Subfolder
	Items      []FolderFile
	NextURL    string
	DeletedURL string
	UploadURL  string // empty unless the reader may upload there
}

// Subfolder is a folder among the files of another.
type Subfolder struct {
	Link
	Files int // below it
}

// FolderFile is a file in the list of its folder.
type FolderFile struct {
	FileRow
	Title string // the last part of its name
	Claim string // who has it open, or empty
}

// FileChoice is one of the versions of a file in conflict.
type FileChoice struct {
	FileRow
	Shown     bool  // readers get this one
	RenamedTo *Link // if it renames the file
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
	FolderURL  string // shows the folder of the prefix
	DeletedURL string // lists its deleted files
	NextURL    string
	Form       FileForm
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
	Deleted   bool         // and can be restored
	Choices   []FileChoice // in a conflict
	Items     []FileRow
	NextURL   string
	OthersURL string // lists the earlier files of this name too, if there are any
	Form      FileForm
	EraseURL  string // empty unless the reader may erase
}
