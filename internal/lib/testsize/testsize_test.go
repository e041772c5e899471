package testsize

import "testing"

// recorder notes a failure in place of failing.
type recorder struct {
	testing.TB
	failed bool
}

func (r *recorder) Fatalf(string, ...any) { r.failed = true }

func TestCounts(t *testing.T) {
	for _, c := range []struct {
		size, seeds string
		want        int
		refused     bool
	}{
		{want: 3},
		{size: "small", want: 3},
		{size: "full", want: 600},
		{size: "full", seeds: "7", want: 7},
		{size: "Full", refused: true},
		{seeds: "1,000", refused: true},
		{seeds: "-1", refused: true},
	} {
		t.Setenv("ERWIK_TEST_SIZE", c.size)
		t.Setenv("ERWIK_SEEDS", c.seeds)
		r := &recorder{TB: t}
		got := Setting(r, "ERWIK_SEEDS", Pick(r, 3, 600))
		if r.failed != c.refused || !c.refused && got != c.want {
			t.Errorf("%+v: got %d, refused %v", c, got, r.failed)
		}
	}
}
