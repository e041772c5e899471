package blob

import (
	"context"
	"maps"
	"slices"

	"github.com/erwik/erwik/storage"
)

// Supplement adds the pinned blobs to a backup, after fetching those that it can, and says which it lacks.
// earlier are the pins from before the moment of the backup, some of which may have ended since.
func (s *Store) Supplement(ctx context.Context, to *storage.Supplement, earlier []Pin, why string) error {
	pins, err := s.Pins()
	if err != nil {
		return err
	}
	pins = slices.Concat(pins, earlier)
	missing, err := s.Gather(ctx, pins)
	if err != nil {
		return err
	}
	lacking := idsOf(missing)
	for id := range idsOf(pins) {
		if !lacking[id] {
			to.Blobs = append(to.Blobs, string(id))
		}
	}
	all, lacks := namesByKind(pins), namesByKind(missing)
	for _, kind := range slices.Sorted(maps.Keys(all)) {
		if whole := len(all[kind]) - len(lacks[kind]); whole > 0 {
			to.Holds = append(to.Holds, storage.BackupItem{Kind: kind, Count: whole})
		}
		if names := slices.Sorted(maps.Keys(lacks[kind])); len(names) > 0 {
			to.Lacks = append(to.Lacks, storage.BackupItem{Kind: kind, Count: len(names), Names: names[:min(len(names), storage.MaxItemNames)], Why: why})
		}
	}
	return nil
}

func namesByKind(pins []Pin) map[string]map[string]bool {
	names := map[string]map[string]bool{}
	for _, pin := range pins {
		if names[pin.Kind] == nil {
			names[pin.Kind] = map[string]bool{}
		}
		names[pin.Kind][pin.Name] = true
	}
	return names
}
