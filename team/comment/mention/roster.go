package mention

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// docs/reference/limits.md lists these limits.
const (
	maxReached     = 500 // users, by the mentions of one text
	maxSuggestions = 8
)

// Directory knows the users. Their lists of groups are all that is known of groups.
type Directory interface {
	Users() ([]api.User, error)
	// UserByID fails for a removed user.
	UserByID(id string) (api.User, error)
	PrincipalOf(id string) authz.Principal
	// KnownOn returns the IDs of the users whom an external reader of a page may learn of there.
	KnownOn(reader authz.Principal, page string) ([]string, error)
}

// Roster is the users and groups at one moment, for one page. It is not safe for concurrent use.
type Roster struct {
	directory Directory
	names     []string            // of the page; a reader needs all
	users     map[string]api.User // by folded name
	groups    map[string]group
	reads     map[string]bool // by ID, as far as it was asked
}

type group struct {
	name    string
	members []api.User
}

// Load reads the users, unless text has no "@". It takes each name of the page that a reader of the text must read.
func Load(directory Directory, text string, names ...string) (*Roster, error) {
	r := &Roster{directory, names, map[string]api.User{}, map[string]group{}, map[string]bool{}}
	if !strings.Contains(text, "@") {
		return r, nil
	}
	users, err := directory.Users()
	for _, user := range users {
		r.users[Fold(user.Name)] = user
		for _, name := range user.Groups {
			key := Fold(name)
			r.groups[key] = group{name, append(r.groups[key].members, user)}
		}
	}
	return r, err
}

// SeenBy returns the roster for a user, by ID. That of an external one has no group, and only the people of the page.
// So no mention tells them whether anybody else exists.
func (r *Roster) SeenBy(id string) (*Roster, error) {
	if id == "" || len(r.users) == 0 {
		return r, nil
	}
	reader := r.directory.PrincipalOf(id)
	if !reader.IsExternal {
		return r, nil
	}
	var known []string
	for _, page := range r.names {
		ids, err := r.directory.KnownOn(reader, page)
		if err != nil {
			return nil, err
		}
		known = append(known, ids...)
	}
	seen := *r
	seen.users, seen.groups = maps.Clone(r.users), nil
	maps.DeleteFunc(seen.users, func(_ string, user api.User) bool { return !slices.Contains(known, user.ID) })
	return &seen, nil
}

// Fold returns the same text for all spellings of a name.
func Fold(name string) string { return strings.ToLower(norm.NFKC.String(name)) }

// Scan is [Scan] with the names of the roster.
func (r *Roster) Scan(text string) iter.Seq[Mention] {
	return Scan(text, func(name string) bool { return len(r.meant(name)) > 0 })
}

func (r *Roster) meant(name string) []api.User {
	if user, found := r.users[Fold(name)]; found {
		return []api.User{user}
	}
	return r.groups[Fold(name)].members
}

func (r *Roster) canRead(user api.User) bool {
	may, asked := r.reads[user.ID]
	if !asked {
		reader := r.directory.PrincipalOf(user.ID)
		may = !slices.ContainsFunc(r.names, func(name string) bool { return !reader.CanRead(name) })
		r.reads[user.ID] = may
	}
	return may
}

// Reach is whom some mentions concern.
type Reach struct {
	// Users are the IDs of those who are named, and of the members of named groups who can read the page.
	Users []string
	// Worked has the folded names that have notified somebody, with the ID of the user, or "" for a group.
	Worked map[string]string
	// Report is for the writer.
	Report api.Notified
}

// Resolve decides whom a writer notifies by some names. others are the IDs of those who hear of the text anyway.
// The report names who can read the page, as its rights do. Of the rest, it names only those whom the writer has
// named, except to admins. A visitor learns only which of the names have worked.
func (r *Roster) Resolve(by authz.Principal, names, others []string) Reach {
	reach := Reach{Worked: map[string]string{}}
	report, isVisitor := &reach.Report, by.User == "" && !by.Can(authz.Admin)
	seen, seenNames := map[string]bool{by.User: true}, map[string]bool{}
	var groups []string
	for _, name := range names {
		if seenNames[Fold(name)] {
			continue
		}
		seenNames[Fold(name)] = true
		user, isUser := r.users[Fold(name)]
		switch {
		case !isUser:
			groups = append(groups, name) // last, so that they cannot use up the limit
		case user.ID == by.User:
			report.Nobody = append(report.Nobody, name)
		case r.canRead(user):
			reach.Worked[Fold(name)] = user.ID
			report.Told = append(report.Told, user.Person())
		case isVisitor:
			report.Nobody = append(report.Nobody, name)
		default:
			report.CannotRead = append(report.CannotRead, user.Person())
		}
		if isUser && !seen[user.ID] {
			seen[user.ID] = true
			reach.Users = append(reach.Users, user.ID)
		}
	}
	for _, name := range groups {
		r.addGroup(&reach, by, name, seen)
	}
	for _, id := range others {
		user, err := r.directory.UserByID(id)
		if err == nil && !seen[id] && r.canRead(user) {
			seen[id] = true
			report.Told = append(report.Told, user.Person())
		}
	}
	if isVisitor {
		reach.Report = api.Notified{Nobody: report.Nobody}
		for _, name := range slices.Sorted(maps.Keys(reach.Worked)) {
			report.Told = append(report.Told, api.Person{Name: name})
		}
	}
	return reach
}

