package kv

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/route/routetest"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/internal/state/record/recordtest"
	"github.com/erwik/erwik/storage"
)

// node is a store without other nodes' blobs. Its cache knows at most one other.
type node struct {
	*Store
	blob.Mesh
	t     *testing.T
	dir   string
	other *node
	down  bool // the other cannot be reached

	whileDialing func() // runs once
}

func (*node) Peers() []blob.Peer { return nil }

func (n *node) Nearby() []storage.NodeID {
	if n.other == nil {
		return nil
	}
	return []storage.NodeID{n.other.store.Node()}
}

func (n *node) OpenFastStream(ctx context.Context, _ storage.NodeID, _ string) (net.Conn, error) {
	if meanwhile := n.whileDialing; meanwhile != nil {
		n.whileDialing = nil
		meanwhile()
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if n.down {
		return nil, errors.New("no path")
	}
	near, far := net.Pipe()
	n.other.Serve(n.store.Node(), far)
	return near, nil
}

func openNode(t *testing.T, store *storage.Store) *node {
	n := &node{t: t, dir: t.TempDir()}
	blobs, err := blob.Open(blob.Config{
		Dir: n.dir, DamagedDir: t.TempDir(), Mesh: n, Free: func() int64 { return 1 << 30 },
		Pins:       func() ([]blob.Pin, error) { return nil, nil },
		PinChanges: func(to blob.PinChanges) error { return n.PinChanges(to) },
	})
	must(t, err)
	n.Store = Open(store, blobs, n)
	t.Cleanup(func() { must(t, n.Close()) })
	return n
}

func newNode(t *testing.T) *node { return openNode(t, recordtest.New(t, 1).Stores[0]) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantRefusal(t *testing.T, err error, status int, text string) {
	t.Helper()
	refusal, _ := errors.AsType[*api.Error](err)
	if refusal == nil || refusal.Status != status || !strings.Contains(refusal.Detail.String(), text) {
		t.Errorf("got %#v, want status %d with %q", err, status, text)
	}
}

func (n *node) set(bucket, key, text string) error {
	_, err := n.put(n.t.Context(), name{bucket, key}, strings.NewReader(text), int64(len(text)))
	return err
}

// want takes "" for a missing key of the bucket b.
func (n *node) want(key, want string) {
	n.t.Helper()
	v, err := n.get(n.t.Context(), name{"b", key})
	if want == "" {
		wantRefusal(n.t, err, 404, "no key")
	} else if err != nil || string(v.Data) != want {
		n.t.Errorf("%s is %q, %v; want %q", key, v.Data, err, want)
	}
}

// plant writes a record of the bucket b, as another node might have.
func (n *node) plant(key string, v value) {
	b, err := n.create(n.t.Context(), "b")
	must(n.t, err)
	must(n.t, b.table.Put(n.t.Context(), key, v))
}

func (n *node) blobFiles() []string {
	files, err := filepath.Glob(filepath.Join(n.dir, "*", "*"))
	must(n.t, err)
	return files
}

var anEditor = authz.Credentials{Unlocked: true}.Principal()

func TestNames(t *testing.T) {
	for _, key := range []string{"", "a//b", "a/", "../a", "a/./b", "a\n", "\xff", strings.Repeat("k", maxKey+1)} {
		wantRefusal(t, name{"b", key}.check(anEditor), 400, "key")
	}
	limited := anEditor
	limited.Limits = &authz.Limits{Buckets: []string{"b"}}
	must(t, name{"b", "文件/a.b"}.check(limited))
	if (name{"other", "k"}).check(limited) == nil {
		t.Error("a token has used a bucket that it does not name")
	}
}

func TestWriteQuota(t *testing.T) {
	n := newNode(t)
	n.plant("k", value{Spent: map[string]int64{"other": defaultQuota - writeCost - 2}})
	wantRefusal(t, n.set("b", "k", "12"), 507, "16 MiB")
	must(t, n.set("b", "k", "1"))
	wantRefusal(t, n.set("b", "big", strings.Repeat("x", maxInline+1)), 507, "16 MiB")
	must(t, n.delete(t.Context(), name{"b", "k"}))
	n.want("k", "")
	wantRefusal(t, n.delete(t.Context(), name{"b", "k"}), 404, "no key")
	if files := n.blobFiles(); len(files) > 0 {
		t.Errorf("a refused object has left %s", files)
	}
}

func TestRaisedQuota(t *testing.T) {
	n := newNode(t)
	must(t, n.set("b", "first", "a"))
	n.plant("old", value{Time: time.Now(), Spent: map[string]int64{"other": defaultQuota}})
	wantRefusal(t, n.set("b", "k", "a"), 507, "16 MiB")
	admin := routetest.New(t, n.Routes(), routetest.Operator())
	admin.Do("PUT", "quotas/b", `{"bytes": 1}`).Want(t, 400, "bad_request")
	admin.Do("PUT", "quotas/b", `{"bytes": 33554432}`).Want(t, 200, "")
	must(t, n.set("b", "k", "a"))
}

func TestObjectOverQuotaIsNotStored(t *testing.T) {
	const room = 3 * maxInline
	n := newNode(t)
	n.plant("huge", value{Blob: blob.ID(strings.Repeat("1", 64)), Size: objectQuota - room})
	for announced, sent := range map[int64]int{room + 1: maxInline + 1, -1: room + 1} {
		body := io.MultiReader(strings.NewReader(strings.Repeat("x", sent)), iotest.ErrReader(errors.New("read too far")))
		_, err := n.put(t.Context(), name{"b", "k"}, body, announced)
		wantRefusal(t, err, 507, "1 GiB")
	}
	if files := n.blobFiles(); len(files) > 0 {
		t.Errorf("refused objects have left %s", files)
	}
	must(t, n.set("b", "k", strings.Repeat("x", room)))
	must(t, n.set("b", "k", strings.Repeat("y", room))) // it replaces the first
}

func TestBucketQuota(t *testing.T) {
	n := newNode(t)
	for i := range maxBuckets {
		must(t, n.set(fmt.Sprint("b", i), "k", "v"))
	}
	wantRefusal(t, n.set("more", "k", "v"), 507, "64 buckets")
	must(t, n.delete(t.Context(), name{"b0", "k"}))
	must(t, n.set("more", "k", "v"))
	wantRefusal(t, n.set("b0", "k", "v"), 507, "64 buckets")
}

func TestRangesAndDamage(t *testing.T) {
	n, object := newNode(t), strings.Repeat("0123456789", 50_000)
	must(t, n.set("b", "object", object))
	must(t, n.set("b", "small", "0123456789"))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		route.WriteProblem(w, n.serveValue(route.Call{W: w, R: r}.As(anEditor), name{"b", r.URL.Path[1:]}))
	}))
	defer server.Close()
	get := func(key, ranges string) (int, string, error) {
		r, err := http.NewRequest("GET", server.URL+"/"+key, nil)
		must(t, err)
		r.Header.Set("Range", ranges)
		response, err := server.Client().Do(r)
		if err != nil {
			return 0, "", err
		}
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		return response.StatusCode, string(body), err
	}
	want := func(key, ranges string, status int, want string) {
		t.Helper()
		got, body, err := get(key, ranges)
		if err != nil || got != status || status < 300 && body != want {
			t.Errorf("%s %s: status %d, %.40q, %v", key, ranges, got, body, err)
		}
	}
	want("object", "", 200, object)
	want("object", "bytes=131070-262150", 206, object[131070:262151])
	want("object", "bytes=-3", 206, "789")
	want("object", "bytes=0-1,5-6", 200, object)
	want("object", "bytes=500000-", 416, "")
	want("small", "bytes=2-4", 206, "234")

	must(t, os.WriteFile(n.blobFiles()[0], []byte(object[:400_000]+"x"+object[400_001:]), 0o600))
	want("object", "bytes=0-9", 206, object[:10])
	if _, body, err := get("object", ""); err == nil || !strings.HasPrefix(object, body) {
		t.Errorf("a damaged object has sent %d bytes, %v", len(body), err)
	}
	want("object", "", 503, "")
}

