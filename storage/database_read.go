package storage

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/storage/format"
)

// get returns the value of key, or ErrNotFound. The value is a copy, so the caller may keep and modify it.
func (db *database) get(key []byte) ([]byte, error) {
	value, closer, err := db.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, ErrNotFound
	}
	if err != nil {
		return nil, db.wrapError(err)
	}
	out := append([]byte(nil), value...)
	return out, closer.Close()
}

// scan calls fn for each key that begins with prefix, in ascending order. fn gets the key without the prefix; key and
// value are valid only until fn returns. An error of fn ends the scan, and is returned.
func (db *database) scan(prefix []byte, fn func(key, value []byte) error) error {
	it, err := newIterator(db, prefix, keyAfter(prefix))
	if err != nil {
		return db.wrapError(err)
	}
	for ok := it.First(); ok; ok = it.Next() {
		if err := fn(it.Key()[len(prefix):], it.Value()); err != nil {
			return errors.Join(err, it.Close())
		}
	}
	return db.wrapError(it.Close())
}

// keyAfter returns the smallest key that sorts after all keys beginning with prefix, as the upper bound of an iterator:
// "ab" gives "ac". It returns nil, which means no bound, if prefix has only bytes 0xff.
func keyAfter(prefix []byte) []byte {
	end := append([]byte(nil), prefix...)
	for i := len(end) - 1; i >= 0; i-- {
		if end[i]++; end[i] != 0 {
			return end[:i+1]
		}
	}
	return nil
}

// hasPrefix reports whether the database has a key that begins with prefix. It stops at the first such key.
func (db *database) hasPrefix(prefix []byte) (found bool, err error) {
	err = db.scan(prefix, func(_, _ []byte) error {
		found = true
		return errStop
	})
	if errors.Is(err, errStop) {
		err = nil
	}
	return found, err
}

// errStop ends a scan early.
var errStop = errors.New("storage: stop")

// readHeads returns the heads of path, its revisions that no other follows, sorted by hash and from the cache if
// possible. An unknown path has no heads, which is no error. The caller may modify the result.
func (db *database) readHeads(path string) ([]Head, error) {
	return db.heads.get(path, db.readStoredHeads)
}

// readStoredHeads reads the heads of path from Pebble, for readHeads when the cache lacks them. An unknown path has no
// heads, which is no error.
func (db *database) readStoredHeads(path string) ([]Head, error) {
	value, err := db.get(pathKey(make([]byte, 0, 128), keyHeads, path))
	if err != nil && !errors.Is(err, ErrNotFound) {
		return nil, fmt.Errorf("read heads of %.100q: %w", path, err)
	}
	heads, err := format.ParseHeads(value)
	if err != nil {
		return nil, fmt.Errorf("read heads of %.100q: %w", path, err)
	}
	return heads, nil
}

// readLocation looks up the commit with the hash h. It returns the path and local serial number under which the commit
// is stored, and whether it is malformed or hidden, as by a ban. The error is ErrNotFound if it is not stored.
func (db *database) readLocation(h Hash) (location, error) {
	value, err := db.get(hashKey(make([]byte, 0, 32), h))
	if err != nil {
		return location{}, err
	}
	return parseLocation(value)
}

// readEntry reads the commit that is stored at p, without its content. The Hash of the result is not set. Because p
// comes from an index, a missing entry is damage, and gives ErrCorrupt.
func (db *database) readEntry(p location) (*Commit, error) {
	value, err := db.get(pageKey(make([]byte, 0, 256), p.path, partEntry, p.arrival))
	if errors.Is(err, ErrNotFound) {
		return nil, fmt.Errorf("%w: log entry %d of %.100q is missing", ErrCorrupt, p.arrival, p.path)
	}
	if err != nil {
		return nil, err
	}
	return format.ParseEntry(value)
}

// readContent returns the content of the commit that is stored at p. The result is nil for an empty content, but also
// for an erased or lost one, because none of them has a key. Use checkedRecord to tell these apart.
func (db *database) readContent(p location) ([]byte, error) {
	value, err := db.get(pageKey(make([]byte, 0, 256), p.path, partContent, p.arrival))
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	return value, err
}

// readRecord reads the commit that is stored at p, with its content unless that has been erased. It neither sets nor
// checks the hash. If the content is absent, it reads the commit a second time: an erasure may have run between the two
// reads, and the result must not look like an empty page.
func (db *database) readRecord(p location) (Record, error) {
	c, err := db.readEntry(p)
	if err != nil || c.Erased {
		return Record{Commit: c}, err
	}
	content, err := db.readContent(p)
	if err == nil && content == nil && c.Kind != KindDelete { // it may just have become a stub
		c, err = db.readEntry(p)
	}
	return Record{Commit: c, Content: content}, err
}

// checkedRecord reads the commit h with its content, and verifies that the bytes still have the hash h. If they do not,
// or cannot be parsed, it records the damage for a repair and returns ErrCorrupt. The error is ErrNotFound if the
// commit is not stored.
func (db *database) checkedRecord(h Hash) (Record, error) {
	p, err := db.readLocation(h)
	if err != nil {
		return Record{}, fmt.Errorf("read commit %s: %w", h, err)
	}
	r, err := db.readRecord(p)
	if errors.Is(err, ErrInvalid) {
		err = fmt.Errorf("%w: %w", ErrCorrupt, err)
	}
	if errors.Is(err, ErrCorrupt) {
		db.damage.report(fmt.Sprintf("commit %s of %.100q: %v", h, p.path, err))
	}
	if err != nil {
		return Record{}, fmt.Errorf("read commit %s: %w", h, err)
	}
	r.Complete(r.Content, [32]byte{})
	var buf format.Buffers
	if r.Hash = r.ComputeHash(&buf); r.Hash != h {
		db.damage.report(fmt.Sprintf("commit %s of %.100q has the hash %s", h, p.path, r.Hash))
		return Record{}, fmt.Errorf("%w: commit %s has the hash %s", ErrCorrupt, h, r.Hash)
	}
	return r, nil
}

// readArrival reads a commit and its content by arrival, its number in the order in which commits reached this node. It
// takes the hash from the index without verifying it, which makes it cheaper than checkedRecord.
func (db *database) readArrival(arrival uint64) (Record, error) {
	value, err := db.get(arrivalKey(make([]byte, 0, 16), arrival))
	if err != nil {
		return Record{}, fmt.Errorf("read arrival %d: %w", arrival, err)
	}
	a, err := parseArrival(value)
	if err != nil {
		return Record{}, err
	}
	r, err := db.readRecord(location{arrival: arrival, path: a.path})
	if err == nil {
		r.Hash = a.hash
	}
	return r, err
}

// readLogIndex looks up a commit by its sequence number in a log, the chain of commits that a node signs. The log is
// identified by its short number from logState. The result is the commit's hash and local serial number, or
// ErrNotFound.
func (db *database) readLogIndex(number uint32, sequence uint64) (logIndex, error) {
	value, err := db.get(logKey(make([]byte, 0, 16), number, sequence))
	if err != nil {
		return logIndex{}, err
	}
	return parseLogIndex(value)
}
