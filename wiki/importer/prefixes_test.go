package importer

import (
	"fmt"
	"slices"
	"testing"
)

func TestFewPrefixes(t *testing.T) {
	var inTwoFolders, allOver []string
	for i := range 100 {
		inTwoFolders = append(inTwoFolders, fmt.Sprint("Holiday/", i), fmt.Sprint("Работа/", i))
		allOver = append(allOver, fmt.Sprint(i, " notes"))
	}
	for _, c := range []struct{ all, want []string }{
		{nil, nil},
		{[]string{"Plan", "Notes/Old", "Notes"}, []string{"Notes", "Plan"}},
		{inTwoFolders, []string{"Holiday/", "Рабо"}},
		{allOver, []string{""}},
	} {
		if got := fewPrefixes(c.all); !slices.Equal(got, c.want) {
			t.Errorf("%d prefixes: got %q, want %q", len(c.all), got, c.want)
		}
	}
}
