package worddiff

import "testing"

func TestUnion(t *testing.T) {
	for title, c := range map[string]struct {
		UnionTexts
		want string
	}{
		"words at one place": {UnionTexts{Base: "We meet\n", A: "We meet today\n", B: "We meet at noon\n"}, "We meet today at noon\n"},
		"a new line stays behind the old one": {
			UnionTexts{Base: "- milk\n", A: "- milk\n- eggs\n", B: "- milk and tea\n"}, "- milk and tea\n- eggs\n",
		},
		"equal words by coincidence": {
			UnionTexts{Base: "Todo\n", A: "Todo\n- We call the dentist\n", B: "Todo\n- We pay the dentist\n", Share: true},
			"Todo\n- We call the dentist\n- We pay the dentist\n",
		},
		"a deletion holds":             {UnionTexts{Base: "one two three", A: "one three", B: "one two three four"}, "one three four"},
		"one side has finished a word": {UnionTexts{Base: "a wor", A: "a word one", B: "a wor two"}, "a word one two"},
		"a key has reached both":       {UnionTexts{Base: "a wo\n", A: "a wor\n", B: "a word more\n", Share: true}, "a word more\n"},
		"the base lacks the shared text": {
			UnionTexts{Base: "Notes\n", A: "Notes\n\nThe roof is done. Ann paints.\n- ladder\n", B: "Notes\n\nThe roof is done.\n- ladder\n- nails\n", Share: true},
			"Notes\n\nThe roof is done. Ann paints.\n- ladder\n- nails\n",
		},
		"one types before the shared words, and one behind": {
			UnionTexts{Base: "Todo:\n", A: "Todo: first call the roofer\n", B: "Todo: call the roofer today\n", Share: true},
			"Todo: first call the roofer today\n",
		},
		"both begin on an empty line": {UnionTexts{Base: "Notes\n", A: "Notes\nroof", B: "Notes\nwall"}, "Notes\nroof\nwall"},
		"Chinese":                     {UnionTexts{Base: "明天开会\n", A: "明天上午开会\n", B: "明天开会。带电脑\n"}, "明天上午开会。带电脑\n"},
	} {
		if got, err := Union(t.Context(), c.UnionTexts); err != nil || got != c.want {
			t.Errorf("%s: got %q, want %q: %v", title, got, c.want, err)
		}
	}
}
