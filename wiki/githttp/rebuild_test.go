package githttp

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/gitrepo"
)

func TestResponseSurvivesRebuild(t *testing.T) {
	errRead := errors.New("checksum mismatch")
	for name, c := range map[string]struct {
		rebuilt      bool
		second, want string
		err          error
	}{
		"same beginning":  {true, "begin, end", "begin, end", nil},
		"other beginning": {true, "other, end", "begin", errRebuilt},
		"shorter":         {true, "be", "begin", errRebuilt},
		"no damage":       {false, "begin, end", "begin", errRead},
	} {
		first := new(gitrepo.Repo)
		current := first
		h := Handler{Config{
			Repo:    func() (*gitrepo.Repo, error) { return current, nil },
			Refresh: func(context.Context) error { return nil },
		}}
		var out strings.Builder
		err := h.surviveRebuild(t.Context(), &out, func(repo *gitrepo.Repo, p pktWriter) error {
			if repo != first {
				_, err := p.WriteString(c.second)
				return err
			}
			p.WriteString("begin")
			if c.rebuilt {
				current = new(gitrepo.Repo)
			}
			return errRead
		})
		if !errors.Is(err, c.err) || out.String() != c.want {
			t.Errorf("%s: got %q, %v; want %q, %v", name, &out, err, c.want, c.err)
		}
	}
}
