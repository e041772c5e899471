package secret

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

const (
	auditState = "secret/audit"
	auditStep  = 1000 // commits between two saves of the state
	auditEvery = time.Hour
	maxLeaks   = 1000
	maxPending = 10_000
)

// leak is an attachment that holds the key of a node.
type leak struct {
	Name   string         `json:"name"`
	Kind   Kind           `json:"kind"`
	Node   storage.NodeID `json:"node"`
	Digest string         `json:"digest,omitempty"` // of an operator key
	Commit storage.Hash   `json:"commit,omitzero"`
}

// progress is what an audit stores, so that each revision is read once.
type progress struct {
	Position uint64         `json:"position"`
	Pending  []storage.Hash `json:"pending,omitempty"` // revisions whose content was not here yet
	Leaks    []leak         `json:"leaks,omitempty"`
}

// AuditConfig configures an [Audit].
type AuditConfig struct {
	// LacksRoom reports whether the node has no room for all files. It may be nil.
	LacksRoom func() bool

	Store *storage.Store
	// FileName returns the name of the attachment at a commit's path.
	FileName func(path string) (name string, ok bool)
	NameOf   func(storage.NodeID) string
	// CountedMembers returns the members that are not forgotten, this node included.
	CountedMembers func() []storage.NodeID
	OperatorKey    string // of this node
}

// Audit looks for backups and node keys among all revisions of all attachments. It works when asked, and every
// auditEvery, so that the metrics learn of a leak without doctor.
type Audit struct {
	cfg     AuditConfig
	reading *task.Group

	mu      sync.Mutex
	running chan struct{} // closed when the present pass ends; nil between passes
	known   progress
	failure error
}

// OpenAudit continues the audit of a store. Close it before the store.
func OpenAudit(cfg AuditConfig) (*Audit, error) {
	a := &Audit{cfg: cfg}
	stored, err := cfg.Store.ReadState(auditState)
	if err != nil {
		return nil, err
	}
	renumbered := cfg.Store.Damage().Repaired
	if len(stored) > 0 && (renumbered || json.Unmarshal(stored[0].Value, &a.known) != nil) {
		a.known = progress{}
		err = cfg.Store.PutState(storage.State{Name: auditState})
	}
	if err != nil {
		return nil, err
	}
	a.reading = task.NewGroup(context.Background())
	a.reading.Go(func(ctx context.Context) {
		for task.Sleep(ctx, auditEvery) {
			a.Check(ctx)
		}
	})
	return a, nil
}

// Close ends a running pass.
func (a *Audit) Close() error { return a.reading.Close() }

// Check reads the revisions that are new. If ctx ends first, that goes on in the background.
func (a *Audit) Check(ctx context.Context) {
	select {
	case <-a.begin():
	case <-ctx.Done():
	}
}

func (a *Audit) begin() <-chan struct{} {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.running != nil {
		return a.running
	}
	from := a.known
	started := a.reading.Go(func(context.Context) {
		err := a.pass(from)
		a.mu.Lock()
		defer a.mu.Unlock()
		close(a.running)
		a.running, a.failure = nil, err
	})
	if !started {
		return a.reading.Context().Done()
	}
	a.running = make(chan struct{})
	return a.running
}

func (a *Audit) pass(p progress) error {
	pending := p.Pending
	p.Pending, p.Leaks = nil, slices.Clone(p.Leaks)
	for _, hash := range pending {
		r, err := a.cfg.Store.Revision(hash)
		if err == nil {
			err = a.inspect(&p, r)
		}
		if err != nil {
			return err
		}
	}
	for end := a.cfg.Store.LastArrival(); ; {
		if err := a.step(&p); err != nil {
			return err
		}
		if err := a.keep(p); err != nil || p.Position >= end {
			return err
		}
	}
}

