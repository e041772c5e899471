package dav

import (
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/budget"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/internal/lib/textfile"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/statetable"
)

// The wiki stores a page as UTF-8 with LF. As in a synced folder, its file keeps the line ends and the byte order mark with
// which it was last saved at this node.

// sentTime is how long a client gets a page as it has sent it, if the wiki's differs: it was merged, has followed a rename,
// or had mixed line ends. A client that finds another size takes its upload for damaged.
const sentTime = 30 * time.Second

// storedForm is a [textfile.Form] for JSON, whose strings cannot hold a mark.
type storedForm struct {
	Mark    []byte `json:"mark,omitempty"`
	LineEnd string `json:"end,omitempty"`
}

// sentPage is what a client has saved.
type sentPage struct {
	raw  []byte
	base []storage.Hash // its own revision
	at   time.Time
}

// formTable holds the forms of pages by their paths. It is safe for concurrent use.
type formTable struct {
	sent *lru.Cache[string, sentPage] // by keyOf

	mu     sync.Mutex
	stored *statetable.Table[storedForm]
}

func openForms(store *storage.Store) (*formTable, error) {
	stored, err := statetable.Open[storedForm](store, StatePrefix+"form/")
	return &formTable{sent: lru.New[string, sentPage](budget.SentPages, nil), stored: stored}, err
}

// keyOf returns the key of what belongs to one token and one path.
func keyOf(token, path string) string { return token + "/" + path }

func (t *formTable) of(path string) textfile.Form {
	t.mu.Lock()
	defer t.mu.Unlock()
	row := t.stored.Rows[path]
	return textfile.Form{Mark: textfile.Mark(row.Mark), LineEnd: row.LineEnd}
}

func (t *formTable) set(path string, form textfile.Form) error {
	if t.of(path) == form {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if form == (textfile.Form{}) {
		return t.stored.DeleteUnsynced(path)
	}
	return t.stored.PutUnsynced(path, storedForm{[]byte(form.Mark), form.LineEnd})
}

// move lets the forms follow a page or folder. If to is empty, it is deleted, and they end.
func (t *formTable) move(from, to string) (err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	moved := map[string]storedForm{}
	for path, row := range t.stored.Rows {
		if isWithin(path, from) {
			moved[to+strings.TrimPrefix(path, from)] = row
			err = errors.Join(err, t.stored.DeleteUnsynced(path))
		}
	}
	if to == "" {
		return err
	}
	for path, row := range moved {
		err = errors.Join(err, t.stored.PutUnsynced(path, row))
	}
	return err
}

func (t *formTable) justSent(token, path string) (sent sentPage, found bool) {
	sent, found = t.sent.Get(keyOf(token, path))
	return sent, found && time.Since(sent.at) < sentTime
}
