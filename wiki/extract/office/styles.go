package office

// maxAncestors ends the search through styles that inherit in a circle.
const maxAncestors = 16

// style is what a named style says about visibility.
type style struct {
	parent string
	hides  *bool // nil: the parent decides
}

// styles holds the styles of a document by name.
type styles map[string]*style

// hides reports whether the style name makes its text invisible.
func (all styles) hides(name string) bool {
	for range maxAncestors {
		s := all[name]
		if name == "" || s == nil {
			break
		}
		if s.hides != nil {
			return *s.hides
		}
		name = s.parent
	}
	return false
}
