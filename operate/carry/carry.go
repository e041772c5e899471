// Package carry makes a stick a link of the mesh. A delivery is a pull that is written to a folder.
//
// At each visit, a node takes in what the stick has (intake.go), works out what the others lack (plan.go), removes what
// is no longer needed (prune.go), and writes its state and a delivery (deliver.go). It always counts from the last state
// that a receiver has signed, never from what it has sent. So whatever happens to a stick costs only time.
package carry

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/operate/carry/medium"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// Mesh is the node's part in the mesh.
type Mesh interface {
	CarriedState() (api.CarriedState, error)
	NoteCarried(states []api.CarriedState) error
	CountedMembers() []storage.NodeID
	// CheckCapabilities returns why a node with these capabilities gets nothing from this one, or nil.
	CheckCapabilities(announced []string) error
	// Outdated returns the members that are known to be below the minimum release.
	Outdated() ([]storage.NodeID, error)
	Reachable() []storage.NodeID
	NameOf(node storage.NodeID) string

	WriteFrames(spans []storage.Span, frameSize int, prepare func(storage.Record) (_ storage.Record, asDelta bool), emit func(frame []byte, commits int) error) error
	ReadFrames(ctx context.Context, frames [][]byte, withStubs bool) (stored, left int, err error)
}

// Greeter tells a newcomer which access rules it must wait for.
type Greeter interface {
	Greeting(ctx context.Context) (json.RawMessage, error)
	Accept(ctx context.Context, peer storage.NodeID, greeting json.RawMessage) error
	// MustPrecede reports whether a greeting names rules to wait for, and HoldsRules whether this node has them.
	MustPrecede(greeting json.RawMessage) bool
	HoldsRules(greeting json.RawMessage) bool
}

// Rules lets changes of access take effect before their commits, which a partial delivery may lack.
type Rules interface {
	// Export returns the changes that follow a version vector, or nil.
	Export(after map[storage.LogID]uint64) ([]byte, error)
	Import(exported []byte) error
	// Reload drops the imported changes whose commits are here.
	Reload() error
}

// Erasures is the node's part in erasing.
type Erasures interface {
	Completion() api.ErasureCompletion
	NoteCompletion(api.ErasureCompletion) error
	// Refresh hides what the commits that have just arrived erase.
	Refresh() error
	// Unexplained returns the stubs that should have their contents.
	Unexplained() []storage.Hash
}

// Config connects the service to its node. All fields are required.
type Config struct {
	Store    *storage.Store
	Mesh     Mesh
	Greeter  Greeter
	Rules    Rules
	Erasures Erasures
	// MergeHeads commits the automatic merges of what has just come, so that they go back with the same stick.
	MergeHeads func(context.Context) error
	// AwaitDecision waits a moment for git's main to get what has just come, so that the decision goes back at once.
	AwaitDecision func(context.Context)
	// CountUnresolved counts the pages in conflict, and those with a merge to check.
	CountUnresolved func(context.Context) (conflicts, toCheck int, err error)
	// Now dates the states of this node.
	Now func() time.Time
}

// Service carries for one node. It starts no goroutine.
type Service struct {
	cfg  Config
	self storage.NodeID
	busy sync.Mutex // held during a visit
}

// New returns the service of a node.
func New(cfg Config) *Service { return &Service{cfg: cfg, self: cfg.Store.Node()} }

// visit is one call of [Service.Visit].
type visit struct {
	*Service
	ctx      context.Context
	request  api.CarryRequest
	progress func(api.CarryProgress)
	report   api.CarryReport

	stick   *stick
	states  states
	joining *joining // nil unless this node waits for its admission
	refused map[storage.NodeID]bool
	// strangers has the states of the writers that are no members here. Those in attested are members elsewhere.
	strangers states
	attested  []storage.NodeID
	// outsiders get no delivery, but need to read the states to find their way back.
	outsiders  []storage.NodeID
	outdated   []storage.NodeID             // the members whose release would misread a delivery
	lastWriter storage.NodeID               // of the stick, apart from this node; or zero
	answered   map[storage.NodeID]time.Time // see news.Answers
}