func TestLaterWriteWins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mesh := recordtest.New(t, 2)
		a, b := openNode(t, mesh.Stores[0]), openNode(t, mesh.Stores[1])
		must(t, a.set("b", "k", "first"))
		must(t, a.set("b", "k", "second"))
		time.Sleep(time.Second)
		must(t, b.set("b", "k", "later"))
		mesh.Heal()
		a.want("k", "later")
		b.want("k", "later")
	})
}

func TestCache(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mesh := recordtest.New(t, 2)
		a, b := openNode(t, mesh.Stores[0]), openNode(t, mesh.Stores[1])
		a.other, b.other = b, a
		k := name{"b", "k"}
		for owner(a.cache.nodes(), k) == a.store.Node() {
			k.Key += "k"
		}
		must(t, a.set("b", k.Key, "durable"))
		_, err := a.putCached(t.Context(), k, []byte("cached"), time.Hour)
		must(t, err)
		time.Sleep(2 * idleTime) // the other end has closed the stream
		for range streamsToNode {
			a.want(k.Key, "cached")
		}
		b.want(k.Key, "cached")
		must(t, a.set("b", "z", "durable"))
		keys, err := a.list(t.Context(), name{"b", ""}, 10)
		if kinds := api.Map(keys, func(k api.Key) string { return k.Kind }); err != nil || fmt.Sprint(kinds) != "[cached durable]" {
			t.Errorf("got %v, %v", keys, err)
		}
		time.Sleep(time.Hour)
		a.down = true
		_, err = a.get(t.Context(), k)
		wantRefusal(t, err, 503, "no path")
		a.down = false
		a.want(k.Key, "")
	})
}

