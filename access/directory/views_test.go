package directory

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/state/record/recordtest"
	"github.com/erwik/erwik/storage"
)

// summary returns what rights follow from.
func summary(s State) []any {
	removed := map[any]bool{}
	for id := range s.removals.Range {
		removed[id] = true
	}
	for _, ids := range []names{s.userNames, s.groupNames} {
		for _, same := range ids {
			slices.Sort(same)
		}
	}
	return []any{
		s.users, s.passwords, s.tokens, s.groups, s.rules, s.governing, removed, s.Epoch, s.userNames, s.groupNames,
		s.externals, len(s.revoked),
	}
}

// TestStateEqualsOneFromScratch writes records of all kinds, also removals before what they remove, while commits
// spread and bans come and go.
func TestStateEqualsOneFromScratch(t *testing.T) {
	for seed := range testsize.Pick[uint64](t, 1, 2) {
		random, mesh, ctx := rand.New(rand.NewPCG(seed, 0)), recordtest.New(t, 3), t.Context()
		nodes := api.Map(mesh.Stores, openTables)
		audits := api.Map(mesh.Stores, func(store *storage.Store) *audit.Log {
			log := openAudit(store)
			t.Cleanup(func() { log.Close() })
			return log
		})
		id := func(kind string) string { return fmt.Sprint(kind, random.IntN(6)) }
		for step := range testsize.Pick(t, 60, 200) {
			at := random.IntN(3)
			var err error
			switch node := nodes[at]; random.IntN(14) {
			case 0, 1:
				err = node.users.Put(ctx, id("u"), User{Name: id("n"), Role: Roles[step%3], External: ExternalID{"i", id("s")}})
			case 2:
				err = node.passwords.PutNoted(ctx, id("u"), Password{Stamp: id("s")}, audit.Note(authz.Identity{}, "step %d", step))
			case 3, 4:
				err = node.tokens.Put(ctx, id("t"), Token{User: id("u")})
			case 5:
				err = node.groups.Put(ctx, id("g"), Group{id("n"), map[string]int{id("u"): step}})
			case 6:
				err = node.rules.Put(ctx, id("/f"), Rule{Read: Condition{{id("u")}}, Write: Condition{{id("g")}}})
			case 7:
				err = node.removals.Put(ctx, id([]string{"u", "t", "g", "login"}[random.IntN(4)]), removal{})
			case 8:
				if step > 170 {
					err = node.epochs.Put(ctx, id("e"), removal{})
				}
			default:
				mesh.Stir(random)
			}
			if err != nil {
				t.Fatal(err)
			}
			fresh := openTables(mesh.Stores[at])
			have, want := summary(got(nodes[at].state(time.Now))), summary(got(fresh.state(time.Now)))
			if !reflect.DeepEqual(have, want) {
				t.Fatalf("seed %d, step %d:\n got %v\nwant %v", seed, step, have, want)
			}
			fresh.Close()
			freshLog := openAudit(mesh.Stores[at])
			listed, _, err := audits[at].List(0, math.MaxInt)
			all, _, freshErr := freshLog.List(0, math.MaxInt)
			err = errors.Join(err, freshErr, freshLog.Close())
			if err != nil || !reflect.DeepEqual(listed, all) {
				t.Fatalf("seed %d, step %d: %v\n got %v\nwant %v", seed, step, err, listed, all)
			}
		}
	}
}

func openAudit(store *storage.Store) *audit.Log {
	return audit.Open(store, time.Now, []string{RecordPrefix})
}

func got[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
