package folder

// situation describes a file and its page, to decide what to do.
type situation struct {
	known    bool // they were equal once
	there    bool // it exists
	changed  bool // its bytes changed since then
	live     bool // readers see the page
	conflict bool // the page is in conflict
	newer    bool // the page has other heads since then
	erased   bool // what the file shows has been erased since, or is readable again
	equal    bool // the file shows what readers see

	// Of an attachment in conflict:
	isVersion    bool // the file has shown one of its versions
	isSuperseded bool // it has shown none of them
}

// action makes a file and its page equal.
type action int

const (
	nothing    action = iota
	accept            // they are equal, or both are gone: only the baseline changes
	takeIn            // save the file as an edit
	writeOut          // write the page to the file
	removeFile        // the page was deleted
	deletePage        // the file was deleted
	giveWay           // the file was deleted, and the attachment has other versions
)

func (s situation) decide() action {
	switch {
	case !s.there && !s.live:
		return accept
	case !s.there && s.known && !s.newer:
		return deletePage
	case !s.there && s.known && s.isVersion:
		return giveWay
	case !s.there:
		return writeOut // also if a user edited the page after the file was deleted
	case s.equal && !s.conflict:
		if s.known && !s.changed && !s.newer {
			return nothing
		}
		return accept
	case !s.known || s.changed:
		return takeIn
	case !s.newer || s.conflict && !s.erased && !s.isSuperseded:
		return nothing
	case !s.live:
		return removeFile
	}
	return writeOut
}
