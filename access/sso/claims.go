// This file finds a person's name, address and groups in what an OpenID provider sends. Providers differ in
// which claims they have, in their types, and in whether they are in the ID token or at the UserInfo endpoint.

package sso

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"unicode"
)

// Google is the issuer of Google's accounts. Anybody can have one.
const Google = "https://accounts.google.com"

// ClaimSet is the claims of an ID token, or of a UserInfo response. It may be nil.
type ClaimSet map[string]json.RawMessage

// ClaimedPerson is what the claims say.
type ClaimedPerson struct {
	Name        string // for the login
	DisplayName string
	Email       string // empty if the provider calls it unverified
	// Domain is set, in lower case, only if the provider vouches for the address. It is that of the
	// address, or of the person's organization at Google.
	Domain   string
	Groups   []string
	Problems []ClaimProblem
}

// ClaimProblem is a claim that is missing or unusable.
type ClaimProblem struct{ Claim, Why string }

// ClaimReader reads the claims of one provider.
type ClaimReader struct {
	Issuer string
	// GroupsClaim is a claim's name, or a path with dots to a nested one. Empty: the provider has no groups.
	GroupsClaim string
}

// NeedsUserInfo reports whether an ID token lacks something that the UserInfo endpoint may have.
func (r ClaimReader) NeedsUserInfo(token ClaimSet) bool {
	_, judged := token.verdict()
	return r.LacksGroups(token) || r.LacksProfile(token) || !judged || token.text("name") == ""
}

// LacksGroups reports whether groups are wanted, and an ID token does not list them.
func (r ClaimReader) LacksGroups(token ClaimSet) bool {
	return r.GroupsClaim != "" && token.find(r.GroupsClaim) == nil
}

// LacksProfile reports whether an ID token has no user name or no address.
func (r ClaimReader) LacksProfile(token ClaimSet) bool {
	return token.text("preferred_username") == "" || token.text("email") == ""
}

// Read prefers the ID token, which is signed, to the UserInfo response.
func (r ClaimReader) Read(token, info ClaimSet) ClaimedPerson {
	var p ClaimedPerson
	r.readAddress(&p, token, info)
	r.readGroups(&p, token, info)
	text := func(claim string) string { return cmp.Or(token.text(claim), info.text(claim)) }
	p.Name = cmp.Or(text("preferred_username"), account(text("email")), account(text("upn")), account(text("unique_name")),
		text("name"), text("nickname"))
	p.DisplayName = cmp.Or(text("name"), fullName(text("given_name"), text("family_name")))
	if p.Name == "" {
		p.complain("preferred_username", "it is missing, as are email, upn, unique_name, name and nickname")
	}
	return p
}

func (p *ClaimedPerson) complain(claim, why string) {
	p.Problems = append(p.Problems, ClaimProblem{claim, why})
}

