package audit

import (
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// Older releases have stored only the English text of an entry. This file alone takes such texts apart. No right depends
// on the result; it only decides how an entry is worded.

// oldActivation is an entry that is only read.
const oldActivation = "switched on the restrictions of logins, and shut out older releases"

// parseAction finds the key and the arguments of a text that has roles or a list of changes in it. Any other is left to
// [i18n.Text].
func parseAction(text string) i18n.Message {
	list, found := strings.CutPrefix(text, "changed the settings of logins: ")
	if found {
		return i18n.Format("changed the settings of logins: %s", parseChanges(list))
	}
	subject, list, listed := strings.Cut(text, ": ")
	name, found := strings.CutPrefix(subject, "changed ")
	if found && listed && !strings.Contains(name, " ") {
		return i18n.Format("changed %s: %s", name, parseChanges(list))
	}
	for _, role := range []api.Role{api.RoleReader, api.RoleEditor, api.RoleAdmin} {
		name, found := strings.CutPrefix(text, "added the "+string(role)+" ")
		if found {
			return i18n.Format("added the %s %s", Role(role), name)
		}
	}
	rest, joined := strings.CutPrefix(text, "joined as ")
	role, identity, found := strings.Cut(rest, " through single sign-on, with the identity ")
	if joined && found {
		return i18n.Format("joined as %s through single sign-on, with the identity %q", Role(api.Role(role)), i18n.Verbatim(identity))
	}
	if text == oldActivation {
		return i18n.Phrase(oldActivation)
	}
	return i18n.Text(text)
}

// parseChanges takes the list of what has changed about a user, a group or the settings.
func parseChanges(list string) i18n.List {
	return api.Map(strings.Split(list, ", "), parseChange)
}

func parseChange(change string) i18n.Message {
	role, isRole := strings.CutPrefix(change, "role ")
	if isRole {
		return Change("role %s", Role(api.Role(role)))
	}
	keys := []string{ // the first that fits counts
		"added the outside name %q", "removed the outside name %q", "added %s", "removed %s",
		"name %s", "identity %q", "lifetime of claimed groups %s", "lifetime %s",
		"idle timeout %s", "second factor %s", "passwords %s", "invited only %s",
		"sign-up domains %q", "sign-up groups %q",
	}
	for _, key := range keys {
		prefix, _, _ := strings.Cut(key, "%")
		value, found := strings.CutPrefix(change, prefix)
		if found {
			return Change(key, i18n.Verbatim(value))
		}
	}
	return i18n.Phrase(change)
}
