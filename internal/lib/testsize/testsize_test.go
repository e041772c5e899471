package testsize

import (
	"slices"
	"testing"
)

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

func TestSample(t *testing.T) {
	all := []int{1, 2, 3, 4, 5}
	for _, c := range []struct {
		size string
		n    int
		want []int
	}{
		{"small", 1, []int{1, 5}},
		{"small", 3, []int{1, 3, 5}},
		{"small", 9, all},
		{"full", 3, all},
	} {
		t.Setenv("ERWIK_TEST_SIZE", c.size)
		if got := Sample(t, c.n, all); !slices.Equal(got, c.want) {
			t.Errorf("%d at the %s size: got %v, want %v", c.n, c.size, got, c.want)
		}
	}
}