func (a *Audit) step(p *progress) error {
	arrivals, next, err := a.cfg.Store.Arrivals(p.Position, auditStep)
	if err != nil {
		return err
	}
	for _, arrival := range arrivals {
		if _, isFile := a.cfg.FileName(arrival.Path); !isFile {
			continue
		}
		revisions, err := a.cfg.Store.History(arrival.Path, arrival.Number+1, 1)
		if err == nil && len(revisions) == 1 && revisions[0].Kind == storage.KindFile {
			err = a.inspect(p, revisions[0])
		}
		if err != nil {
			return err
		}
	}
	p.Position = next
	return a.reading.Context().Err()
}

func (a *Audit) inspect(p *progress, r storage.Revision) error {
	text, err := a.cfg.Store.Content(r.Hash)
	if errors.Is(err, storage.ErrErased) {
		if !a.cfg.Store.Erased().IsStub(r.Hash) && len(p.Pending) < maxPending { // a ban may show it again
			p.Pending = append(p.Pending, r.Hash)
		}
		return nil
	}
	if err != nil {
		return err
	}
	manifest, err := storage.ParseManifest(text)
	if err != nil {
		return err
	}
	file := &storedFile{store: a.cfg.Store, chunks: manifest.Chunks, index: -1}
	err = Check(file, manifest.Size)
	found, isSecret := errors.AsType[*Error](err)
	switch {
	case errors.Is(err, storage.ErrNotFound) && len(p.Pending) < maxPending:
		p.Pending = append(p.Pending, r.Hash)
	case errors.Is(err, storage.ErrNotFound) && a.cfg.LacksRoom != nil && a.cfg.LacksRoom():
		// It may never come, and must not hold up the check of later uploads. The nodes that have it check it.
	case !isSecret && err != nil:
		return err
	case isSecret && found.Kind != CutOff && len(p.Leaks) < maxLeaks:
		name, _ := a.cfg.FileName(r.Path)
		p.Leaks = append(p.Leaks, leak{name, found.Kind, found.Node, digestOfKey(found.operatorKey), r.Hash})
	}
	return a.reading.Context().Err()
}

// keep publishes the progress, and stores it if the disk has room.
func (a *Audit) keep(p progress) error {
	a.mu.Lock()
	changed := p.Position != a.known.Position || len(p.Pending) != len(a.known.Pending)
	a.known = p
	a.mu.Unlock()
	if !changed || a.cfg.Store.DiskFull() {
		return nil
	}
	text, err := json.Marshal(p)
	if err != nil {
		return err
	}
	return a.cfg.Store.PutStateUnsynced(storage.State{Name: auditState, Value: text})
}

// storedFile reads an attachment, with one chunk in memory.
type storedFile struct {
	store   *storage.Store
	chunks  []storage.ChunkID
	index   int
	content []byte
}

func (f *storedFile) ReadAt(b []byte, at int64) (n int, err error) {
	for n < len(b) {
		index, offset := int((at+int64(n))/storage.MaxChunk), (at+int64(n))%storage.MaxChunk
		if index >= len(f.chunks) {
			return n, io.EOF
		}
		if err := f.load(index); err != nil {
			return n, err
		}
		more, err := bytes.NewReader(f.content).ReadAt(b[n:], offset)
		n += more
		if more == 0 {
			return n, err
		}
	}
	return n, nil
}

func (f *storedFile) load(index int) error {
	if index == f.index {
		return nil
	}
	chunk, err := f.store.OpenChunk(f.chunks[index])
	if err != nil {
		return err
	}
	defer chunk.Close()
	f.index = -1
	f.content = slices.Grow(f.content[:0], int(chunk.Size))[:chunk.Size]
	if _, err := io.ReadFull(io.NewSectionReader(chunk, 0, chunk.Size), f.content); err != nil {
		return err
	}
	f.index = index
	return nil
}

