package wiki_test

import "testing"

func TestDueDatesAcrossPartition(t *testing.T) {
	const undated, dated = "- [ ] @ann books the hall\n", "- [ ] @ann books the hall 📅 2027-01-15\n"
	for name, c := range map[string]struct{ base, here, there, want string }{
		"a date and a tick": {undated, dated, "- [x] @ann books the hall\n", "- [x] @ann books the hall 📅 2027-01-15\n"},
		"a later date and a tick": {
			dated, "- [ ] @ann books the hall 📅 2027-02-15\n", "- [x] @ann books the hall 📅 2027-01-15\n",
			"- [x] @ann books the hall 📅 2027-02-15\n",
		},
		"the same date":   {undated, dated, dated, dated},
		"two first dates": {undated, dated, "- [ ] @ann books the hall 📅 2027-01-20\n", "2 versions"},
		// 2027-02-20 would be a day that nobody has chosen.
		"another month and another day": {
			dated, "- [ ] @ann books the hall 📅 2027-02-15\n", "- [ ] @ann books the hall 📅 2027-01-20\n", "2 versions",
		},
	} {
		t.Run(name, func(t *testing.T) {
			a, b := twoWorlds(t)
			a.write("r", c.base)
			b.pullFrom(a)
			a.write("r", c.here)
			b.write("r", c.there)
			heal(a, b, c.want, func(w *world) string { return w.stateOf("r") })
		})
	}
}
