package storage

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/storage/archive"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
)

// A backup is an archive with these entries:
//
//	about            JSON, see [Backup]
//	node.key, operator.key
//	database/<n>     keys and values of the database, in order: length of the key, key,
//	                 length of the value, value; lengths are varints
//	chunks/<64 hex>  the chunks that these commits need and that this node has
//	blobs/..., topics/..., volumes/...  see backupfiles.go
//	database/unread.<n>    empty; n more files than "about" says have turned out incomplete
//	database/incomplete.<arrival>  empty; one of the first incomplete files, see backupincomplete.go
//
// It does not depend on the files of Pebble. It leaves out everything that a start makes
// again, and what must not exist twice: votes about main, and join tokens.
const (
	// newestBackup is the format that is written. All have the same layout; the numbers kept releases from
	// restoring what they would misread.
	newestBackup = 11
	// restrictedBackup says that the wiki has access rules, unless its description denies that.
	restrictedBackup = 2
	// guardedBackup says that the wiki restricts logins.
	guardedBackup = 4
	// From extendedBackup on, the format of the data directory is one below that of its backup.
	extendedBackup = 5

	aboutEntry   = "about"
	databasePart = "database/"
	chunkPart    = "chunks/"
	backupStep   = 1 << 20 // bytes of the database in one entry, or a little more
)

// Backup describes a backup.
type Backup struct {
	Format     int       `json:"format"`
	Node       NodeID    `json:"node"`
	Name       string    `json:"name"` // of the node
	Time       time.Time `json:"time"`
	Pages      uint64    `json:"pages"`
	Files      uint64    `json:"files"`
	Commits    uint64    `json:"commits"`
	Incomplete int       `json:"incomplete"` // files of which this node lacked chunks, and what else it should have had
	// Unfetched counts those of Incomplete that are files of other nodes, which this node has chosen not to hold.
	Unfetched int `json:"unfetched,omitempty"`
	Members   int `json:"members"` // of the mesh, this node included
	// IncompleteFiles names some of the files in Incomplete, apart from Unfetched. It is known only at the end of a backup.
	IncompleteFiles []string `json:"incomplete_files,omitempty"`
	// Inventory is nil if the backup is too old to have one.
	Inventory *Inventory `json:"inventory,omitempty"`
}

// description is the first entry of a backup.
type description struct {
	Backup
	// Restricted: see [Store.MarkRestricted]. It may be missing up to restrictedBackup.
	Restricted *bool `json:"restricted,omitempty"`
}

// formatText returns the content of the file "format" after a restore. It is that of the directory which was backed up,
// so that the first Open knows what it has to catch up with.
func (d description) formatText() string {
	text := datadir.OpenText
	if d.isRestricted() {
		text = datadir.RestrictedText
	}
	if d.Format >= extendedBackup {
		return datadir.FormatLine(d.Format-1) + text
	}
	return text
}

func (d description) isRestricted() bool {
	if d.Restricted == nil {
		return d.Format == restrictedBackup || d.Format == guardedBackup
	}
	return *d.Restricted
}

// Backup writes all that this node needs to go on, as of one moment. Saves go on, and wait
// only for that moment. It takes no space on the disk. The backup contains the private key.
func (s *Store) Backup(ctx context.Context, w io.Writer) error { return s.BackupWith(ctx, w, nil) }

// BackupWith is Backup with the data of other packages. Without a supplement, it adds the blobs that are pinned.
func (s *Store) BackupWith(ctx context.Context, w io.Writer, supplement SupplementFunc) error {
	if !s.db.beginCall() {
		return ErrClosed
	}
	defer s.db.endCall()
	if err := s.backup(ctx, w, supplement); err != nil {
		return fmt.Errorf("backup: %w", err)
	}
	return nil
}

func (s *Store) backup(ctx context.Context, w io.Writer, supplement SupplementFunc) error {
	about := description{Backup: Backup{Node: s.self, Time: s.cfg.Clock().UTC().Truncate(time.Second), Members: len(s.Members())}}
	s.mu.Lock()
	snapshot, c := pebbleOf(s.db).NewSnapshot(), s.mu.counters
	about.Incomplete = s.files.incomplete
	s.mu.Unlock()
	defer snapshot.Close()
	about.Pages, about.Files, about.Commits = c.pages, c.files, c.commits
	counted, err := s.MissingChunks(MissingChunk{}, math.MaxInt)
	if err != nil {
		return err
	}
	extra, err := s.describe(ctx, &about, supplement)
	if err != nil {
		return err
	}
	var unfetched map[uint64]bool
	if extra.DeclinesFiles {
		if unfetched, err = s.filesOfOthers(counted); err != nil {
			return err
		}
		about.Unfetched = min(len(unfetched), about.Incomplete-extra.unexpected()) // the list is newer than the count
	}
	out, err := s.beginBackup(w, about)
	if err != nil {
		return err
	}
	chunks, err := backupDatabase(ctx, s, out, snapshot)
	if err != nil {
		return err
	}
	unread, err := s.backupChunks(ctx, out, chunks)
	if err != nil {
		return err
	}
	if err := noteIncomplete(out, unread, counted, unfetched); err != nil {
		return err
	}
	if err := s.backupSupplement(ctx, out, extra); err != nil {
		return err
	}
	return out.Close()
}