// Findings names the attachments with the key of a node, and says what to replace. They need no action once that
// node is no member.
func (a *Audit) Findings() (all []api.Finding) {
	a.mu.Lock()
	leaks, failure, running := a.known.Leaks, a.failure, a.running != nil
	a.mu.Unlock()
	if failure != nil {
		all = append(all, finding(api.LevelAct, "attachments cannot be checked for backups and keys: "+failure.Error(), "check the disk"))
	}
	if running {
		all = append(all, finding(api.LevelNote, "attachments are still being checked for backups and keys", "ask again in a minute"))
	}
	var nodes []storage.NodeID
	byNode := map[storage.NodeID][]leak{}
	var withOperatorKey []string
	for _, l := range leaks {
		if a.cfg.Store.Erased().Has(l.Commit) { // the key has leaked all the same
			l.Name = format.ErasedMark
		}
		if l.Kind == OperatorKey { // only its own node can tell whether it is in use
			if l.Digest == digestOfKey(a.cfg.OperatorKey) {
				withOperatorKey = append(withOperatorKey, l.Name)
			}
			continue
		}
		if byNode[l.Node] == nil {
			nodes = append(nodes, l.Node)
		}
		byNode[l.Node] = append(byNode[l.Node], l)
	}
	if len(withOperatorKey) > 0 {
		all = append(all, finding(api.LevelAct, "attachments or their history hold this node's operator key: "+words.List(withOperatorKey),
			"delete operator.key in the data directory, and restart the node"))
	}
	for _, node := range nodes {
		all = append(all, a.findingAbout(node, byNode[node]))
	}
	return all
}

func (a *Audit) findingAbout(node storage.NodeID, leaks []leak) api.Finding {
	names := slices.Compact(slices.Sorted(slices.Values(api.Map(leaks, func(l leak) string { return l.Name }))))
	kind := NodeKey
	if slices.ContainsFunc(leaks, func(l leak) bool { return l.Kind == Backup }) {
		kind = Backup
	}
	what := strings.TrimSuffix(string(kind), " a node")
	if !a.cfg.Store.IsMember(node) {
		text := fmt.Sprintf("attachments or their history hold %s %s, which is no member: %s", what, node.Short(), words.List(names))
		return finding(api.LevelNote, text, "")
	}
	name := a.cfg.NameOf(node)
	text := fmt.Sprintf("attachments or their history hold %s %s, so their readers have its key: %s", what, name, words.List(names))
	steps := []string{"an erasure does not reach those who have read it, so replace the keys", a.newKeySteps(node, name)}
	if kind == Backup {
		steps = append(steps, "A backup also holds all closed pages, the password hashes, the secrets of webhooks and the "+
			"variables of deployed services: replace those passwords and secrets")
	}
	return finding(api.LevelAct, text, strings.Join(steps, ". "))
}

// newKeySteps says how to shut out the key of a member.
func (a *Audit) newKeySteps(node storage.NodeID, name string) string {
	const commands = "  erwik backup FILE --data DIR  and  erwik restore FILE --data NEW --as-new --end-logins.  "
	members := a.cfg.CountedMembers()
	others := slices.DeleteFunc(slices.Clone(members), func(id storage.NodeID) bool { return id == node })
	if len(others) == 0 {
		return "Stop " + name + ", and run:" + commands + "Start it with NEW"
	}
	senior := slices.MinFunc(others, func(x, y storage.NodeID) int { return a.cfg.Store.Distance(x) - a.cfg.Store.Distance(y) })
	ban := fmt.Sprintf("run  erwik network ban %s --data DIR  on %s", node, a.cfg.NameOf(senior))
	if !slices.Contains(members, node) {
		return "That node is forgotten, but its key could return, so " + ban
	}
	return fmt.Sprintf("Stop %s, and run there:%sStart it with NEW, and let it join %s. Then %s", name, commands, a.cfg.NameOf(senior), ban)
}

func digestOfKey(key string) string {
	if key == "" {
		return ""
	}
	return fmt.Sprintf("%x", sha256.Sum256([]byte(key)))
}

func finding(level, text, do string) api.Finding {
	return api.Finding{Level: level, About: "secrets", Text: text, Do: do}
}
