package pagecmd

import (
	"crypto/sha256"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage/format"
)

// checkoutGrace is how long a checkout lasts after its first put, or after a later get. Somebody who saves a file
// several times goes on merging; a script that only ever puts is not bound to a get of long ago.
const checkoutGrace = 24 * time.Hour

// checkout is a revision of a page that page get has printed, and thus the base of a page put. It has none of the text.
type checkout struct {
	Heads []format.Hash `json:"heads"`
	Sum   string        `json:"sum"`   // of the text
	Lines []uint32      `json:"lines"` // the sorted checksums of its different lines
	Time  time.Time     `json:"time"`
	// LacksMerged says that a put was merged. No revision has the user's text then, so a further put has no base.
	LacksMerged bool      `json:"lacks_merged,omitempty"`
	Expires     time.Time `json:"expires,omitzero"`

	file string
}

func newCheckout(heads []format.Hash, text string) checkout {
	return checkout{Heads: heads, Sum: sumOf(text), Lines: linesOf(text), Time: time.Now()}
}

func sumOf(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }

func linesOf(text string) (sums []uint32) {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" {
			sums = append(sums, crc32.ChecksumIEEE([]byte(line)))
		}
	}
	slices.Sort(sums)
	return slices.Compact(sums)
}

// after returns the checkout that follows a put of text.
func (c checkout) after(saved api.Saved, text string) checkout {
	next := newCheckout(saved.Heads, text)
	next.LacksMerged, next.Expires = saved.Merged, c.Expires
	if next.Expires.IsZero() {
		next.Expires = next.Time.Add(checkoutGrace)
	}
	return next
}

func (c checkout) isOfPut() bool { return !c.Expires.IsZero() }

func (c checkout) base() []string { return api.Map(c.Heads, format.Hash.String) }

// isLike reports whether two checkouts give the same put.
func (c checkout) isLike(other checkout) bool {
	return slices.Equal(c.Heads, other.Heads) && c.LacksMerged == other.LacksMerged
}

// compare counts the lines that a text shares with c, and those that only one of them has.
func (c checkout) compare(lines []uint32) (shared, different int) {
	for _, line := range lines {
		if _, isShared := slices.BinarySearch(c.Lines, line); isShared {
			shared++
		}
	}
	return shared, len(lines) + len(c.Lines) - 2*shared
}

// originOf returns the checkout from which a text most likely comes. all has the oldest first, and the newest wins a tie.
// Several gets may be open: one was only a look at the page, or scripts of the same user overlap.
func originOf(all []checkout, text string) checkout {
	lines, best := linesOf(text), all[len(all)-1]
	_, least := best.compare(lines)
	for i, c := range slices.Backward(all) {
		if c.Sum == sumOf(text) && slices.ContainsFunc(all[i+1:], checkout.isOfPut) { // the user takes a put back
			return all[len(all)-1]
		}
		if shared, different := c.compare(lines); shared > 0 && different < least {
			best, least = c, different
		}
	}
	return best
}
