package clip

import "testing"

func TestTo(t *testing.T) {
	for _, c := range []struct {
		s     string
		limit int
		want  string
	}{
		{"Größe", 100, "Größe"}, {"Größe", 4, "Grö"}, {"Größe", 3, "Gr"}, {"Größe", 0, ""}, {"a\xffb", 3, "ab"},
	} {
		if got := To(c.s, c.limit); got != c.want {
			t.Errorf("%q to %d: got %q, want %q", c.s, c.limit, got, c.want)
		}
	}
}
