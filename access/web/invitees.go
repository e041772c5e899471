package web

import (
	"net/http"
	"net/mail"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/invitations"
	"github.com/erwik/erwik/internal/api"
)

// invitee is an entry in a list of people, which was typed, or pasted from a table or a mail program.
type invitee struct {
	entry              string // as it was typed
	invitations.Person        // zero if it is unclear who is meant
	mayBeTitle         bool
}

// check returns why p cannot be invited, or nil.
func (p invitee) check() error {
	switch {
	case p.mayBeTitle:
		return api.Refuse(http.StatusBadRequest, "bad_request", api.TryAgain,
			"it has no address, and may be a title; if it is a person, invite them separately")
	case p.Person == invitations.Person{}:
		return api.Refuse(http.StatusBadRequest, "bad_request", api.TryAgain,
			"it is unclear who is meant; write each person on a line, as %s", "Ann Lee <ann@example.org>")
	}
	return nil
}

var (
	// A section of a line ends at a semicolon outside of quotes. A cell also ends at a comma or a tab.
	listSection = regexp.MustCompile(`(?:"[^"]*"|[^;；])+`)
	listCell    = regexp.MustCompile(`(?:"[^"]*"|[^;；,，、\t])+`)
	// withLogin matches "Ann Lee (ann)", as the wiki shows people, and "Ann Lee <ann@example.org>", as mail programs do.
	withLogin = regexp.MustCompile(`^(.*)[(<（](\S+)[)>）]$`)
	// mailHeading matches the title of a table's column of addresses.
	mailHeading = regexp.MustCompile(`(?i)^"?e-?mail\b[^@]*$`)
	// nameHeading matches that of a column of names, in the languages of the interface.
	nameHeading = regexp.MustCompile(`(?i)^"?((full|user|login) ?)?(names?|logins?|users?|persons?|people|staff|namen|benutzer|nombres?|noms?|姓名|名字|用户名):?"?$`)
	// listMarker matches the bullet or number of a list, or the title of a mail's recipients, before the people of a line.
	listMarker = regexp.MustCompile(`(?i)^(?:[•◦▪●·‣\x{F0B7}]|(?:[-*+–—]|\d{1,3}[.)])[\s\p{Zs}]|(?:to|b?cc|an|kopie|para|à|收件人|抄送)\p{Zs}?[:：])`)
)

// cleanLine returns a line without what pasting has added: invisible characters, a marker, and spaces at its ends.
func cleanLine(line string) string {
	line = strings.Map(func(r rune) rune {
		isJoiner := r == '\u200c' || r == '\u200d' // names in Persian and in Indian scripts are spelled with these
		if unicode.Is(unicode.Cf, r) && !isJoiner {
			return -1
		}
		return r
	}, line)
	line = listMarker.ReplaceAllString(strings.TrimSpace(line), "")
	return strings.TrimSpace(line)
}

// inviteesIn reads list. What it cannot read with certainty becomes an entry that fails [invitee.check].
func inviteesIn(list string) (all []invitee) {
	lines := slices.DeleteFunc(api.Map(strings.Split(list, "\n"), cleanLine), func(line string) bool { return line == "" })
	addressed := slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return !strings.Contains(line, "@") })
	isTable := slices.ContainsFunc(addressed, isTableRow)
	for i, line := range lines {
		people := readLine(line)
		standsOut := isTable || 2*len(addressed) >= len(lines) && !statesLogins(people)
		isHeading := i == 0 && len(lines) > 1 && nameHeading.MatchString(line)
		if isHeading || standsOut && !strings.Contains(line, "@") && !hasNameAndLogin(line) && len(people) > 0 {
			people = []invitee{{entry: line, mayBeTitle: true}}
		}
		all = append(all, people...)
	}
	return all
}

// statesLogins reports whether each of people has a login that no title would be taken for.
func statesLogins(people []invitee) bool {
	return !slices.ContainsFunc(people, func(p invitee) bool { return !looksLikeLogin(p.Login) || mailHeading.MatchString(p.entry) })
}

// hasNameAndLogin reports whether text is like "Ann Lee (ann)".
func hasNameAndLogin(text string) bool {
	parts := withLogin.FindStringSubmatch(text)
	return parts != nil && looksLikeLogin(parts[2]) && !strings.Contains(parts[2], "@")
}

func readLine(line string) (all []invitee) {
	if isTableRow(line) {
		return []invitee{readRow(line)}
	}
	sections := partsOf(line, listSection)
	for _, section := range sections {
		all = append(all, readSection(section, len(sections) > 1)...)
	}
	return all
}

// partsOf returns the matches of part in text, trimmed, without the empty ones.
func partsOf(text string, part *regexp.Regexp) []string {
	parts := api.Map(part.FindAllString(text, -1), strings.TrimSpace)
	return slices.DeleteFunc(parts, func(found string) bool { return found == "" })
}

// isTableRow reports whether the cells of line may be columns, and not several people.
func isTableRow(line string) bool {
	cells := partsOf(line, listCell)
	isFromMail := slices.ContainsFunc(cells, hasNameAndAddress) && !strings.Contains(line, "\t")
	if isFromMail || len(cells) < 2 || !slices.ContainsFunc(cells, isOnlyName) {
		return false
	}
	return strings.Contains(line, "\t") || slices.ContainsFunc(cells, isOnlyAddress) || slices.ContainsFunc(cells, mailHeading.MatchString)
}