// filesOfOthers returns the arrivals of the commits that lack some chunks, except files that were saved at this node:
// it has held those, and lost them.
func (s *Store) filesOfOthers(missing []MissingChunk) (map[uint64]bool, error) {
	others := map[uint64]bool{}
	seen := map[uint64]bool{}
	for _, m := range missing {
		if seen[m.Arrival] {
			continue
		}
		seen[m.Arrival] = true
		found, err := s.Recent(m.Arrival+1, 1)
		if err != nil {
			return nil, err
		}
		isOwn := len(found) == 1 && found[0].Arrival == m.Arrival && found[0].Log.Node == s.self
		if !isOwn {
			others[m.Arrival] = true
		}
	}
	return others, nil
}

// describe completes a description with the data of other packages, and returns that.
func (s *Store) describe(ctx context.Context, about *description, supplement SupplementFunc) (extra Supplement, err error) {
	if supplement == nil {
		extra, err = s.plainSupplement()
	} else {
		extra, err = supplement(ctx)
		about.Inventory = &Inventory{Holds: append([]BackupItem{}, extra.Holds...), Lacks: append([]BackupItem{}, extra.Lacks...)}
	}
	if err != nil {
		return extra, err
	}
	about.Incomplete += extra.unexpected()
	about.Restricted = new(datadir.IsRestricted(s.fs, s.cfg.Dir))
	about.Format = newestBackup
	if !s.dir.hasJudgedMarkedBans() { // a full disk has kept Open from raising the format
		about.Format = newestBackup - 1
	}
	about.Name = extra.Name
	if about.Name == "" {
		about.Name, err = s.lastName()
	}
	return extra, err
}

// beginBackup writes the description and the keys.
func (s *Store) beginBackup(w io.Writer, about description) (*archive.Writer, error) {
	text, err := json.Marshal(about)
	if err != nil {
		return nil, err
	}
	// With a constant time, a chunk has the same bytes in every backup, and programs such as restic store it once.
	out, err := archive.NewWriter(w, time.Unix(0, 0))
	if err != nil {
		return nil, err
	}
	if err := out.Add(aboutEntry, text); err != nil {
		return nil, err
	}
	// The key comes from memory, because its file may have been damaged since the start.
	if err := out.Add(datadir.KeyName, datadir.KeyFile(s.key)); err != nil {
		return nil, err
	}
	return out, s.backupOperatorKey(out)
}

// lastName returns the name of this node. If Open got none, it is that of one of the last saves.
func (s *Store) lastName() (string, error) {
	if s.cfg.Name != "node-"+s.self.Short() {
		return s.cfg.Name, nil
	}
	recent, err := s.Recent(0, 1000)
	for _, r := range recent {
		if r.Log.Node == s.self {
			return r.Committer.Name, nil
		}
	}
	return s.cfg.Name, err
}

// backupOperatorKey adds the operator key, unless its file is missing or damaged: a restored node makes a new one, but
// would not start with a damaged one. It does not come from memory, because deleting the file is how it is replaced.
func (s *Store) backupOperatorKey(out *archive.Writer) error {
	content, err := datadir.ReadFile(s.fs, filepath.Join(s.cfg.Dir, datadir.OperatorKeyName))
	if err != nil && !isDamage(err) {
		return err
	}
	if _, ok := datadir.ParseOperatorKey(content); !ok || err != nil {
		return nil
	}
	return out.Add(datadir.OperatorKeyName, content)
}

// backupDatabase adds all keys, and returns the chunks that the commits name, each with the arrival of one.
func backupDatabase(ctx context.Context, s *Store, out *archive.Writer, snapshot *pebble.Snapshot) (map[ChunkID]uint64, error) {
	it, err := snapshot.NewIter(nil)
	if err != nil {
		return nil, s.db.wrapError(err)
	}
	chunks := make(map[ChunkID]uint64)
	part, number := make([]byte, 0, backupStep+MaxContent), 0
	flush := func() error {
		number++
		err := errors.Join(out.Add(fmt.Sprintf("%s%d", databasePart, number), part), s.files.chunks.Throttle(ctx, len(part)), ctx.Err())
		part = part[:0]
		return err
	}
	for ok := it.First(); ok && err == nil; ok = it.Next() {
		key, value := it.Key(), it.Value()
		if isFileContent(key) {
			if m, err := format.ParseManifest(value); err == nil { // otherwise the commit is invalid
				for _, id := range m.Chunks {
					chunks[id] = binary.BigEndian.Uint64(key[len(key)-8:])
				}
			}
		}
		part = appendPair(part, key, value)
		if len(part) >= backupStep {
			err = flush()
		}
	}
	if err == nil && len(part) > 0 {
		err = flush()
	}
	return chunks, errors.Join(err, s.db.wrapError(it.Close()))
}

