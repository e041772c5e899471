//go:build network || compat

package compat

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/coedit/coedittest"
	"github.com/erwik/erwik/internal/lib/timing"
)

// A page before and after typeTogether.
const (
	emptyMinutes = "Minutes:"
	typedMinutes = "# Minutes: Grüße 🌷 会议"
)

// browserAt returns that of a user with a token, or of a visitor with a name.
func browserAt(n *harness.Node, token, name string) coedittest.Browser {
	b := coedittest.Browser{Client: n.Client, URL: "http://" + n.Address, Name: name}
	if token != "" {
		b.Header = http.Header{"Authorization": {"Bearer " + token}}
	}
	return b
}

// typeTogether lets two people type, the first one more. It calls then before they leave.
func typeTogether(n *harness.Node, page, head string, first, second coedittest.Browser, then func(context.Context, *coedittest.Tab)) {
	ctx, cancel := context.WithTimeout(n.T.Context(), timing.Patience)
	defer cancel()
	author, err := first.Begin(ctx, page, head)
	harness.NoError(n.T, err)
	defer author.Close()
	var coAuthor *coedittest.Tab
	timing.Eventually(n.T, "the second writer joins", func() (err error) {
		coAuthor, err = second.Join(ctx, page)
		return err
	})
	defer coAuthor.Close()
	harness.NoError(n.T, author.Type(ctx, -1, " Grüße 🌷"))
	harness.NoError(n.T, coAuthor.Type(ctx, 0, "# "))
	harness.NoError(n.T, author.Type(ctx, -1, " 会议"))
	then(ctx, author)
}

// checkSharedSave wants the text of typeTogether, and both its writers.
func checkSharedSave(n *harness.Node, token, page, author, coAuthor string) error {
	var history struct {
		Items []struct {
			Author    string
			CoAuthors []struct{ Name string } `json:"co_authors"`
		}
	}
	if err := n.GetAs(token, "history/"+page, &history); err != nil || len(history.Items) != 2 {
		return fmt.Errorf("%s has the history %v: %v", page, history, err)
	}
	return errors.Join(
		harness.Same(n.Exchange(token, "GET", "/"+page+".md", ""), "200 "+typedMinutes),
		harness.Same(history.Items[0].Author, author),
		harness.Same(history.Items[0].CoAuthors, []struct{ Name string }{{coAuthor}}),
	)
}

func (f *features) writeTogether(n *harness.Node, round string) {
	page := "Minutes/" + round
	head := f.save(n, "pages/"+page, fmt.Sprintf(`{"text": %q}`, emptyMinutes))
	typeTogether(n, page, head, browserAt(n, f.Ann, ""), browserAt(n, f.Admin, ""), func(ctx context.Context, tab *coedittest.Tab) {
		problem, err := tab.Command(ctx, "save")
		harness.NoError(n.T, err, harness.Same(problem, ""))
	})
}

func (f *features) checkTogether(n *harness.Node) error {
	if !f.Options.Together {
		return nil
	}
	var err error
	for round := range f.Rounds {
		err = errors.Join(err, checkSharedSave(n, f.Ann, fmt.Sprint("Minutes/round-", round+1), "ann", "root"))
	}
	return err
}
