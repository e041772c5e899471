package record

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

type replica struct {
	*Table[string]
	t      *testing.T
	feed   *Feed[string]
	mirror map[string]Record[string] // what the feed has said
}

func openReplica(t *testing.T, store *storage.Store) replica {
	table := Open[string](store, "note")
	return replica{table, t, table.Follow(), map[string]Record[string]{}}
}

// wantSameAsFresh compares the table, and what its feed adds up to, with a table that reads everything at once.
func (r replica) wantSameAsFresh() {
	r.t.Helper()
	byKey := func(table *Table[string]) map[string]Record[string] {
		all := map[string]Record[string]{}
		must(r.t, table.Each(func(found Record[string]) { all[found.Key] = found }))
		return all
	}
	fresh := Open[string](r.core.store, "note")
	defer fresh.Close()
	want := byKey(fresh)
	if got := byKey(r.Table); !reflect.DeepEqual(got, want) {
		r.t.Fatalf("the table has %+v, want %+v", got, want)
	}
	changes, err := r.feed.Next()
	must(r.t, err)
	if changes.All {
		clear(r.mirror)
	}
	for old, now := range changes.Records() {
		known, found := r.mirror[now.Key]
		if !found {
			known = recordOf[string](state{key: now.Key})
		}
		if !reflect.DeepEqual(old, known) {
			r.t.Fatalf("the feed says that %+v was %+v", known, old)
		}
		r.mirror[now.Key] = now
	}
	if !reflect.DeepEqual(r.mirror, want) {
		r.t.Fatalf("the feed adds up to %+v, want %+v", r.mirror, want)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// replicas returns members of one mesh, which the first has founded.
func replicas(t *testing.T, count int) (all []replica) {
	for i := range count {
		store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: fmt.Sprint("e", i)})
		must(t, err)
		r := openReplica(t, store)
		t.Cleanup(func() { must(t, errors.Join(r.Close(), store.Close())) })
		if all = append(all, r); i > 0 {
			must(t, all[0].core.store.Admit(t.Context(), store.Node(), store.Name()))
			must(t, store.AdmitSponsor(t.Context(), all[0].core.store.Node(), "e0"))
		}
	}
	converge(all)
	return all
}

// pull takes up to most commits that an author has written from another replica.
func (r replica) pull(from, author replica, most int) {
	for log := range from.core.store.Vector() {
		if log.Node != author.core.store.Node() {
			continue
		}
		var commits []storage.Record
		must(r.t, from.core.store.Range([]storage.Span{{Log: log, After: r.core.store.Position(log).Sequence}}, func(c storage.Record) bool {
			commits = append(commits, c)
			return len(commits) < most
		}))
		if len(commits) > 0 {
			_, err := r.core.store.Receive(r.t.Context(), commits)
			must(r.t, err)
		}
	}
}

func converge(all []replica) {
	for _, from := range all {
		for _, r := range all {
			r.pull(from, from, 1000)
		}
	}
}

func (r replica) state() (text string) {
	all, err := r.All()
	must(r.t, err)
	for _, found := range all {
		text += found.Key + "=" + found.Value
		for _, v := range found.Concurrent {
			text += "|" + v.Value
		}
		text += " "
	}
	return text
}

// TestSameStateInAnyOrder writes, deletes, repeats, bans and unbans at random, while commits spread
// a few at a time. All members end with one state, which a table that reads everything at once has too.
func TestSameStateInAnyOrder(t *testing.T) {
	for seed := range testsize.Pick[uint64](t, 3, 50) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random, all := rand.New(rand.NewPCG(seed, 0)), replicas(t, 4)
			pick := func() replica { return all[random.IntN(len(all))] }
			founder, suspect := all[0].core.store, all[3].core.store.Node()
			for step := range 120 {
				r, key := pick(), fmt.Sprint("k", random.IntN(3))
				switch action := random.IntN(20); {
				case action == 0 && founder.IsBanned(suspect):
					must(t, founder.Unban(t.Context(), suspect))
				case action == 0:
					must(t, founder.Ban(t.Context(), storage.BanTarget{Node: suspect, Name: "e3"}))
				case action > 7 || r.core.store.IsBanned(r.core.store.Node()):
					r.pull(pick(), pick(), 1+random.IntN(4))
				case action == 1:
					must(t, r.Delete(t.Context(), key))
				case action == 2:
					before := r.state()
					if must(t, r.Repeat(t.Context(), key)); r.state() != before {
						t.Fatalf("a repetition made %s of %s", r.state(), before)
					}
				case action == 3:
					must(t, r.CopyToLog(t.Context(), key))
				default:
					must(t, r.Put(t.Context(), key, fmt.Sprint(step)))
				}
				if random.IntN(3) == 0 { // otherwise several changes come at once
					r.wantSameAsFresh()
				}
			}
			converge(all)
			fresh := openReplica(t, founder)
			defer fresh.Close()
			for i, r := range all {
				if got, want := r.state(), fresh.state(); got != want && founder.IsMember(r.core.store.Node()) {
					t.Errorf("e%d has %s, want %s", i, got, want)
				}
			}
		})
	}
}

