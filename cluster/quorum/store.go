package quorum

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/table"
)

// raftStore keeps Raft's log and its votes in a table. Raft panics if it can't read an entry, so the log is
// read once and stays in memory. Snapshots keep it short.
type raftStore struct {
	db          *table.Table
	mu          sync.Mutex
	entries     map[uint64]raft.Log
	first, last uint64 // 0: the log is empty
	writes      uint64 // see writesKey
	mark        string // path of the file that counts them, too
	written     func() // called after each of them, if mark is set; may be nil
}

var errNoValue = errors.New("not found") // Raft compares the text

func indexKey(i uint64) []byte { return binary.BigEndian.AppendUint64([]byte{'l'}, i) }
func valueKey(k []byte) []byte { return append([]byte{'s'}, k...) }

func openStore(db *table.Table) (*raftStore, error) {
	s := &raftStore{db: db, entries: make(map[uint64]raft.Log)}
	err := db.Scan([]byte{'l'}, []byte{'l' + 1}, func(key, value []byte) error {
		if len(key) != 9 || len(value) < 17 {
			return fmt.Errorf("%w: raft log: entry %x has %d bytes", table.ErrDamaged, key, len(value))
		}
		s.add(raft.Log{
			Index: binary.BigEndian.Uint64(key[1:]), Term: binary.BigEndian.Uint64(value),
			AppendedAt: time.Unix(0, int64(binary.BigEndian.Uint64(value[8:]))), Type: raft.LogType(value[16]), Data: bytes.Clone(value[17:]),
		})
		return nil
	})
	return s, err
}

func (s *raftStore) add(l raft.Log) {
	s.entries[l.Index], s.first, s.last = l, cmp.Or(s.first, l.Index), l.Index
}

// checkAfter returns an error unless the log has all entries after an index. Call it before Raft starts.
func (s *raftStore) checkAfter(index uint64) error {
	for i := index + 1; i <= s.last; i++ {
		if _, found := s.entries[i]; !found {
			return fmt.Errorf("%w: raft log: entry %d of %d is missing", table.ErrDamaged, i, s.last)
		}
	}
	return nil
}

// FirstIndex implements raft.LogStore.
func (s *raftStore) FirstIndex() (uint64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.first, nil
}

// LastIndex implements raft.LogStore.
func (s *raftStore) LastIndex() (uint64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.last, nil
}

// GetLog implements raft.LogStore.
func (s *raftStore) GetLog(i uint64, l *raft.Log) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	e, found := s.entries[i]
	if !found {
		return raft.ErrLogNotFound
	}
	*l = e
	return nil
}

// StoreLog implements raft.LogStore.
func (s *raftStore) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

// StoreLogs implements raft.LogStore.
func (s *raftStore) StoreLogs(all []*raft.Log) error {
	if len(all) == 0 {
		return nil
	}
	batch := s.db.NewBatch()
	for _, l := range all {
		value := binary.BigEndian.AppendUint64(nil, l.Term)
		value = binary.BigEndian.AppendUint64(value, uint64(l.AppendedAt.UnixNano()))
		batch.Set(indexKey(l.Index), append(append(value, byte(l.Type)), l.Data...))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.commit(batch); err != nil {
		return err
	}
	for _, l := range all {
		s.add(*l)
	}
	return nil
}

// DeleteRange implements raft.LogStore. It deletes entries from either end.
func (s *raftStore) DeleteRange(from, to uint64) error {
	batch := s.db.NewBatch()
	batch.DeleteRange(indexKey(from), indexKey(to+1))
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.commit(batch); err != nil {
		return err
	}
	maps.DeleteFunc(s.entries, func(i uint64, _ raft.Log) bool { return from <= i && i <= to })
	if from <= s.first {
		s.first = to + 1
	}
	if to >= s.last {
		s.last = from - 1
	}
	if s.first > s.last {
		s.first, s.last = 0, 0
	}
	return nil
}

// Set implements raft.StableStore.
func (s *raftStore) Set(key, value []byte) error {
	batch := s.db.NewBatch()
	batch.Set(valueKey(key), value)
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.commit(batch)
}

// Get implements raft.StableStore.
func (s *raftStore) Get(key []byte) ([]byte, error) {
	value, err := s.db.Get(valueKey(key))
	if errors.Is(err, table.ErrNotFound) {
		return nil, errNoValue
	}
	return value, err
}

// errNoName means that the table does not say in which quorum this node voted.
var errNoName = errors.New("the quorum has no name")

// quorum returns the quorum to which the log belongs.
func (s *raftStore) quorum() (format.QuorumID, error) {
	name, err := s.Get(quorumKey)
	if errors.Is(err, errNoValue) {
		return format.QuorumID{}, errNoName
	}
	if err != nil {
		return format.QuorumID{}, err
	}
	return format.ParseQuorumID(string(name))
}

// SetUint64 implements raft.StableStore.
func (s *raftStore) SetUint64(key []byte, v uint64) error {
	return s.Set(key, binary.BigEndian.AppendUint64(nil, v))
}

// GetUint64 implements raft.StableStore.
func (s *raftStore) GetUint64(key []byte) (uint64, error) {
	value, err := s.Get(key)
	if err != nil || len(value) != 8 {
		return 0, err
	}
	return binary.BigEndian.Uint64(value), nil
}
