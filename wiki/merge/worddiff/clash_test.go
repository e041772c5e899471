package worddiff

import "testing"

func TestClashes(t *testing.T) {
	for texts, want := range map[UnionTexts]bool{
		{Base: "40 euros", A: "45 euros", B: "50 euros"}:                               true,
		{Base: "40 euros", A: "400 euros", B: "405 euros"}:                             true,
		{Base: "on Monday", A: "on Friday", B: "on"}:                                   true,
		{Base: "周一开会", A: "周二开会", B: "周三开会"}:                                           true,
		{Base: "40 euros", A: "45 euros net", B: "45 euros now"}:                       false,
		{Base: "- a b c\n- d\n", A: "- d\n- a b c\n", B: "- a b c\n- d is rejected\n"}: true,
		{Base: "40\n\nend", A: "45\n\nend one", B: "40\n\nend two"}:                    false,
		{Base: "we meet", A: "we meet here", B: "we meet now"}:                         false,
		{Base: "on Mon", A: "on Monday", B: "on Mond"}:                                 false,
	} {
		if got, err := UnionClashes(t.Context(), texts); err != nil || got != want {
			t.Errorf("%+v: got %v, %v", texts, got, err)
		}
	}
}

func TestDistorts(t *testing.T) {
	for texts, want := range map[UnionTexts]bool{
		{Base: "40 euros", A: "45 euros", B: "50 euros"}:                               true,
		{Base: "周一开会", A: "周二开会", B: "周三开会"}:                                           true,
		{Base: "- a b c\n- d\n", A: "- d\n- a b c\n", B: "- a b c\n- d is rejected\n"}: true,
		{Base: "40 euros", A: "45 euros net", B: "45 euros now"}:                       false,
		{Base: "we all meet", A: "we meet here", B: "we all meet now"}:                 false,
		{Base: "on Mon", A: "on Monday", B: "on Mond"}:                                 false,
	} {
		if got, err := UnionDistorts(t.Context(), texts); err != nil || got != want {
			t.Errorf("%+v: got %v, %v", texts, got, err)
		}
	}
}