// addGroup also takes an unknown name.
func (r *Roster) addGroup(reach *Reach, by authz.Principal, name string, seen map[string]bool) {
	report, worked := &reach.Report, false
	for _, member := range r.meant(name) {
		switch {
		case seen[member.ID]:
			worked = worked || member.ID != by.User && r.canRead(member)
		case !r.canRead(member) && by.Can(authz.Admin):
			report.CannotRead = append(report.CannotRead, member.Person())
		case !r.canRead(member):
			report.MembersWhoCannotRead++
		case len(reach.Users) >= maxReached:
			report.Omitted++
		default:
			worked = true
			reach.Users = append(reach.Users, member.ID)
			report.Told = append(report.Told, member.Person())
		}
		seen[member.ID] = true
	}
	if worked {
		reach.Worked[Fold(name)] = ""
	} else {
		report.Nobody = append(report.Nobody, name)
	}
}

// Suggest returns the users who can read the page, and the groups with such members, that match typed words by
// login or display name. The one whose login they spell comes first, then those that begin with them. The writer, who
// may take a task, follows the others that match as well. Whoever may not read the top of the wiki is a guest, and
// learns only of their own groups.
func (r *Roster) Suggest(by authz.Principal, words string) (found []api.Mentionable) {
	type match struct {
		api.Mentionable
		rank int
	}
	words = Fold(words)
	var matches []match
	add := func(m api.Mentionable) {
		names := " " + Fold(m.Name+" "+m.DisplayName)
		behindOthers := 0
		if user, isUser := r.users[Fold(m.Name)]; isUser && user.ID == by.User {
			behindOthers = 1
		}
		switch {
		case Fold(m.Name) == words:
			matches = append(matches, match{m, 0})
		case strings.Contains(names, " "+words):
			matches = append(matches, match{m, 1 + behindOthers})
		case strings.Contains(names, words):
			matches = append(matches, match{m, 3 + behindOthers})
		}
	}
	for _, user := range r.users {
		add(api.Mentionable{Person: user.Person()})
	}
	isWriter := func(user api.User) bool { return user.ID == by.User }
	for key, g := range r.groups {
		_, hidden := r.users[key]
		if !hidden && (by.Reads.Has("") || slices.ContainsFunc(g.members, isWriter)) {
			add(api.Mentionable{Person: api.Person{Name: g.name}, Group: true})
		}
	}
	slices.SortFunc(matches, func(a, b match) int { return cmp.Or(a.rank-b.rank, strings.Compare(a.Name, b.Name)) })
	for _, m := range matches {
		hears := func(user api.User) bool { return !(m.Group && isWriter(user)) && r.canRead(user) }
		if len(found) < maxSuggestions && slices.ContainsFunc(r.meant(m.Name), hears) {
			found = append(found, m.Mentionable)
		}
	}
	return found
}

// Mentioned returns the users whom a text mentions and who can read the page, each once.
func (r *Roster) Mentioned(text string) (found []api.Mentionable) {
	seen := map[string]bool{}
	for m := range r.Scan(text) {
		user, isUser := r.users[Fold(m.Name)]
		if isUser && !seen[user.ID] && r.canRead(user) {
			seen[user.ID] = true
			found = append(found, api.Mentionable{Person: user.Person()})
		}
	}
	return found
}

// Named returns a text with the display names of those users in place of their logins.
func (r *Roster) Named(text string) string {
	var named strings.Builder
	done := 0
	for m := range r.Scan(text) {
		if user, isUser := r.users[Fold(m.Name)]; isUser && r.canRead(user) && user.Person().DisplayName != "" {
			named.WriteString(text[done:m.Start] + "@" + user.Person().DisplayName)
			done = m.End
		}
	}
	return named.String() + text[done:]
}