func TestPinsFollowABanOfTheBucket(t *testing.T) {
	mesh := recordtest.New(t, 3)
	founder, n, suspect := mesh.Stores[0], openNode(t, mesh.Stores[1]), openNode(t, mesh.Stores[2])
	want := func(count int) {
		t.Helper()
		mesh.Heal()
		if pins, err := n.blobs.Pins(); err != nil || len(pins) != count {
			t.Errorf("got %v, %v; want %d pins", pins, err, count)
		}
	}
	must(t, suspect.set("b", "k", strings.Repeat("x", maxInline+1)))
	must(t, founder.Ban(t.Context(), storage.BanTarget{Node: suspect.store.Node(), Name: "e2"})) // before it has the bucket
	must(t, suspect.store.Range([]storage.Span{{Log: suspect.store.OwnLog()}}, func(c storage.Record) bool {
		_, err := n.store.Receive(t.Context(), []storage.Record{c})
		return err == nil
	}))
	if pins, err := n.blobs.Pins(); err != nil || len(pins) != 1 {
		t.Fatalf("before the ban: %v, %v", pins, err)
	}
	want(0)
	must(t, founder.Unban(t.Context(), suspect.store.Node()))
	want(1)
}

// TestSumsAndPinsEqualThoseFromScratch writes and deletes, while commits spread and bans come and go.
func TestSumsAndPinsEqualThoseFromScratch(t *testing.T) {
	for seed := range testsize.Pick[uint64](t, 1, 4) {
		random, mesh := rand.New(rand.NewPCG(seed, 0)), recordtest.New(t, 3)
		nodes := api.Map(mesh.Stores, func(s *storage.Store) *node { return openNode(t, s) })
		for step := range testsize.Pick(t, 60, 150) {
			n, k := nodes[random.IntN(3)], name{fmt.Sprint("b", step/30), fmt.Sprint(random.IntN(4))}
			b, err := n.create(t.Context(), k.Bucket)
			must(t, err)
			switch random.IntN(7) {
			case 0:
				err = n.set(k.Bucket, k.Key, fmt.Sprint(step))
			case 1, 2:
				id := blob.ID(fmt.Sprintf("%064d", random.IntN(5)))
				err = b.write(t.Context(), n.store.Node(), k.Key, value{Blob: id, Size: int64(step)})
			case 3:
				_, err = n.deleteDurable(t.Context(), k)
			default:
				mesh.Stir(random)
			}
			must(t, err)
			n.wantSameAsFresh()
		}
	}
}

func (n *node) wantSameAsFresh() {
	n.t.Helper()
	fresh := Open(n.store, nil, nil)
	defer fresh.Close()
	usages := func(s *Store) []api.Bucket {
		list, err := s.serveBuckets(route.Call{}.As(anEditor))
		must(n.t, err)
		return list.Items
	}
	if got, want := usages(n.Store), usages(fresh); !reflect.DeepEqual(got, want) {
		n.t.Fatalf("the buckets are %v, want %v", got, want)
	}
	got, want := blob.PinChanges{}, blob.PinChanges{}
	pins, err := n.blobs.Pins()
	must(n.t, errors.Join(err, fresh.PinChanges(want)))
	for _, pin := range pins {
		got[pin]++
	}
	if !maps.Equal(got, want) {
		n.t.Fatalf("the pins are %v, want %v", got, want)
	}
}
