package directory

import (
	"bytes"
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage/format"
)

// A version that a neighbor has told of, but whose commit is not here, counts like one that a ban has revoked: it
// takes rights away, and gives none. Nothing of it is stored.

// maxPendingBytes bounds the versions that are kept while the node catches up once.
const maxPendingBytes = 16 << 20

// Pending is a version of a record whose commit is still on its way.
type Pending struct {
	Path    string `json:"path"`
	Content []byte `json:"content"`
}

// pending holds the newest such versions of each record.
type pending struct {
	byFolder map[string]map[string]newest // of the type, and then by key
	bytes    int
}

// newest are the versions with the highest clock.
type newest struct {
	clock    uint64
	contents [][]byte
}

// AddPending lets versions count before their commits arrive.
func (d *Directory) AddPending(versions []Pending) (err error) {
	if len(versions) == 0 {
		return nil
	}
	d.folding.Lock()
	defer d.folding.Unlock()
	t := tablesOf(d)
	t.indexed = nil
	defer d.announceChange()
	for _, version := range versions {
		if err := t.pending.add(version); err != nil {
			return err
		}
	}
	return nil
}

// SetCarried replaces the versions that a stick has told of. They count like those of AddPending, but no link brings
// their commits, so ForgetPending leaves them.
func (d *Directory) SetCarried(versions []Pending) error {
	var carried pending
	for _, version := range versions {
		if err := carried.add(version); err != nil {
			return err
		}
	}
	d.folding.Lock()
	defer d.folding.Unlock()
	t := tablesOf(d)
	t.carried, t.indexed = carried, nil
	d.announceChange()
	return nil
}

// ForgetPending is for a node that has caught up. Only a version whose commit has been lost still counts then.
func (d *Directory) ForgetPending() {
	d.folding.Lock()
	defer d.folding.Unlock()
	t := tablesOf(d)
	if t.pending.bytes > 0 {
		t.pending, t.indexed = pending{}, nil
		d.announceChange()
	}
}

func (p *pending) add(version Pending) error {
	e, err := format.ParseEnvelope(version.Content)
	if err != nil {
		return fmt.Errorf("read pending record %s: %w", version.Path, err)
	}
	if p.bytes > maxPendingBytes {
		return errors.New("too many records about access are on their way")
	}
	folder, _ := path.Split(version.Path)
	if p.byFolder == nil {
		p.byFolder = map[string]map[string]newest{}
	}
	if p.byFolder[folder] == nil {
		p.byFolder[folder] = map[string]newest{}
	}
	known := p.byFolder[folder][e.Key]
	if e.Clock > known.clock {
		known = newest{clock: e.Clock}
	}
	isCopy := func(other []byte) bool { return bytes.Equal(other, version.Content) }
	if e.Clock == known.clock && !slices.ContainsFunc(known.contents, isCopy) {
		known.contents = append(known.contents, version.Content)
		p.byFolder[folder][e.Key] = known
		p.bytes += len(version.Content)
	}
	return nil
}

// of returns the pending versions of a type, by key.
func (p *pending) of(recordType string) map[string]newest {
	return p.byFolder[format.RecordFolder(recordType)]
}

// valuesWith is values, narrowed by the pending versions that have not arrived since.
func (v *view[V]) valuesWith(all []*pending) map[string]V {
	values := v.values()
	for _, p := range all {
		v.narrowBy(p, values)
	}
	return values
}

func (v *view[V]) narrowBy(p *pending, values map[string]V) {
	for key, versions := range p.of(v.Type()) {
		var held record.Record[V]
		if c := v.current[key]; c != nil {
			held = c.from
		}
		for _, content := range versions.contents {
			if version, isNew := record.Awaits(held, content); isNew && version.Err == nil {
				values[key] = values[key].narrow(version.Value, true)
			}
		}
	}
}
