package audit

import (
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// An entry is stored only as the English message of a commit, which older releases show as it is. This file alone takes
// such messages apart. No right depends on the result; it only decides how an entry is worded.

// Action is what an entry says, in a form that can be translated.
type Action struct {
	Key  string // a message in the catalogue of pages; empty if only Text is known
	Args []Argument
	Text string
}

// Argument fills a placeholder of a key. It has one of its fields.
type Argument struct {
	Text    string // a name or a value, which no language changes
	Role    api.Role
	Changes []Action
}

// ParseAction finds the key and the arguments of a message that has roles or a list of changes in it. Any other is
// returned as text, for [i18n.Language.Explain].
func ParseAction(message string) Action {
	list, found := strings.CutPrefix(message, "changed the settings of logins: ")
	if found {
		return keyed(i18n.Mark("changed the settings of logins: %s"), parseChanges(list))
	}
	subject, list, listed := strings.Cut(message, ": ")
	name, found := strings.CutPrefix(subject, "changed ")
	if found && listed && !strings.Contains(name, " ") {
		return keyed(i18n.Mark("changed %s: %s"), Argument{Text: name}, parseChanges(list))
	}
	for _, role := range []api.Role{api.RoleReader, api.RoleEditor, api.RoleAdmin} {
		name, found := strings.CutPrefix(message, "added the "+string(role)+" ")
		if found {
			return keyed(i18n.Mark("added the %s %s"), Argument{Role: role}, Argument{Text: name})
		}
	}
	rest, found := strings.CutPrefix(message, "joined as ")
	if found {
		role, identity, _ := strings.Cut(rest, " through single sign-on, with the identity ")
		key := i18n.Mark("joined as %s through single sign-on, with the identity %s")
		return keyed(key, Argument{Role: api.Role(role)}, Argument{Text: identity})
	}
	return Action{Text: message}
}

func keyed(key string, args ...Argument) Action { return Action{Key: key, Args: args} }

// parseChanges takes the list of what has changed about a user, a group or the settings.
func parseChanges(list string) Argument {
	return Argument{Changes: api.Map(strings.Split(list, ", "), parseChange)}
}

// changeKeys end with their only placeholder. The first that fits counts.
var changeKeys = []string{
	i18n.Mark("added the outside name %s"), i18n.Mark("removed the outside name %s"), i18n.Mark("added %s"), i18n.Mark("removed %s"),
	i18n.Mark("name %s"), i18n.Mark("identity %s"), i18n.Mark("lifetime of claimed groups %s"), i18n.Mark("lifetime %s"),
	i18n.Mark("idle timeout %s"), i18n.Mark("second factor %s"), i18n.Mark("passwords %s"), i18n.Mark("invited only %s"),
	i18n.Mark("sign-up domains %s"), i18n.Mark("sign-up groups %s"),
}

func parseChange(change string) Action {
	role, isRole := strings.CutPrefix(change, "role ")
	switch {
	case isRole:
		return keyed(i18n.Mark("role %s"), Argument{Role: api.Role(role)})
	case change == "created":
		return keyed(i18n.Mark("created (a group)"))
	case change == "e-mail address":
		return keyed(i18n.Mark("e-mail address"))
	}
	for _, key := range changeKeys {
		value, found := strings.CutPrefix(change, strings.TrimSuffix(key, "%s"))
		if found {
			return keyed(key, Argument{Text: value})
		}
	}
	return Action{Text: change}
}
