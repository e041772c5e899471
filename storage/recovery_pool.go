package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/erwik/erwik/storage/datadir"
)

// The file "pool" is a copy of the members and of the values of other packages. A repair
// uses it to find neighbors again if the database is lost. Open, Close and the scrub
// write it. Numbers are big endian.
//
//	"erwik pool 1" line feed
//	number of nodes (4) · 32 each
//	number of values (4) · each: length (4), name · length (4), value
//	CRC-32C of the bytes before it (4)
//
// The value "storage/strangers" lists the owners of logs that are no members (32 each), so that a repair does not
// admit the keys from before a restore.
const (
	strangersName     = "storage/strangers"
	membersCopyName   = "pool"
	membersCopyHeader = "erwik pool 1\n"
	maxMembersCopy    = 64 << 20
)

// membersCopy writes the file "pool", a copy of the members and of the values of [State]. With it, a node whose
// database is destroyed still knows its neighbors, and can get its commits back from them.
//
// Invariants:
//  1. Only a repair reads the file, and prefers the values that the damaged database still has. So the file may lag.
//  2. One call at a time reads the values and writes the file, so older values never replace newer ones.
//
// Lock order: fileStore.moveMu, copying, the write lock.
type membersCopy struct {
	dir     *directory
	db      *database
	write   *writeLock
	members *membership // only read
	log     *slog.Logger

	copying sync.Mutex // held from reading the values until the file is written
}

// encodeMembersCopy returns the content of the file "pool", by which a node finds its neighbors again after losing its
// database: a header, the ids of the members in nodes, the values that other packages have stored, and a checksum.
func encodeMembersCopy(nodes []NodeID, values []State) []byte {
	b := []byte(membersCopyHeader)
	b = binary.BigEndian.AppendUint32(b, uint32(len(nodes)))
	for _, n := range nodes {
		b = append(b, n[:]...)
	}
	b = binary.BigEndian.AppendUint32(b, uint32(len(values)))
	for _, v := range values {
		b = append(binary.BigEndian.AppendUint32(b, uint32(len(v.Name))), v.Name...)
		b = append(binary.BigEndian.AppendUint32(b, uint32(len(v.Value))), v.Value...)
	}
	return binary.BigEndian.AppendUint32(b, crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)))
}

// parseMembersCopy decodes the file "pool", a backup copy of the member ids and of the [State] values, which is used to
// repair a damaged database. If the header, the checksum or a length is wrong, it returns ErrCorrupt and no partial
// result.
func parseMembersCopy(b []byte) (nodes []NodeID, values []State, err error) {
	broken := fmt.Errorf("%w: file %s", ErrCorrupt, membersCopyName)
	if len(b) < len(membersCopyHeader)+12 || !strings.HasPrefix(string(b), membersCopyHeader) {
		return nil, nil, broken
	}
	body, sum := b[:len(b)-4], binary.BigEndian.Uint32(b[len(b)-4:])
	if crc32.Checksum(body, crc32.MakeTable(crc32.Castagnoli)) != sum {
		return nil, nil, broken
	}
	rest := body[len(membersCopyHeader):]
	take := func(n int) (b []byte) {
		if n > len(rest) {
			err = broken
			return nil
		}
		b, rest = rest[:n], rest[n:]
		return b
	}
	number := func() int {
		if b := take(4); b != nil {
			return int(binary.BigEndian.Uint32(b))
		}
		return 0
	}
	for n := number(); n > 0 && err == nil; n-- {
		if b := take(len(NodeID{})); b != nil {
			nodes = append(nodes, NodeID(b))
		}
	}
	for n := number(); n > 0 && err == nil; n-- {
		name := take(number())
		value := take(number())
		values = append(values, State{string(name), slices.Clone(value)})
	}
	if err != nil || len(rest) != 0 {
		return nil, nil, broken
	}
	return nodes, values, nil
}

// writeFile replaces the file "pool", a spare copy of the members and of the values that other packages have stored,
// for use if the database is destroyed. It stops adding values at half of maxMembersCopy bytes, so that a repair can
// read the whole file. It does not check the disk's space. The caller must not hold the write lock.
func (c *membersCopy) writeFile() error {
	c.copying.Lock() // or the scrub could overwrite the copy of a purge with older values
	defer c.copying.Unlock()
	values := c.strangersValue()
	size := 0
	err := c.db.scan([]byte{keyState}, func(key, value []byte) error {
		if string(key) == strangersName { // from a repair by an older release
			return nil
		}
		if size += len(key) + len(value) + 8; size > maxMembersCopy/2 {
			return errStop
		}
		values = append(values, State{string(key), slices.Clone(value)})
		return nil
	})
	if err != nil && !errors.Is(err, errStop) {
		return err
	}
	c.write.Lock()
	nodes := c.members.current()
	c.write.Unlock()
	return datadir.WriteFile(c.dir.fs, c.dir.path, membersCopyName, encodeMembersCopy(nodes, values))
}

// strangersValue lists the nodes that have commits in this store but were never admitted to the mesh, typically the old
// keys of a restored backup. It returns the list as one entry for the recovery file "pool", or nil if there are no such
// nodes. The entry keeps a database repair from mistaking them for members.
func (c *membersCopy) strangersValue() []State {
	c.write.Lock()
	defer c.write.Unlock()
	var ids []byte
	for _, node := range sortedNodes(c.members.strangers()) {
		ids = append(ids, node[:]...)
	}
	if ids == nil {
		return nil
	}
	return []State{{strangersName, ids}}
}

// save refreshes the spare list of members by which a repair finds the neighbors again, unless the store is read-only
// or the disk is nearly full. It only logs a failure, because the store works without the list. The caller must not
// hold the write lock.
func (c *membersCopy) save() {
	if c.dir.readOnly {
		return
	}
	err := c.dir.checkSpace(maxMembersCopy / 64)
	if err == nil {
		err = c.writeFile()
	}
	if err != nil {
		c.log.Warn("copy of the members not written", "err", err)
	}
}

// restoreMembersCopy completes a repair from the spare copy in the file "pool" in dir. It adds to the repair's findings
// which nodes were members, and which never were. Values that other packages had stored go to batch, unless the damaged
// database still had them. A missing or damaged file is no error; a damaged one is mentioned in the report.
func (f *repairResult) restoreMembersCopy(dir *directory, batch pebbleBatch) error {
	b, err := datadir.ReadUpTo(dir.fs, filepath.Join(dir.path, membersCopyName), maxMembersCopy)
	if err != nil {
		return nil // there may be no such file
	}
	nodes, values, err := parseMembersCopy(b)
	if err != nil {
		f.damaged = append(f.damaged, err.Error())
		return nil
	}
	for _, n := range nodes {
		f.members[n] = true
	}
	for _, v := range values {
		if v.Name == strangersName {
			f.addStrangers(v.Value)
			continue
		}
		key := append([]byte{keyState}, v.Name...)
		if _, known := f.latest[string(key)]; !known {
			err = errors.Join(err, batch.Set(key, v.Value, nil))
		}
	}
	return err
}
