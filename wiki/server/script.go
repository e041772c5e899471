package server

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// Script returns the first js block of a page, and the revision that has it. revision may be abbreviated, or empty
// for the current one. Empty lines take the place of the text above, so that errors name the lines of the page.
// A block within a quotation or list is taken only if the page has no other.
func (v *View) Script(ctx context.Context, path, revision string) (script, found string, err error) {
	name, err := page.ParseName(path)
	if err != nil {
		return "", "", err
	}
	if found, err = v.scriptRevision(ctx, name, revision); err != nil {
		return "", "", err
	}
	_, source, err := v.OldRevision(name, found)
	if err != nil {
		return "", "", err
	}
	text := string(source)
	blocks := markdown.FindCodeBlocks(text, "js", "javascript")
	if len(blocks) == 0 {
		return "", "", fmt.Errorf("the page %s has no code block between ```js and ```", name)
	}
	linesAbove := strings.Count(text[:blocks[0].Body.Start], "\n")
	return strings.Repeat("\n", linesAbove) + markdown.CodeBlockText(blocks[0]), found, nil
}

func (v *View) scriptRevision(ctx context.Context, name page.Name, prefix string) (string, error) {
	if prefix != "" {
		return v.expandRevision(name, prefix)
	}
	switch p, err := v.Pages.Page(ctx, name); {
	case err != nil:
		return "", err
	case !p.Live || p.Latest == nil:
		return "", fmt.Errorf("there is no saved page %s", name)
	case p.Conflict || p.Merged:
		return "", fmt.Errorf("%s has concurrent edits, so no single revision holds its text; edit it once, or name a revision", name)
	default:
		return p.TextCommit().Hash.String(), nil
	}
}

// expandRevision refuses an ambiguous abbreviation, which an editor could produce on purpose.
func (v *View) expandRevision(name page.Name, prefix string) (string, error) {
	if _, err := storage.ParseHash(prefix); err == nil {
		return prefix, nil
	}
	const most = 1000
	history, err := v.Pages.History(name, 0, most)
	whole := len(history) < most
	history = slices.DeleteFunc(history, func(r storage.Revision) bool { return !strings.HasPrefix(r.Hash.String(), prefix) })
	if err != nil || !whole || len(history) != 1 {
		return "", cmp.Or(err, fmt.Errorf("%s does not name one revision of %s; use the whole hash", prefix, name))
	}
	return history[0].Hash.String(), nil
}
