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

// A webhook is no reader whom rules name. So it either leaves closed pages out, or all who decide about readers are
// told of it.

// Unfiltered returns the webhooks that also tell of closed pages.
func (s *Sender) Unfiltered() ([]authz.Webhook, error) {
	hooks, err := s.storedHooks() // also with NoWebhooks, because other nodes may send
	var all []authz.Webhook
	for _, id := range slices.Sorted(maps.Keys(hooks)) {
		if hook := hooks[id]; !hook.SkipClosed {
			all = append(all, authz.Webhook{ID: id, Folder: hook.Folder, Host: hook.host()})
		}
	}
	return all, err
}

// Warnings names the webhooks that tell of a folder or a part of it, whoever may read it.
func (s *Sender) Warnings(folder string) (warnings []string) {
	hooks, err := s.Unfiltered()
	if err != nil {
		return []string{fmt.Sprint("the webhooks cannot be read, and may tell of this folder: ", err)}
	}
	for _, hook := range hooks {
		if authz.Contains(hook.Folder, folder) || authz.Contains(folder, hook.Folder) {
			warnings = append(warnings, fmt.Sprintf(
				"the webhook %s still sends the page names, summaries and comments of %s to %s; to end that: erwik webhook rm %[1]s",
				hook.ID, cmp.Or(hook.Folder, "/"), hook.Host))
		}
	}
	return warnings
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

// closedWarnings says what a new webhook does with the closed folders in its own.
func closedWarnings(rules authz.Rulebook, hook webhook) []string {
	closed := closedIn(rules, hook.Folder)
	switch {
	case hook.SkipClosed && authz.IsClosed(rules, hook.Folder):
		return []string{fmt.Sprintf("%s is closed itself, so the webhook leaves it out", closed[0])}
	case hook.SkipClosed || len(closed) == 0:
		return nil
	}
	return []string{"the webhook " + sendsClosed(closed, hook.host())}
}

func sendsClosed(closed []string, host string) string {
	return fmt.Sprintf("sends the page names, summaries and comments of closed folders to %s: %s", host, strings.Join(closed, ", "))
}

// examineClosed reports the webhooks that tell of closed folders.
func (s *Sender) examineClosed(add func(level, text, do string)) {
	hooks, hooksErr := s.Unfiltered()
	if hooksErr == nil && len(hooks) == 0 {
		return
	}
	rules, rulesErr := s.Rules()
	if err := cmp.Or(hooksErr, rulesErr); err != nil {
		add(api.LevelNote, fmt.Sprint("it is unknown whether webhooks tell of closed folders: ", err), "ask again later")
		return
	}
	for _, hook := range hooks {
		if closed := closedIn(rules, hook.Folder); len(closed) > 0 {
			add(api.LevelNote, fmt.Sprintf("the webhook %s %s", hook.ID, sendsClosed(closed, hook.Host)),
				fmt.Sprintf("if that is not intended: erwik webhook rm %s; then: erwik webhook add URL --skip-closed", hook.ID))
		}
	}
}

// withholds reports whether a webhook leaves an activity out, because it is erased, or its page was or is under a
// closed name.
func (s *Sender) withholds(hook webhook, a api.Activity) (bool, error) {
	if s.isErased(a) {
		return true, nil
	}
	if !hook.SkipClosed {
		return false, nil
	}
	rules, err := s.Rules()
	if err != nil {
		return true, err
	}
	names, err := s.Wiki.PagesOf(a)
	isClosed := func(name string) bool { return authz.IsClosed(rules, name) }
	return isClosed(a.Page) || slices.ContainsFunc(names, isClosed), err
}