// account returns ann for ann@example.org and for CORP\ann.
func account(name string) string {
	name, _, _ = strings.Cut(name, "@")
	return name[strings.LastIndex(name, `\`)+1:]
}

func (r ClaimReader) readAddress(p *ClaimedPerson, token, info ClaimSet) {
	address := cmp.Or(token.text("email"), info.text("email"))
	if address == "" {
		p.complain("email", "it is missing or no text")
		return
	}
	var verified, judged bool
	for _, s := range []ClaimSet{token, info} {
		if !judged && s.text("email") == address { // a verdict is about the address beside it
			verified, judged = s.verdict()
		}
	}
	if judged && !verified {
		p.complain("email_verified", "it or xms_edov is not true, so the address is ignored")
		return
	}
	p.Email = address
	if !verified {
		p.complain("email_verified", "it is missing, as is xms_edov, so the address counts only for mail")
		return
	}
	p.Domain = DomainOf(address)
	// A private account at Google can have an address of any domain, and keeps it when its owner leaves.
	organization := token.text("hd")
	if organization != "" {
		p.Domain = DomainOf("@" + organization)
	} else if r.Issuer == Google && p.Domain != "gmail.com" {
		p.Domain = ""
		p.complain("hd", "it is missing, so this is a private account, and its address counts only for mail")
	}
}

// DomainOf returns the domain of an address as [Lower] writes it, or "".
func DomainOf(address string) string {
	at := strings.LastIndex(address, "@")
	if at < 0 {
		return ""
	}
	return Lower(address[at+1:])
}

// Lower changes only the capitals of ASCII, so that no other letter, such as the Kelvin sign, passes for one of them.
func Lower(address string) string {
	return strings.Map(func(r rune) rune {
		if 'A' <= r && r <= 'Z' {
			return r - 'A' + 'a'
		}
		return r
	}, address)
}

func (r ClaimReader) readGroups(p *ClaimedPerson, token, info ClaimSet) {
	if r.GroupsClaim == "" {
		return
	}
	value := token.find(r.GroupsClaim)
	if value == nil {
		value = info.find(r.GroupsClaim)
	}
	switch {
	case value != nil:
		groups, whole := namesIn(value)
		p.Groups = groups
		if !whole {
			p.complain(r.GroupsClaim, "want a text, a list of texts, or an object; other values are ignored")
		}
	case token.refersTo(r.GroupsClaim) || info.refersTo(r.GroupsClaim):
		p.complain(r.GroupsClaim, "the provider only refers to it (_claim_names or hasgroups), as Entra ID does above "+
			"200 groups, so the person has no groups here; let it send only those that are assigned to the wiki")
	default:
		p.complain(r.GroupsClaim, "it is missing, so the person has no groups here; "+
			"some providers, such as Dex and Authelia, send it only with --oidc-scope groups")
	}
}

// namesIn returns a text, the texts of a list, or the keys of an object. whole is false if it has left something out.
func namesIn(value json.RawMessage) (names []string, whole bool) {
	var object ClaimSet
	if err := json.Unmarshal(value, &object); err == nil {
		maps.DeleteFunc(object, func(_ string, v json.RawMessage) bool { return string(v) == "false" })
		return slices.Sorted(maps.Keys(object)), true
	}
	var list []json.RawMessage
	if err := json.Unmarshal(value, &list); err != nil {
		list = []json.RawMessage{value}
	}
	whole = true
	for _, item := range list {
		var name string
		if err := json.Unmarshal(item, &name); err != nil {
			whole = false
		} else if name != "" {
			names = append(names, name)
		}
	}
	return names, whole
}

// text returns "" for a claim that is missing or no string.
func (s ClaimSet) text(name string) (text string) {
	_ = json.Unmarshal(s[name], &text)
	return text
}

// find follows a path with dots, whose parts may have dots too. It returns nil for null.
func (s ClaimSet) find(path string) json.RawMessage {
	value := s[path]
	if value != nil && string(value) != "null" {
		return value
	}
	for i, r := range path {
		var inner ClaimSet
		if r != '.' || json.Unmarshal(s[path[:i]], &inner) != nil {
			continue
		}
		value = inner.find(path[i+1:])
		if value != nil {
			return value
		}
	}
	return nil
}

// verdict says whether the address is verified. judged is false if the provider does not say.
func (s ClaimSet) verdict() (verified, judged bool) {
	for _, claim := range []string{"email_verified", "xms_edov"} {
		switch strings.ToLower(strings.Trim(string(s.find(claim)), `"`)) {
		case "":
		case "true", "1":
			judged = true
		default:
			return false, true
		}
	}
	return judged, judged
}

// refersTo reports whether a claim is left to another source; see OpenID Connect Core, 5.6.2.
func (s ClaimSet) refersTo(claim string) bool {
	return s.find("_claim_names."+claim) != nil || claim == "groups" && s.find("hasgroups") != nil
}

// fullName joins the parts of a name. Chinese, Japanese and Korean put the family name first, without a space.
func fullName(given, family string) string {
	inOtherScript := func(r rune) bool { // Common has the mark for long vowels
		return !unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Common)
	}
	if strings.ContainsFunc(given+family, inOtherScript) {
		return strings.TrimSpace(given + " " + family)
	}
	return strings.TrimSpace(family + given)
}
