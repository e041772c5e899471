//go:build network || compat

package compat

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
)

// save returns the commit of a page or file that Ann has put at an address.
func (f *features) save(n *harness.Node, path, body string) string {
	var saved struct{ Commit string }
	harness.NoError(n.T, json.Unmarshal([]byte(n.Send(f.Ann, "PUT", path, body)), &saved))
	return saved.Commit
}

func (f *features) eraseEachKind(n *harness.Node) {
	f.save(n, "pages/Reverted", `{"text": "right"}`)
	revision := f.save(n, "pages/Reverted", `{"text": "wrong", "base": ["current"]}`)
	page := f.save(n, "pages/Gone", `{"text": "private"}`)
	file := f.save(n, "/-/files/gone.txt", "a scan")
	n.AwaitOperator("erase", "revision", "Reverted", revision, "--reason", "leaked", "--yes")
	n.AsOperator("erase", "page", "Gone", "--reason", "leaked", "--yes")
	n.AsOperator("erase", "file", "gone.txt", "--reason", "leaked", "--yes")
	f.Erased = []string{"/Reverted?rev=" + revision, "/Gone?rev=" + page, "/-/files/gone.txt?rev=" + file}
}

func (f *features) eraseText(n *harness.Node, round string) {
	page := "Leaks/" + round
	secret := "tulip-" + round + "-key"
	commit := f.save(n, "pages/"+page, fmt.Sprintf(`{"text": "It is %s."}`, secret))
	choices := ""
	if f.Options.Spared {
		f.save(n, "pages/Longer/"+round, fmt.Sprintf(`{"text": "A %sboard."}`, secret))
		f.save(n, "pages/Spared/"+round, fmt.Sprintf(`{"text": "Still %s."}`, secret))
		choices = `, "whole_words": true, "except": ["Spared/"]`
	}
	n.Send(f.Admin, "POST", "erasures", fmt.Sprintf(`{"kind": "text", "text": %q, "reason": "leaked", "yes": true%s}`, secret, choices))
	f.Erased = append(f.Erased, "/"+page+"?rev="+commit)
}

func (f *features) checkErasures(n *harness.Node) error {
	if !f.Options.Erasures {
		return nil
	}
	var erasures api.List[api.Erasure]
	problems := []error{n.GetAs(f.Admin, "erasures", &erasures)}
	problems = append(problems, harness.Same(len(erasures.Items), len(f.Erased)))
	for _, e := range erasures.Items {
		here := e.Nodes[0]
		problems = append(problems, harness.Same(here.State, api.ErasureDone), harness.Same(e.Reason, "leaked"))
	}
	responses := map[string]string{"/Reverted.md": "200 right", "/Gone.md": "404 ", "/-/files/gone.txt": "404 "}
	for _, path := range f.Erased {
		responses[path] = "410 "
	}
	for round := range f.Rounds {
		responses[fmt.Sprintf("/Leaks/round-%d.md", round+1)] = "200 It is [erased]."
		if f.Options.Spared {
			responses[fmt.Sprintf("/Longer/round-%d.md", round+1)] = fmt.Sprintf("200 A tulip-round-%d-keyboard.", round+1)
			responses[fmt.Sprintf("/Spared/round-%d.md", round+1)] = fmt.Sprintf("200 Still tulip-round-%d-key.", round+1)
		}
	}
	for path, want := range responses {
		if got := n.Exchange(f.Ann, "GET", path, ""); !strings.HasPrefix(got, want) {
			problems = append(problems, fmt.Errorf("%s: got %.100q, want %q", path, got, want))
		}
	}
	return errors.Join(problems...)
}
