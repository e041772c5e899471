//go:build compat

package compat

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

func TestCompatMerges(t *testing.T) {
	t.Parallel()
	withReleases(t, checkMerges, supportedReleases...)
}

// checkMerges: both nodes have the same pages and the same main, also where the rules err.
func checkMerges(t *testing.T, old release) {
	a := harness.NewNode(t, "a").Start().AwaitReady()
	b := harness.NewNode(t, "b", "--join", a.Address)
	b.Binary = old.binary
	b.Start().AwaitReady()
	read := func(n *harness.Node, name string) (p api.Page) {
		if err := json.Unmarshal([]byte(n.Send("", "GET", "pages/"+name, "")), &p); err != nil {
			t.Fatal(err)
		}
		return p
	}
	pages := map[string][3]string{
		"Rows":   {"| Ann | Monday | open |\n", "| Ann | Monday | paid |\n", "| Ann | Tuesday | open |\n| Bob | Friday | open |\n"},
		"Sorted": {"- Zoe\n- Ann\n- Bob\n", "- Ann\n- Bob\n", "- Ann\n- Bob\n- Zoe\n"},
		"Moved":  {"- [ ] x\n- a\n- b\n", "- [x] x\n- a\n- b\n", "- a\n- b\n- [ ] x\n"},
	}
	for name, texts := range pages {
		a.Send("", "PUT", "pages/"+name, fmt.Sprintf(`{"text": %q}`, texts[0]))
		base := read(a, name).Heads[0].String()
		for _, text := range texts[1:] {
			a.Send("", "PUT", "pages/"+name+"?verbatim=1", fmt.Sprintf(`{"text": %q, "base": [%q], "keep_both": true}`, text, base))
		}
	}
	harness.AwaitEqual(t, a, b)
	merged := map[string]string{"Rows": "| Ann | Tuesday | paid |\n| Bob | Friday | open |\n", "Sorted": "- Ann\n- Bob\n"}
	shown := map[string]string{}
	for name := range pages {
		here, there := read(a, name), read(b, name)
		if here.Text != there.Text || here.Conflict != there.Conflict || here.Conflict == (here.Text == merged[name]) {
			t.Errorf("want the same page, rightly merged or kept apart:\n%+v\n%+v", here, there)
		}
		shown[name] = there.Text
	}
	harness.AwaitSameMain(t, timing.Patience, shown, a, b)

	a.Administer("conflicts", "accept")
	shown["Moved"] = "- a\n- b\n- [x] x\n"
	harness.AwaitSameMain(t, timing.Patience, shown, a, b)
	wantNoAlarms(t, a, b)
}
