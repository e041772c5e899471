// Package oldwikitest helps to test the readers of other wiki engines. It converts and renders as an import
// does, and fails the test if that needs pandoc and finds none.
package oldwikitest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/importer/oldwiki"
	"github.com/erwik/erwik/wiki/importer/pandoc"
)

// Wiki is one that keeps its report.
type Wiki struct {
	*oldwiki.Wiki
	report lines
}

// New returns an empty wiki, which ends with the test.
func New(t testing.TB, prefix string) *Wiki {
	t.Helper()
	w := &Wiki{}
	var err error
	if w.Wiki, err = oldwiki.New(prefix, &w.report); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { w.Close() })
	return w
}

// Lines returns the report, sorted.
func (w *Wiki) Lines() string { return strings.Join(slices.Sorted(slices.Values(w.report)), "\n") }

// Histories converts all revisions, and returns them by the names of their pages.
// If the markup needs pandoc, the caller needs the build tag foreign.
func (w *Wiki) Histories(t testing.TB) map[string][]*oldwiki.Converted {
	t.Helper()
	var program *pandoc.Program
	var err error
	if w.Format != "" {
		program, err = pandoc.Find(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer program.Close()
	}
	c := w.NewConverter(program)
	defer c.Close()
	if err := c.ConvertCurrent(t.Context(), func(*oldwiki.Converted) {}); err != nil {
		t.Fatal(err)
	}
	histories := map[string][]*oldwiki.Converted{}
	all := func(_ *oldwiki.Page, all []oldwiki.Revision) []oldwiki.Revision { return all }
	err = c.Each(t.Context(), all, func(done *oldwiki.Converted) error {
		histories[done.Page.Name] = append(histories[done.Page.Name], done)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return histories
}

// Log describes revisions, one on each line.
func Log(revisions []*oldwiki.Converted) string {
	var all []string
	for _, c := range revisions {
		r := c.Revision
		all = append(all, fmt.Sprintf("%d %s (%s): %s", r.Time.Unix(), r.Author, r.Summary, strings.TrimSpace(c.Text)))
	}
	return strings.Join(all, "\n")
}

// lines implements [oldwiki.Report].
type lines []string

func (l *lines) add(format string, args ...any) { *l = append(*l, fmt.Sprintf(format, args...)) }

func (l *lines) Dropped(reason, title string, n int) { l.add("%s drops %d %s", title, n, reason) }
func (l *lines) Skipped(reason, title string)        { l.add("%s is skipped: %s", title, reason) }
func (l *lines) Refused(title string, why error)     { l.add("%s is refused: %v", title, why) }
func (l *lines) Renamed(title, name string)          { l.add("%s becomes %s", title, name) }
func (l *lines) Unconverted(title string, _ error)   { l.add("%s stays source", title) }
func (l *lines) Lost(title string, words []string)   { l.add("%s loses %s", title, words) }
func (l *lines) Warn(warning string)                 { l.add("%s", warning) }
