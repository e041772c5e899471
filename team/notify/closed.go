package notify

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// A webhook is no reader whom rules name. It stands for the readers of its own folder. If an admin asks for more, all
// who decide about readers are told of it.

// hears reports whether the rules let the webhook tell of a name.
func (w webhook) hears(rules authz.Rulebook, name string) bool {
	switch {
	case w.WithClosed:
		return true
	case w.SkipClosed && !w.ByFolder && authz.IsClosed(rules, name):
		return false
	}
	change := rules.Compare(name, w.Folder)
	if readers := rules.Readers(w.Folder); readers != nil && len(readers) == 0 {
		// Admins read everything, so that would be no limit. What is left is the folder's own rule, and public pages.
		return change.From == change.To && change.To != "/" || rules.Readers(name) == nil
	}
	return len(change.Gain) == 0
}

// Unfiltered returns the webhooks that tell of all closed pages in their folder.
func (s *Sender) Unfiltered() ([]authz.Webhook, error) {
	hooks, err := s.storedHooks() // also with NoWebhooks, because other nodes may send
	var all []authz.Webhook
	for _, id := range slices.Sorted(maps.Keys(hooks)) {
		if hook := hooks[id]; hook.WithClosed {
			all = append(all, authz.Webhook{ID: id, Folder: hook.Folder, Host: hook.host()})
		}
	}
	return all, err
}

// Warnings names the webhooks that go on telling of a folder or a part of it, whatever its rule says.
func (s *Sender) Warnings(folder string) (warnings []string) {
	hooks, err := s.storedHooks()
	if err != nil {
		return []string{fmt.Sprint("the webhooks cannot be read, and may tell of this folder: ", err)}
	}
	for _, id := range slices.Sorted(maps.Keys(hooks)) {
		if hook := hooks[id]; hook.outlastsRule(folder) {
			warnings = append(warnings, fmt.Sprintf(
				"the webhook %s still sends the page names, summaries and comments of %s to %s; to end that: erwik webhook rm %[1]s",
				id, cmp.Or(hook.Folder, "/"), hook.host()))
		}
	}
	return warnings
}

// outlastsRule reports whether the webhook may tell of pages that the rule of a folder closes.
func (w webhook) outlastsRule(folder string) bool {
	if w.WithClosed {
		return authz.Contains(w.Folder, folder) || authz.Contains(folder, w.Folder)
	}
	followsTop := w.SkipClosed && !w.ByFolder
	return folder != "" && !followsTop && authz.Contains(folder, w.Folder)
}

// closedIn returns the outermost closed folders at or below a folder.
func closedIn(rules authz.Rulebook, folder string) (closed []string) {
	if authz.IsClosed(rules, folder) {
		return []string{cmp.Or(folder, "/")}
	}
	for _, below := range rules.Folders() {
		isNamed := slices.ContainsFunc(closed, func(outer string) bool { return authz.Contains(outer, below) })
		if !isNamed && authz.Contains(folder, below) && authz.IsClosed(rules, below) {
			closed = append(closed, below)
		}
	}
	return closed
}

// closedWarnings says what is surprising about a new webhook: that it hears of closed folders, or not of its own.
func closedWarnings(rules authz.Rulebook, hook webhook) []string {
	if !hook.hears(rules, hook.Folder) {
		return []string{fmt.Sprintf("only admins may read %s, so the webhook hears only of public pages", cmp.Or(hook.Folder, "/"))}
	}
	closed := closedIn(rules, hook.Folder)
	if !hook.WithClosed || len(closed) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("the webhook sends the page names, summaries and comments of closed folders to %s: %s",
		hook.host(), strings.Join(closed, ", "))}
}

// withholds reports whether a webhook leaves an activity out, because it is erased, or its page was or is under a
// name that it does not hear of.
func (s *Sender) withholds(hook webhook, a api.Activity) (bool, error) {
	if s.isErased(a) {
		return true, nil
	}
	if hook.WithClosed {
		return false, nil
	}
	rules, err := s.Rules()
	if err != nil {
		return true, err
	}
	names, err := s.Wiki.PagesOf(a)
	isClosed := func(name string) bool { return !hook.hears(rules, name) }
	return isClosed(a.Page) || slices.ContainsFunc(names, isClosed), err
}