// isFileContent reports whether a key is that of a content, but not of a page's.
func isFileContent(key []byte) bool {
	at := len(key) - 10 // the key ends with: 0, part, arrival (8 bytes)
	return at > 0 && key[0] == keyPage && key[at+1] == partContent && !bytes.HasSuffix(key[:at], []byte(PageSuffix))
}

func appendPair(dst, key, value []byte) []byte {
	dst = append(binary.AppendUvarint(dst, uint64(len(key))), key...)
	return append(binary.AppendUvarint(dst, uint64(len(value))), value...)
}

// eachPair calls fn for each key of a part of the database.
func eachPair(part []byte, fn func(key, value []byte) error) error {
	take := func() ([]byte, bool) {
		n, size := binary.Uvarint(part)
		if size <= 0 || n > uint64(len(part)-size) {
			return nil, false
		}
		b := part[size : size+int(n)]
		part = part[size+int(n):]
		return b, true
	}
	for len(part) > 0 {
		key, ok := take()
		value, also := take()
		if !ok || !also || len(key) == 0 {
			return fmt.Errorf("%w: a part of the database has a wrong length", archive.ErrDamaged)
		}
		if err := fn(key, value); err != nil {
			return err
		}
	}
	return nil
}

// backupChunks adds the chunks that are here. The others are missing in the restored node,
// too, and neighbors send them. It returns the arrivals of their files.
func (s *Store) backupChunks(ctx context.Context, out *archive.Writer, chunks map[ChunkID]uint64) (map[uint64]bool, error) {
	unread := map[uint64]bool{}
	buffer := make([]byte, MaxChunk)
	for _, id := range slices.SortedFunc(maps.Keys(chunks), func(a, b ChunkID) int { return bytes.Compare(a[:], b[:]) }) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		c, err := s.files.chunks.Read(id)
		if errors.Is(err, ErrNotFound) {
			unread[chunks[id]] = true
			continue
		}
		if err != nil {
			return nil, err
		}
		content := buffer[:c.Size]
		_, err = c.ReadAt(content, 0)
		if errors.Is(err, io.EOF) {
			err = nil
		}
		if err = errors.Join(err, c.Close()); err != nil {
			return nil, fmt.Errorf("read chunk %s: %w", id, err)
		}
		if err := out.Add(chunkPart+id.String(), content); err != nil {
			return nil, err
		}
	}
	return unread, nil
}

// CheckBackup reads a backup to its end. It returns [archive.ErrDamaged] if the backup was
// changed or cut off.
func CheckBackup(r io.Reader) (Backup, error) {
	about, err := readBackup(r, func(string, []byte) error { return nil })
	return about.Backup, err
}

// ReadInventory reads only the beginning of a backup. The inventory is empty if the backup has none.
func ReadInventory(r io.Reader) (Inventory, error) {
	in, err := archive.NewReader(r)
	if err != nil {
		return Inventory{}, err
	}
	defer in.Close()
	about, err := readDescription(in)
	if err != nil || about.Inventory == nil {
		return Inventory{}, err
	}
	return *about.Inventory, nil
}

// readBackup calls fn for each entry after the description. Only without an error were all
// entries right.
func readBackup(r io.Reader, fn func(name string, content []byte) error) (about description, err error) {
	in, err := archive.NewReader(r)
	if err != nil {
		return about, err
	}
	defer in.Close()
	about, err = readDescription(in)
	paths := filePaths{}
	for err == nil {
		name, content, nextErr := in.Next()
		if err = nextErr; err == nil {
			err = fn(name, content)
		}
		if err == nil {
			err = paths.take(&about.Backup, name, content)
		}
	}
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return about, err
}

// readDescription reads the first entry of a backup.
func readDescription(in *archive.Reader) (about description, err error) {
	name, content, err := in.Next()
	if errors.Is(err, io.EOF) || err == nil && (name != aboutEntry || json.Unmarshal(content, &about) != nil) {
		err = fmt.Errorf("%w: it does not begin with its description", archive.ErrDamaged)
	}
	if err == nil && (about.Format < 1 || about.Format > newestBackup) {
		err = fmt.Errorf("%w: the backup has format %d, this program reads up to %d. Use a newer erwik", ErrFormat, about.Format, newestBackup)
	}
	return about, err
}
