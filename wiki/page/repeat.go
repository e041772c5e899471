package page

import (
	"bytes"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
)

// maxSinceRepeat is how many revisions back an edit is recognised as one that has been saved.
const maxSinceRepeat = 50

// skipRepeat gives an outdated edit the revision as its base that has its text and its base already. A sender who got no
// answer repeats a save. Merged again, it would bring back what others have corrected since.
func (s *Service) skipRepeat(e *Edit, heads []storage.Hash) {
	if e.Delete || e.lost || e.Apart {
		return
	}
	since, err := ancestry.Between(s.byName.store, heads, e.Base, maxSinceRepeat)
	if err != nil {
		return // a lost revision; the merge says what that means
	}
	for _, c := range since {
		if c.Kind != storage.KindPage || c.Path != e.Name.Path() || !sameSet(c.Parents, e.Base) {
			continue
		}
		if text, err := s.store.Content(c.Hash); err == nil && bytes.Equal(text, e.Text) {
			e.Base = []storage.Hash{c.Hash}
			return
		}
	}
}
