package retain

import (
	"slices"

	"github.com/erwik/erwik/storage/format"
)

// This file counts the messages of files that are gone, which the files that are left cannot tell. Only this node's
// origins are counted so: they skip no sequence number, while a copy may.

// Audit is [Journals] for the folder of a store that is closed, at the node self. It also counts as damaged what the
// next start would find missing.
func Audit(dir string, self format.NodeID) ([]Journal, error) {
	all, err := Journals(dir)
	if err != nil {
		return nil, err
	}
	var x index
	x.read(dir + IndexSuffix) // a damaged index expects nothing, as at a start
	for _, e := range x.unexpired() {
		at := indexOf(all, e.ID)
		if at >= 0 {
			e.First = all[at].First // the index may lag behind the removal of old segments
		}
		all = expect(all, e)
	}
	for i, j := range all { // the index lags behind new origins too
		if j.Node == self {
			all[i].expectRange(j.First, j.Last)
		}
	}
	return all, nil
}

// Audit is [Journals] for the folder of s. It also counts as damaged the messages of files that have vanished.
func (s *Store) Audit() ([]Journal, error) {
	// Messages come and expire meanwhile. So the end is taken before the files are read, and the beginning afterwards.
	ends := map[string]uint64{}
	for _, h := range s.all() {
		ends[h.ID] = h.Stats().Last
	}
	all, err := Journals(s.cfg.Dir)
	if err != nil {
		return nil, err
	}
	for _, h := range s.all() {
		if h.Node == s.cfg.Self {
			all = expect(all, indexEntry{origin: h.origin, First: h.First(), Last: ends[h.ID]})
		}
	}
	return all, nil
}

// expect counts the messages of e that its journal lacks. It adds that journal to all if no file of it is left.
func expect(all []Journal, e indexEntry) []Journal {
	at := indexOf(all, e.ID)
	if at < 0 {
		at = len(all)
		all = append(all, Journal{ID: e.ID, Node: e.Node, Pattern: e.Pattern})
	}
	all[at].expectRange(e.First, max(e.Last, all[at].Last))
	return all
}

// expectRange counts as damaged each message from first to last that is not intact.
func (j *Journal) expectRange(first, last uint64) {
	if last >= first+j.Entries {
		j.Damaged = max(j.Damaged, last+1-first-j.Entries)
	}
}

func indexOf(all []Journal, id string) int {
	return slices.IndexFunc(all, func(j Journal) bool { return j.ID == id })
}
