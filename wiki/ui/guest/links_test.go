package guest

import (
	"testing"

	"github.com/erwik/erwik/internal/authz"
)

func TestRewriteLeavesNoAddressOfTheWiki(t *testing.T) {
	const own = "-/files/Offer/a b.png"
	a := addresses{"k", authz.GuestPass{Page: "Offer", Covers: func(name string) bool { return name == own }}, map[string]bool{}}
	for text, want := range map[string]string{
		`<img src="/-/files/Offer/a%20b.png">`:          `<img src="/-/guest/a%20b.png?key=k">`,
		`<img src="/-/files/Offer/a%20b.png?width=90">`: `<img src="/-/guest/a%20b.png?key=k&amp;width=90">`,
		`<img src="/-/files/HR/pay.png" alt="pay">`:     ``,
		`<a href="/HR/Plan"><b>plan</b></a>`:            `<b>plan</b>`,
		`<a href="#top">top</a>`:                        `<a href="#top">top</a>`,
		`<a href="https://example.org/">&lt;</a>`:       `<a href="https://example.org/">&lt;</a>`,
	} {
		if got := a.rewrite([]byte(text)); got != want {
			t.Errorf("%s became %s", text, got)
		}
	}
	if len(a.files) != 1 || !a.files[own] {
		t.Errorf("the texts lead to %v", a.files)
	}
}