// Visit is a [medium.Visit]: it takes in what a stick has, and leaves what the others lack.
func (s *Service) Visit(ctx context.Context, m medium.Medium, request api.CarryRequest, progress func(api.CarryProgress)) (api.CarryReport, error) {
	if !s.busy.TryLock() {
		return api.CarryReport{}, errors.New("the node is busy with another stick; wait for that command to end")
	}
	defer s.busy.Unlock()
	v := &visit{Service: s, ctx: ctx, request: request, progress: progress, refused: map[storage.NodeID]bool{}}
	v.strangers, v.attested, v.answered = states{}, loadAttested(s.cfg.Store), map[storage.NodeID]time.Time{}
	v.report.From, v.report.For = []string{}, []string{}
	v.report.NotCarried = []string{"messages", "objects", "the list of services", "their sources and volumes"}
	err := v.run(m)
	return v.report, err
}

func (v *visit) run(m medium.Medium) error {
	if err := v.open(m); err != nil {
		return err
	}
	v.report.NewStick = len(v.stick.files) == 0
	began := time.Now().Truncate(time.Second) // as the time of a commit
	if err := v.takeIn(); err != nil {
		return fmt.Errorf("take in: %w", err)
	}
	v.warnOfBroughtMembers(began)
	if err := v.cfg.MergeHeads(v.ctx); err != nil {
		v.warn("some concurrent edits are not merged yet (%v); the node does that while it runs", err)
	}
	v.cfg.AwaitDecision(v.ctx)
	p, err := v.makePlan()
	if err != nil {
		return err
	}
	if err := v.deliver(p); err != nil {
		return fmt.Errorf("the stick was read, but cannot be written, so the changes of this node need another try or another stick: %w", err)
	}
	v.countUnresolved()
	return nil
}

func (v *visit) countUnresolved() {
	conflicts, toCheck, err := v.cfg.CountUnresolved(v.ctx)
	if err != nil {
		v.warn("conflicts and merges to check were not counted (%v); see: erwik conflicts", err)
		return
	}
	v.report.Conflicts, v.report.MergesToCheck = &conflicts, &toCheck
}

func (v *visit) open(m medium.Medium) (err error) {
	store := v.cfg.Store
	if !store.IsMember(v.self) {
		return errors.New("this node is banned from the mesh")
	}
	if v.states, err = loadStates(store); err != nil {
		return err
	}
	if v.joining, err = v.pendingJoin(); err != nil {
		return err
	}
	keys := []ed25519.PrivateKey{store.Key()}
	if v.joining != nil {
		keys = append(keys, v.joining.Code.key())
	}
	v.stick, err = scan(v.ctx, m, keys...)
	return err
}

func (v *visit) warn(format string, args ...any) {
	v.report.Warnings = append(v.report.Warnings, fmt.Sprintf(format, args...))
}

// refuse makes the visit ignore and remove the files of a node.
func (v *visit) refuse(node storage.NodeID, name, why string) {
	if !v.refused[node] {
		v.refused[node] = true
		v.report.Refusals = append(v.report.Refusals, fmt.Sprintf("nothing was taken from %s: %s", name, why))
	}
}

// nameOf also works before the mesh has been told of a state.
func (v *visit) nameOf(node storage.NodeID) string {
	if s := cmp.Or(v.states[node], v.strangers[node]); s != nil {
		return s.name()
	}
	if name := v.cfg.Mesh.NameOf(node); name != "" {
		return name
	}
	return cmp.Or(AdmittedName(v.cfg.Store, node), node.Short())
}

// AdmittedName returns the name under which a node has joined, or "".
func AdmittedName(store *storage.Store, node storage.NodeID) string {
	found, err := store.History(format.AdmissionPath(node), 0, 1)
	if err == nil && len(found) == 0 { // a ban may have revoked its admission
		found, err = store.Revisions(format.AdmissionPath(node))
	}
	if err != nil || len(found) == 0 {
		return ""
	}
	r, err := store.Record(found[0].Hash)
	if err != nil {
		return ""
	}
	admission, err := format.ParseAdmission(r.Commit, r.Content)
	if err != nil || storage.CheckIdentText(admission.Name) != nil {
		return ""
	}
	return admission.Name
}

func (v *visit) namesOf(nodes []storage.NodeID) []string {
	names := api.Map(nodes, v.nameOf)
	slices.Sort(names)
	return slices.Compact(names)
}