// readRow reads a line with a name and an address in either order. Other columns are unclear, and so is
// "ann, bob@example.org", which may be two logins.
func readRow(line string) invitee {
	cells := api.Map(partsOf(line, listCell), unquote)
	name, address := cells[0], cells[1]
	if isAddress(name) {
		name, address = address, name
	}
	mayBeTwo := looksLikeLogin(name) && !strings.Contains(line, "\t")
	if len(cells) > 2 || !isAddress(address) || mayBeTwo {
		return invitee{entry: line}
	}
	return invitee{entry: line, Person: invitations.Person{DisplayName: name, Email: address}}
}

// readSection reads people with commas between them. Outlook also has a comma within one: "Meier, Hans <hans@example.org>".
// That is certain for two single words, or if hasSemicolons says that the line separates its people with those.
func readSection(section string, hasSemicolons bool) (all []invitee) {
	cells := partsOf(section, listCell)
	for i := 0; i < len(cells); i++ {
		if i+1 == len(cells) || !mayBeOne(cells[i], cells[i+1]) {
			all = append(all, readCell(cells[i])...)
			continue
		}
		joined := readPerson(cells[i] + ", " + cells[i+1])
		isOne := len(strings.Fields(joined.DisplayName)) == 2 || hasSemicolons && len(cells) == 2
		if !isOne || joined.Email == "" || looksLikeLogin(cells[i]) || isOnlyAddress(cells[i+1]) {
			return []invitee{{entry: section}}
		}
		all = append(all, joined)
		i++
	}
	return all
}

// mayBeOne reports whether the cell first may be the surname of the person in the cell second.
func mayBeOne(first, second string) bool {
	if !isOnlyName(first) || isOnlyName(second) {
		return false
	}
	return !looksLikeLogin(first) || readPerson(second).Email != ""
}

// readCell reads one person, or addresses with spaces between them.
func readCell(cell string) []invitee {
	words := strings.Fields(cell)
	if slices.ContainsFunc(words, func(word string) bool { return !isAddress(word) }) {
		return []invitee{readPerson(cell)}
	}
	return api.Map(words, readPerson)
}

// readPerson reads the entry of one person. One word is a login or an address. Several are a display name, which
// one of those may follow.
func readPerson(entry string) invitee {
	name, login := splitPerson(entry)
	if isAddress(name) && strings.EqualFold(name, login) { // mail programs repeat an address that has no name
		name = ""
	}
	if strings.ContainsAny(name, "@<>") || strings.Contains(login, "@") && !isAddress(login) {
		return invitee{entry: entry}
	}
	if isAddress(login) && hasNameAndLogin(name) {
		name, stated := splitPerson(name)
		return invitee{entry: entry, Person: invitations.Person{DisplayName: name, Login: stated, Email: login}}
	}
	if isAddress(login) {
		return invitee{entry: entry, Person: invitations.Person{DisplayName: name, Email: login}}
	}
	return invitee{entry: entry, Person: invitations.Person{DisplayName: name, Login: login}}
}

// splitPerson returns the display name, and the login or address in entry. Either may be empty.
func splitPerson(entry string) (name, login string) {
	if parts := withLogin.FindStringSubmatch(entry); parts != nil {
		if parsed, err := mail.ParseAddress(entry); err == nil && !hasNameAndLogin(strings.TrimSpace(parts[1])) {
			return unquote(parsed.Name), parsed.Address
		}
		return unquote(parts[1]), parts[2]
	}
	words := strings.Fields(unquote(entry))
	last := len(words) - 1
	if last == 0 || last > 0 && isAddress(words[last]) {
		return unquote(strings.Join(words[:last], " ")), words[last]
	}
	return unquote(entry), ""
}

// unquote returns text without the spaces and the pairs of quotes around it.
func unquote(text string) string {
	text = strings.TrimSpace(text)
	for _, quote := range []string{`"`, "'"} {
		if len(text) > 1 && strings.HasPrefix(text, quote) && strings.HasSuffix(text, quote) {
			text = strings.TrimSpace(text[1 : len(text)-1])
		}
	}
	return text
}

func isAddress(text string) bool { return text != "" && directory.CheckEmail(text) == nil }

func isOnlyName(cell string) bool {
	return !strings.Contains(cell, "@") && !withLogin.MatchString(cell)
}

func hasNameAndAddress(cell string) bool { return strings.Contains(cell, "@") && !isOnlyAddress(cell) }

// isOnlyAddress is also true for a mistyped address, so that the name beside it gets no account of its own.
func isOnlyAddress(cell string) bool {
	return strings.Contains(cell, "@") && readPerson(cell).DisplayName == ""
}

// looksLikeLogin reports whether name is one word in lower case.
func looksLikeLogin(name string) bool {
	return strings.ContainsFunc(name, unicode.IsLower) && name == strings.ToLower(name) && !strings.ContainsFunc(name, unicode.IsSpace)
}