func TestBansRefold(t *testing.T) {
	all := replicas(t, 3)
	founder, witness, suspect := all[0], all[1], all[2]
	want := func(state string) {
		t.Helper()
		if got := witness.state(); got != state {
			t.Fatalf("got %q, want %q", got, state)
		}
	}
	must(t, founder.Put(t.Context(), "a", "first"))
	converge(all)
	must(t, errors.Join(suspect.Put(t.Context(), "a", "second"), suspect.Put(t.Context(), "b", "vouched")))
	witness.pull(suspect, suspect, 9)
	must(t, witness.Repeat(t.Context(), "b"))
	want("a=second b=vouched ")
	must(t, founder.core.store.Ban(t.Context(), storage.BanTarget{Node: suspect.core.store.Node(), Name: "e2"}))
	witness.pull(founder, founder, 9)
	want("a=first b=vouched ")
	must(t, founder.core.store.Unban(t.Context(), suspect.core.store.Node()))
	witness.pull(founder, founder, 9)
	want("a=second b=vouched ")

	must(t, errors.Join(founder.Put(t.Context(), "a", "unaware"), witness.Put(t.Context(), "a", "third"), witness.Delete(t.Context(), "b")))
	converge(all)
	want("a=third|unaware ")
	must(t, witness.Put(t.Context(), "a", "resolved"))
	want("a=resolved ")
	if s := witness.core.store.Stats(); s.Commits != 0 || s.Digest != (storage.Digest{}) {
		t.Errorf("records count as pages: %+v", s)
	}
}

func TestUnknownFieldsAreKept(t *testing.T) {
	type user struct {
		Name   string
		Mail   string `json:",omitempty"`
		Limits struct{ Pages int }
	}
	store := replicas(t, 1)[0].core.store
	newer, older := Open[json.RawMessage](store, "user"), Open[user](store, "user")
	must(t, newer.Put(t.Context(), "u", []byte(`{"Name":"a","Mail":"m","Role":"admin","Limits":{"Pages":1,"Files":2}}`)))
	must(t, older.Put(t.Context(), "u", user{Name: "b"}))
	if r, err := newer.Get("u"); err != nil || string(r.Value) != `{"Limits":{"Files":2,"Pages":0},"Name":"b","Role":"admin"}` {
		t.Errorf("got %s, %v", r.Value, err)
	}
	must(t, newer.Put(t.Context(), "u", []byte(`[]`)))
	if r, err := older.Get("u"); err != nil || r.Err == nil {
		t.Errorf("a value of another type gives %+v, %v", r, err)
	}
	if err := older.Put(t.Context(), "u", user{Name: strings.Repeat("x", format.MaxRecordValue)}); !errors.Is(err, storage.ErrTooLarge) {
		t.Errorf("a value above the limit: %v", err)
	}
}

func TestFeedNamesOnlyWhatHasChanged(t *testing.T) {
	r := replicas(t, 1)[0]
	want := func(all bool, count int) {
		t.Helper()
		changes, err := r.feed.Next()
		if err != nil || changes.All != all || len(changes.list) != count {
			t.Fatalf("all: %v, %d records, %v; want %v, %d", changes.All, len(changes.list), err, all, count)
		}
	}
	must(t, r.Put(t.Context(), "a", "1"))
	want(true, 1)
	want(false, 0)
	must(t, r.Put(t.Context(), "b", "1"))
	must(t, r.Put(t.Context(), "b", "2"))
	want(false, 1)
	r.feed.Restart()
	want(true, 2)
}

// TestUnreadTableStaysBounded lets more arrive than a table keeps until its next use.
func TestUnreadTableStaysBounded(t *testing.T) {
	r := replicas(t, 1)[0]
	r.wantSameAsFresh()
	writer := openReplica(t, r.core.store)
	defer writer.Close()
	for i := range 20 {
		must(t, writer.Put(t.Context(), fmt.Sprint(i%3), strings.Repeat(fmt.Sprint(i%10), maxBacklogBytes/8)))
	}
	if held := r.core.arrivals.backlog.bytes; held > maxBacklogBytes {
		t.Errorf("it holds %d bytes", held)
	}
	r.wantSameAsFresh()

	commits := make([]storage.Committed, maxBacklogPaths+1)
	for i := range commits {
		commits[i].Commit = &storage.Commit{Kind: storage.KindRecord, Path: format.RecordPath("note", fmt.Sprint(i))}
	}
	r.core.arrivals.add(commits)
	if news := r.core.arrivals.backlog; !news.all || len(news.byPath) > 0 {
		t.Errorf("it holds %d paths", len(news.byPath))
	}
	r.wantSameAsFresh()
}
