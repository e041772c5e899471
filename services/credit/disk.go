package credit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// RecordPrefix begins the paths of the commits after which a ledger needs a Refresh.
const RecordPrefix = ".erwik/records/credit"

const draftsState = "credit/drafts"

// disk is what a ledger stores. Records replicate; drafts do not.
type disk interface {
	// readRecords returns what has changed since its last success.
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
	all       bool                // these are all records, and those read before no longer count
	transfers map[string]transfer // a zero one no longer counts
	sheets    []sheet             // possibly several copies of each, and some that were read before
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

	transferFeed *record.Feed[transfer]
	sheetFeed    *record.Feed[sheet]
}

func openTables(store *storage.Store) tables {
	transfers, sheets := record.Open[transfer](store, "credit-transfer"), record.Open[sheet](store, "credit-sheet")
	return tables{store, record.Open[struct{}](store, "credit"), transfers, sheets, transfers.Follow(), sheets.Follow()}
}

func (t tables) readRecords() (records, error) {
	for {
		found, usable, err := t.readChanges()
		if usable {
			return found, nil
		}
		t.transferFeed.Restart()
		t.sheetFeed.Restart()
		if err != nil {
			return records{}, err
		}
	}
}

// readChanges reports whether the changes can be applied. Otherwise all records must be read.
func (t tables) readChanges() (found records, usable bool, err error) {
	enabled, settingsErr := t.settings.Get("enabled")
	transfers, transfersErr := t.transferFeed.Next()
	sheets, sheetsErr := t.sheetFeed.Next()
	err = errors.Join(settingsErr, transfersErr, sheetsErr)
	if err != nil || transfers.All != sheets.All {
		return records{}, false, err
	}
	found = records{enabled: !enabled.Deleted, all: transfers.All, transfers: map[string]transfer{}}
	for _, now := range transfers.Records() {
		found.transfers[now.Key] = transfer{}
		if !now.Deleted && now.Err == nil {
			found.transfers[now.Key] = now.Value
		}
	}
	for old, now := range sheets.Records() {
		copies := copiesIn(now)
		if !outgrown(copiesIn(old), copies) {
			return records{}, false, nil
		}
		found.sheets = append(found.sheets, copies...)
	}
	return found, true, nil
}

// outgrown reports whether each old copy is still there, or a higher one. Only a faulty node lowers a sheet.
func outgrown(old, now []sheet) bool {
	for _, was := range old {
		kept := func(s sheet) bool {
			return s.sheetID == was.sheetID && (s.sum() > was.sum() || slices.Equal(s.Lines, was.Lines))
		}
		if !slices.ContainsFunc(now, kept) {
			return false
		}
	}
	return true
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
