package cli

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

func TestHintForEditOfPageThatIsGone(t *testing.T) {
	for next, want := range map[string]string{
		"keep your text, and " + api.NextOutOfSight: api.NextOutOfSight,
		"the page was deleted":                      "anyway: --base abc",
	} {
		p := &api.Problem{Code: "conflict", Next: next, Heads: []string{"abc"}, Yours: new("text")}
		if hint := new(Env).hint(p, "PUT", "/Offer"); !strings.HasSuffix(hint, want) {
			t.Errorf("the hint is %q, want it to end in %q", hint, want)
		}
	}
}
