package fedwiki

import (
	"slices"
	"testing"

	"github.com/erwik/erwik/internal/authz"
)

func TestListAsksOnlyForTheTextsOfItsReader(t *testing.T) {
	var index *Index
	var asked []string
	index = NewIndex(func() {}, func(name string) error {
		asked = append(asked, name)
		index.Set(name, "A text.", 1)
		return nil
	})
	index.AddName("Closed/Pay")
	index.AddName("Team/Plan")
	limited := index.Within(authz.NewScope(map[string]bool{"Closed": false}))
	for _, c := range []struct {
		reader *Index
		pages  int
		asked  []string
	}{
		{limited, 1, []string{"Team/Plan"}},
		{index, 2, []string{"Closed/Pay"}},
		{limited, 1, nil},
	} {
		asked = nil
		list, err := c.reader.List(10)
		if err != nil || len(list) != c.pages || !slices.Equal(asked, c.asked) {
			t.Errorf("got %v and %v after asking for %q, want %d pages and %q", list, err, asked, c.pages, c.asked)
		}
	}
}
