package search

import (
	"slices"
	"testing"
)

func TestNumberAfterLetters(t *testing.T) {
	x := indexOf(t, map[string]string{"Server": "We run v2.14.3.", "Plain": "Get 2.14.3.", "Other": "v12.14.3, mp3 and 9002", "Audit": "By ISO9001."})
	plain, lettered := "Get <mark>2</mark>.<mark>14</mark>.<mark>3</mark>.", "We run <mark>v2</mark>.<mark>14</mark>.<mark>3</mark>."
	for query, want := range map[string][]string{
		"2.14.3": {plain, lettered}, "v2.14.3": {lettered}, `"2.14.3"`: {plain}, "2.14.4": nil, "12": nil,
		"9001": {"By <mark>ISO9001</mark>."},
	} {
		results, _, err := resultsOf(x.Search(t.Context(), Query{Text: query, Limit: 10}))
		var got []string
		for _, r := range results {
			got = append(got, r.Snippet)
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: got %q, %v; want %q", query, got, err, want)
		}
	}
}
