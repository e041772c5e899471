package access

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/team/access/journal"
	"github.com/erwik/erwik/storage"
)

// replica is a node without a network. Tests move its commits by hand, in any order.
type replica struct {
	*Directory
	t       *testing.T
	store   *storage.Store
	lacking []string
	unheard []string
	reach   []*replica                       // whose journals it can ask
	clock   atomic.Pointer[func() time.Time] // the directory's goroutines read it too
}

func (r *replica) setClock(clock func() time.Time) { r.clock.Store(&clock) }

func (r *replica) setClockAhead(d time.Duration) {
	r.setClock(func() time.Time { return time.Now().Add(d) })
}

func (r *replica) setSSO(sso SingleSignOn) {
	r.folding.Lock()
	defer r.folding.Unlock()
	r.cfg.SSO = sso
}

var byOperator = route.Identity{}

const goodPassword = "gull tar rope oar"

func (r *replica) Lacking(string) (lacking, unheard []string, err error) {
	return r.lacking, r.unheard, nil
}

func (*replica) Activate(context.Context, string) error { return nil }

func (r *replica) CountedMembers() []storage.NodeID { return slices.Clone(r.store.Members()) }

func (r *replica) NameOf(node storage.NodeID) string {
	for _, other := range r.reach {
		if other.store.Node() == node {
			return other.store.Name()
		}
	}
	return ""
}

func (r *replica) OpenStream(_ context.Context, node storage.NodeID, _ string) (net.Conn, error) {
	for _, other := range r.reach {
		if other.store.Node() == node {
			near, far := net.Pipe()
			go other.cfg.Journals.Serve(r.store.Node(), far)
			return near, nil
		}
	}
	return nil, errors.New("cut off")
}

// connect makes some replicas one side of a partition, as far as their journals go.
func connect(side ...*replica) {
	for _, r := range side {
		r.reach = side
	}
}

func newReplica(t *testing.T, name string) *replica {
	r := &replica{t: t}
	r.setClock(time.Now)
	r.store = got(storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: name}))
	r.Directory = Open(Config{
		Store: r.store, Capabilities: r, Require: func(string) error { return nil }, Logger: slog.New(slog.DiscardHandler),
		PageName:    func(path string) string { return strings.TrimSuffix(path, ".md") },
		ParseFolder: func(name string) (string, error) { return name, nil },
		Journals:    journal.Survey{Self: r.store.Node(), Own: journal.New(t.TempDir()), Mesh: r},
		Clock:       func() time.Time { return (*r.clock.Load())() },
	})
	r.hasher.memory = 8 // the least; real hashes would take most of the time
	t.Cleanup(func() { r.must(errors.Join(r.Close(), r.store.Close())) })
	return r
}

// threeReplicas returns a mesh, which a has founded, with the editors ann and bob.
func threeReplicas(t *testing.T) (a, b, c *replica) {
	a, b, c = newReplica(t, "a"), newReplica(t, "b"), newReplica(t, "c")
	a.must(errors.Join(b.join(a), c.join(a)))
	a.add("ann", api.RoleEditor)
	a.add("bob", api.RoleEditor)
	heal(a, b, c)
	return a, b, c
}

func got[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func (r *replica) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *replica) join(sponsor *replica) error {
	ctx, mine, theirs := r.t.Context(), got(r.Greeting()), got(sponsor.Greeting())
	if err := sponsor.Accept(ctx, r.store.Node(), mine); err != nil {
		return err
	}
	return errors.Join(sponsor.store.Admit(ctx, r.store.Node(), r.store.Name()),
		r.Accept(ctx, sponsor.store.Node(), theirs), r.store.AdmitSponsor(ctx, sponsor.store.Node(), sponsor.store.Name()))
}

// pull takes up to most commits that another replica has written itself.
func (r *replica) pull(from *replica, most int) {
	log := from.store.OwnLog()
	if log.IsZero() || !r.store.Accepts(log.Node) {
		return
	}
	var commits []storage.Record
	r.must(from.store.Range([]storage.Span{{Log: log, After: r.store.Position(log).Sequence}}, func(c storage.Record) bool {
		commits = append(commits, c)
		return len(commits) < most
	}))
	if len(commits) > 0 {
		got(r.store.Receive(r.t.Context(), commits))
	}
}

// heal lets all replicas get all commits, including those that a ban makes them write.
func heal(all ...*replica) {
	for range 3 {
		for _, from := range all {
			for s := got(from.current()); len(s.revoked) > 0; s = got(from.current()) {
				<-s.until
			}
			for _, r := range all {
				r.pull(from, 1000)
			}
		}
	}
}

func (r *replica) add(name string, role api.Role) {
	got(r.AddUser(r.t.Context(), byOperator, api.UserRequest{Name: name, Role: role}))
}

func (r *replica) set(name string, request api.UserRequest) {
	got(r.SetUser(r.t.Context(), byOperator, name, request))
}

func (r *replica) restrict(folder, who string) {
	list := strings.Split(who, ",")
	got(r.SetRule(r.t.Context(), byOperator, api.RuleRequest{Folder: folder, Read: list, Write: list, Confirm: true}))
}

func (r *replica) group(name, add, remove string) {
	r.t.Helper()
	r.must(r.ChangeGroup(r.t.Context(), byOperator, name, api.GroupRequest{Add: strings.Fields(add), Remove: strings.Fields(remove)}))
}

func (r *replica) token(name string) api.Token {
	return got(r.NewToken(r.t.Context(), byOperator, name, api.TokenRequest{}))
}

func (r *replica) save(page string) {
	got(r.store.Save(r.t.Context(), storage.Draft{Kind: storage.KindPage, Path: page + ".md", Content: []byte("x"), Author: storage.Ident{Name: "x"}}))
}

func (r *replica) ban(other *replica) {
	r.must(r.store.Ban(r.t.Context(), other.store.Node(), other.store.Name()))
}

func (r *replica) holds(page string) bool { return len(got(r.store.Heads(page+".md"))) > 0 }

func (r *replica) bearer(token api.Token) route.Principal {
	return r.Identify(nil, route.Credentials{Bearer: token.Secret, Unlocked: true})
}

func (r *replica) visitor() route.Principal { return r.bearer(api.Token{}) }

func requestWith(s Session) *http.Request {
	request := httptest.NewRequest("GET", "/", nil)
	request.AddCookie(&http.Cookie{Name: Cookie, Value: s.Value})
	return request
}

func (r *replica) browser(s Session) route.Principal {
	return r.Identify(requestWith(s), route.Credentials{})
}

func (r *replica) login(name, password string) (Session, error) {
	return r.Login(r.t.Context(), Client{Address: "192.0.2.1"}, name, password)
}

func (r *replica) wantReaders(page, want string) {
	r.t.Helper()
	rights := got(r.Rights(route.Credentials{}.Principal(), page, true))
	if have := strings.Join(rights.Readers, " "); have != want {
		r.t.Errorf("%s: %s is readable by %q, want %q", r.store.Name(), page, have, want)
	}
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got the error %v, want one with %q", err, text)
	}
}

func failure[T any](_ T, err error) error { return err }
