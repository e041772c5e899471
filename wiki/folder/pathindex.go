package folder

import "slices"

// pathIndex finds git paths by a hash. Nearly every hash has one path, so only the further ones lie in slices, which
// would triple the memory of a large folder's index. The zero value is ready.
type pathIndex struct {
	first   map[uint64]string
	further map[uint64][]string
}

func (x *pathIndex) add(hash uint64, git string) {
	if x.first == nil {
		x.first, x.further = map[uint64]string{}, map[uint64][]string{}
	}
	if _, isTaken := x.first[hash]; isTaken {
		x.further[hash] = append(x.further[hash], git)
	} else {
		x.first[hash] = git
	}
}

func (x *pathIndex) remove(hash uint64, git string) {
	further := x.further[hash]
	switch {
	case x.first[hash] != git:
		further = slices.DeleteFunc(further, func(other string) bool { return other == git })
	case len(further) > 0:
		x.first[hash], further = further[0], further[1:]
	default:
		delete(x.first, hash)
	}
	if len(further) > 0 {
		x.further[hash] = further
	} else {
		delete(x.further, hash)
	}
}

// find returns the paths with a hash, in the order in which they were added. The caller may modify them.
func (x *pathIndex) find(hash uint64) []string {
	first, found := x.first[hash]
	if !found {
		return nil
	}
	return append([]string{first}, x.further[hash]...)
}
