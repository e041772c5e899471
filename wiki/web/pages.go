package web

import (
	"html/template"

	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/property"
)

// Heading is an entry in a table of contents.
type Heading struct {
	Level    int
	ID, Text string
}

// Page is a page to read.
type Page struct {
	*Chrome
	Notices []Notice
	Saved   *Saved
	Heading template.HTML   // an h1 element
	Spread  *State          // how many nodes have the revision; its class is whole or partial
	Body    template.HTML   // made safe by package markdown
	Onward  template.HTML   // the links to its subpages, and to the previous and the next page
	Base    string          // hashes of the heads, separated by blanks
	Lang    string          // that the page declares, or empty
	Tasks   bool            // the body has task items that the reader may tick
	Review  property.Review // zero for an archived page
	Overdue bool            // that review, by the reader's day
}

// Missing is the answer where no page is.
type Missing struct {
	*Chrome
	Files      *Link      // to those below its name, if there are any
	Notices    []Notice   // they lead to the undo of a deleted folder
	Moved      []ListItem // where the page went, if that is several places
	Deleted    *Revision  // nil: the page never existed
	OutOfSight bool       // it was moved to where the reader may not read
	Undo       bool       // the reader has just deleted it
	Linked     string     // how many pages link here, as a sentence
	LinkedFrom []ListItem
	Similar    []ListItem
	EraseURL   string // empty unless the reader may erase
}

// Folder lists the pages of a folder, or all of them.
type Folder struct {
	*Chrome
	IsSaved    bool   // it has more than the pages that come with the program
	Folder     string // its name; empty for all pages
	IsPage     bool   // a page has its name
	Notices    []Notice
	Total      int
	TotalFiles int
	Files      FolderFiles
	Links      []Link // to other lists
	Letters    []Link
	ByHand     bool // the reader may undo the order that editors have given to it
	Items      []FolderItem
	NextURL    string
}

// FolderItem is a page or a folder in a folder.
type FolderItem struct {
	Link
	Group string // heading above it, or empty
	Pages int    // in the folder of that name
}

// Delete asks whether to delete a page.
type Delete struct {
	*Chrome
	Notices []Notice
	Linked  string // as in [Missing]
	Base    string
}

// Confirm asks whether a form may change who can read.
type Confirm struct {
	*Chrome
	Question string
	Fields   map[string][]string // of the form
}

// Version is one of several texts of a page in conflict.
type Version struct {
	Revision
	Body      template.HTML
	TooLong   bool  // only a link is shown
	RenamedTo *Link // where the page went, if this deletion is a rename
}

// Conflict is a page in conflict.
type Conflict struct {
	*Chrome
	Why      string
	Notices  []Notice
	More     int // versions that are not shown
	Versions []Version
	Differ   []OwnLine // lines in which two versions differ

	HasProposal bool // the versions do not clash
	Proposal    template.HTML
	Base        string // the heads; empty if the reader may not accept the proposal
}

// OwnLine is a line that only one person's version has.
type OwnLine struct {
	Author string
	merge.Line
}

// Edit is the editor.
type Edit struct {
	*Chrome
	Heading    string
	Notices    []Notice
	NeedToken  bool
	NeedLogin  bool
	HasSession bool   // people are writing the page together
	Templates  []Link // from which a new page can start
	Login      string // the user who began the edit
	Readers    string // who can read the page, if the wiki has rules
	Confirm    string // the name at which the text would get wider readers
	Uploads    string // the folder for dropped files, with its slash
	Base       string // hashes, separated by blanks
	Text       string
	Marker     int    // length of the conflict markers in Text, or 0
	Others     string // who changed the same lines, if Text has markers
	Yours      string // what the reader wrote, if Text is merged with it
	Undo       bool   // Text is to undo a change that others have built on
	Summary    string
	Author     string
	Preview    template.HTML
	CanManage  bool   // the page exists and can be renamed or deleted
	Elsewhere  []Link // the same editor on other nodes
	// LineBreaks is whether the wiki shows a single line break as one.
	LineBreaks bool
	// Naming has the fields title, in and fixed of a page that gets its name when it is saved. It is nil for any other.
	Naming map[string]string
}

