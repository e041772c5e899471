package scoped

import "github.com/erwik/erwik/internal/authz"

// Writers compares who may write names once the planned rules are saved. It is nil in a wiki without rules.
func (p *Plan) Writers() authz.Writers {
	if p.book == nil {
		return nil
	}
	return p.book.Writers()
}

// CompareWriters returns who would gain and lose the right to edit a text that moves; see [authz.Rulebook].
func (p *Plan) CompareWriters(from, to string) authz.ReaderChange {
	if p.book == nil {
		return authz.ReaderChange{}
	}
	return p.book.CompareWriters(from, to)
}

// Changed returns a channel that is closed, and replaced, when anybody's rights may have changed.
func (r *Readers) Changed() <-chan struct{} {
	if r == nil {
		return nil
	}
	return r.rules.Changed()
}
