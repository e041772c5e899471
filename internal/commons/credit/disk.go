package credit

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// RecordPrefix begins the paths of the commits after which a ledger needs a Refresh.
const RecordPrefix = ".erwik/records/credit"

const draftsState = "credit/drafts"

// disk is what a ledger stores. Records replicate; drafts do not.
type disk interface {
	readRecords() (records, error)
	writeEnabled(context.Context) error
	writeTransfer(ctx context.Context, key string, t transfer) error
	writeSheet(context.Context, sheet) error
	readDrafts() ([]byte, error)
	writeDrafts([]byte) error
	close() error
}

type records struct {
	enabled   bool
	transfers map[string]transfer
	sheets    []sheet // possibly several copies of each
}

// Open reads the ledger of a store. Close it before the store.
func Open(store *storage.Store, mesh Mesh) (*Ledger, error) {
	t := openTables(store)
	l, err := open(store.Node().String(), t, mesh, time.Now)
	if err != nil {
		return nil, errors.Join(err, t.close())
	}
	return l, nil
}

type tables struct {
	store     *storage.Store
	settings  *record.Table[struct{}]
	transfers *record.Table[transfer]
	sheets    *record.Table[sheet]
}

func openTables(store *storage.Store) tables {
	return tables{
		store, record.Open[struct{}](store, "credit"),
		record.Open[transfer](store, "credit-transfer"), record.Open[sheet](store, "credit-sheet"),
	}
}

func (t tables) readRecords() (records, error) {
	enabled, err := t.settings.Get("enabled")
	transfers, transfersErr := t.transfers.AllWithRevoked() // unlike All, it does not sort
	sheets, sheetsErr := t.sheets.AllWithRevoked()
	all := records{enabled: !enabled.Deleted, transfers: make(map[string]transfer, len(transfers))}
	for _, r := range transfers {
		if !r.Deleted && r.Err == nil {
			all.transfers[r.Key] = r.Value
		}
	}
	for _, r := range sheets {
		all.sheets = append(all.sheets, copiesIn(r)...)
	}
	return all, errors.Join(err, transfersErr, sheetsErr)
}

func copiesIn(r record.Record[sheet]) (all []sheet) {
	for _, v := range r.Versions() {
		if !v.Deleted && v.Err == nil && v.Value.valid() {
			all = append(all, v.Value)
		}
	}
	return all
}

func (t tables) writeEnabled(ctx context.Context) error {
	return t.settings.Put(ctx, "enabled", struct{}{})
}

func (t tables) writeTransfer(ctx context.Context, key string, value transfer) error {
	return t.transfers.Put(ctx, key, value)
}

// writeSheet replaces only lower copies.
func (t tables) writeSheet(ctx context.Context, s sheet) error {
	seen, err := t.sheets.Get(fmt.Sprintf("%s/%s/%d", s.Node, s.Boot, s.Number))
	if err != nil {
		return err
	}
	for _, other := range copiesIn(seen) {
		if other.sum() >= s.sum() {
			return nil
		}
	}
	return t.sheets.Replace(ctx, seen, s, record.Note{})
}

func (t tables) readDrafts() ([]byte, error) {
	found, err := t.store.ReadState(draftsState)
	if len(found) == 0 {
		return nil, err
	}
	return found[0].Value, err
}

func (t tables) writeDrafts(text []byte) error {
	return t.store.PutState(storage.State{Name: draftsState, Value: text})
}

func (t tables) close() error {
	return errors.Join(t.settings.Close(), t.transfers.Close(), t.sheets.Close())
}