// History is the list of a page's revisions.
type History struct {
	*Chrome
	CanBlame bool   // the page is not deleted
	Heading  string // of the page, if it says more than its name
	Several  string // how the page relates to its current versions, if there are several
	Days     []Day
	NextURL  string
	Before   *Link // the history of all pages that have had the name, or nil
	Base     string
	// OutOfSight says that the page was moved to where the reader may not read it.
	OutOfSight bool
	// Compare lets readers choose two versions. From and To are chosen at first.
	CanCompare, Compare bool
	From, To            string
	EraseURL            string // empty unless the reader may erase
	// Merges has, by the hash of each automatic merge, links to the versions that it has joined.
	Merges map[string][]Link
}

// DiffLine is one line of a diff.
type DiffLine struct {
	merge.Line
	Class, Sign string
}

// DiffHunk is a group of changed lines.
type DiffHunk struct {
	NewStart int
	Lines    []DiffLine
}

// Diff holds the changes between two revisions.
type Diff struct {
	*Chrome
	From, To *Revision
	Edits    int    // how many the diff spans
	Authors  string // who made them
	Undo     string // the revision, if it is the only edit and can be undone
	Hunks    []DiffHunk
	Left     int        // lines that are not shown
	Revert   []Revision // the compared revisions to which the page can be reverted
	Base     string
	Conflict bool // the page has versions that the comparison may not show

	// Parts show the changes as readers see the page, above the source. Between them lies unchanged text.
	Parts      []template.HTML
	Incomplete bool // only the source shows all changes
}

// MaxDiffLines is how many lines of a diff are shown; of a longer one, the
// rest is named.
const MaxDiffLines = 5000

// DiffHunks gives each line a sign, for readers who cannot see its colour.
func DiffHunks(hunks []merge.Hunk) []DiffHunk {
	out := make([]DiffHunk, len(hunks))
	for i, h := range hunks {
		out[i].NewStart = h.NewStart
		for _, line := range h.Lines {
			out[i].Lines = append(out[i].Lines, diffLine(line))
		}
	}
	return out
}

func diffLine(line merge.Line) DiffLine {
	switch line.Op {
	case merge.Add:
		return DiffLine{line, "add", "+"}
	case merge.Remove:
		return DiffLine{line, "del", "−"}
	case merge.Same:
	}
	return DiffLine{line, "", " "}
}

// Day is the revisions of one day.
type Day struct {
	Time   Time // of the newest one
	Items  []Revision
	People []Person // the same, in the list of recent changes
}

// Person is an author with the changes of one day.
type Person struct {
	Name, What string
	URL        string // lists only changes of this person; or empty
	Items      []Revision
	More       []Revision // shown on request
	Left       int        // changes that are not in the list
	LeftURL    string     // lists them
}

// Recent is the list of recent changes, or of deleted pages.
type Recent struct {
	*Chrome
	Notices  []Notice // only the list of deleted pages shows them
	Days     []Day
	NextURL  string
	Filtered bool // other changes are left out
}

// List is a list of pages with a note for each.
type List struct {
	*Chrome // its title is the heading
	Notices []Notice
	Intro   string // above the items
	Empty   string // instead of them, if there are none
	Items   []ListItem
	NextURL string  // address of the next part of the list
	Further []*List // sections below this list
}

// ListItem is a page in a list. All but the link is optional.
type ListItem struct {
	Link
	Badge   string
	Note    string
	Snippet template.HTML // a note with marked words
	Time    *Time
}

// Tags is the list of all tags.
type Tags struct {
	*Chrome
	Notices []Notice
	Tags    []FolderItem
}

// Error is a failed request.
type Error struct {
	*Chrome
	Heading   string
	Detail    string
	Next      string // what to do
	Status    int
	RequestID string
	Help      string // the address of a section of the manual, or empty
	Back      string // the address of the screen from which the reader came, or empty
}

// Login asks for the edit token.
type Login struct {
	*Chrome
	Notices []Notice
	Next    string
}

// Name asks for the name of the reader, which Chrome.Me has.
type Name struct {
	*Chrome
	Language string // that the reader has chosen, or empty
	Notices  []Notice
	Next     string
}

// NewPage asks for the name of a new page.
type NewPage struct {
	*Chrome
	Notices []Notice
	Name    string
}
