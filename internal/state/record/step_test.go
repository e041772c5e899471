package record

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage/format"
)

func encoded(t *testing.T, clock int, value string, replaces ...[]byte) []byte {
	e := format.Envelope{Key: "k", Clock: uint64(clock), Value: []byte(value)}
	for _, content := range replaces {
		e.Replaces = append(e.Replaces, sha256.Sum256(content))
	}
	content, err := e.Encode()
	must(t, err)
	return content
}

// TestStepsEqualFold delivers versions in any order and repeatedly. Their clocks are arbitrary, as a faulty node
// or an unban can leave them, and the first history exceeds what a record remembers.
func TestStepsEqualFold(t *testing.T) {
	steps, rereads := 0, 0
	for seed := range testsize.Pick[uint64](t, 20, 200) {
		random := rand.New(rand.NewPCG(seed, 1))
		count := 12
		if seed == 0 {
			count = maxRemembered
		}
		var versions [][]byte
		for i := range count {
			var replaces [][]byte
			for range min(i, random.IntN(5)) {
				replaces = append(replaces, versions[i-1-random.IntN(min(i, 4))])
			}
			value := []string{"", "1", "2", `"no number"`}[random.IntN(4)]
			versions = append(versions, encoded(t, 1+i/2+random.IntN(3), value, replaces...))
		}
		pick := func() []byte { return versions[random.IntN(count)] }
		valid, revoked := [][]byte{}, [][]byte{pick(), pick(), pick()}
		got, err := fold(valid, revoked, decodeAs[int])
		must(t, err)
		for range 2 * count {
			valid = append(valid, pick())
			want, err := fold(valid, revoked, decodeAs[int])
			must(t, err)
			got = got.withAll(valid[len(valid)-1:], decodeAs[int])
			if got == nil {
				got = want
				rereads++
				continue
			}
			steps++
			if !reflect.DeepEqual(recordOf[int](got.state), recordOf[int](want.state)) {
				t.Fatalf("seed %d: after %d versions got %+v, want %+v", seed, len(valid), recordOf[int](got.state), recordOf[int](want.state))
			}
		}
	}
	if rereads == 0 || steps < 2*rereads {
		t.Errorf("%d steps and %d rereads: the test misses one of them", steps, rereads)
	}
}

// TestUsualVersionsNeedNoHistory has two nodes write at the same time, and one repeat an older version.
func TestUsualVersionsNeedNoHistory(t *testing.T) {
	var f *folded
	var heads [][]byte
	for clock := 1; clock < 4*maxRemembered; clock++ {
		ours, theirs := encoded(t, clock, fmt.Sprint(clock), heads...), encoded(t, clock, "0", heads...)
		f = f.withAll(append([][]byte{ours, theirs, ours}, heads...), decodeAs[int])
		if f == nil || len(f.heads) != 2 || len(f.past.replaced) > maxRemembered {
			t.Fatalf("at clock %d: %+v", clock, f)
		}
		heads = [][]byte{ours, theirs}
	}
}
