package sso

import (
	"cmp"
	"encoding/json"
	"strings"
	"testing"
)

type shape struct {
	name, issuer, groupsClaim string
	token, info               string
	// want is the name, address, domain, groups, and the claims with problems.
	want string
}

const guid = "0b5c3a52-7d0e-4f4b-9c58-3f1f6c0e7a11"

// providers follows their documentation. It leaves out the claims that only the verification of a token reads.
var providers = []shape{
	{
		name: "Entra ID with optional claims",
		token: `{"name": "Eva Li", "preferred_username": "eva@example.org", "oid": "1", "tid": "2", "ver": "2.0",
			"email": "eva@example.org", "xms_edov": true, "groups": ["` + guid + `"]}`,
		want: "eva@example.org | eva@example.org | example.org | " + guid + " | ",
	}, {
		name:  "Entra ID as registered at first",
		token: `{"name": "Eva Li", "preferred_username": "eva@example.org", "email": "eva@example.org"}`,
		info:  `{"name": "Eva Li", "given_name": "Eva", "family_name": "Li", "email": "eva@example.org"}`,
		want:  "eva@example.org | eva@example.org |  |  | email_verified,groups",
	}, {
		name:  "Entra ID with an address of another tenant's domain",
		token: `{"preferred_username": "mal@other.example", "email": "eva@example.org", "xms_edov": false, "groups": []}`,
		want:  "mal@other.example |  |  |  | email_verified",
	}, {
		name: "Entra ID above 200 groups",
		token: `{"preferred_username": "eva", "email": "eva@example.org", "xms_edov": "1",
			"_claim_names": {"groups": "src1"}, "_claim_sources": {"src1": {"endpoint": "https://graph.example/x"}}}`,
		info: `{"email": "eva@example.org"}`,
		want: "eva | eva@example.org | example.org |  | groups (_claim_names)",
	}, {
		name: "Entra ID with app roles", groupsClaim: "roles",
		token: `{"preferred_username": "eva", "email": "eva@example.org", "xms_edov": true, "roles": ["Wiki.Board"]}`,
		want:  "eva | eva@example.org | example.org | Wiki.Board | ",
	}, {
		name: "Google Workspace", issuer: Google, groupsClaim: "none",
		token: `{"email": "ann@example.org", "email_verified": true, "hd": "example.org", "name": "Ann Wu"}`,
		want:  "ann | ann@example.org | example.org |  | ",
	}, {
		name: "Google with a private account under a company's address", issuer: Google, groupsClaim: "none",
		token: `{"email": "ann@example.org", "email_verified": "true", "name": "Ann Wu"}`,
		want:  "ann | ann@example.org |  |  | hd",
	}, {
		name: "Google with Gmail", issuer: Google,
		token: `{"email": "ann@gmail.com", "email_verified": true}`,
		want:  "ann | ann@gmail.com | gmail.com |  | groups",
	}, {
		name: "Keycloak with full paths",
		token: `{"preferred_username": "kim", "email": "kim@Example.org", "email_verified": true,
			"groups": ["/staff/board", "/Wiki Admins"]}`,
		want: "kim | kim@Example.org | example.org | /staff/board,/Wiki Admins | ",
	}, {
		name: "Keycloak with client roles", groupsClaim: "resource_access.wiki.example.roles",
		token: `{"preferred_username": "kim", "email": "kim@example.org", "email_verified": false,
			"resource_access": {"account": {"roles": ["view-profile"]}, "wiki.example": {"roles": ["hr"]}}}`,
		want: "kim |  |  | hr | email_verified",
	}, {
		name: "authentik before 2025.10",
		token: `{"preferred_username": "李明", "nickname": "李明", "email": "li@example.org", "email_verified": true,
			"groups": ["authentik Admins", "人事"]}`,
		want: "李明 | li@example.org | example.org | authentik Admins,人事 | ",
	}, {
		name:  "authentik since 2025.10",
		token: `{"preferred_username": "li", "email": "li@example.org", "email_verified": false, "groups": []}`,
		want:  "li |  |  |  | email_verified",
	}, {
		name:  "Authelia",
		token: `{"amr": ["pwd"], "azp": "wiki"}`,
		info: `{"preferred_username": "joe", "name": "Joe", "email": "joe@example.org", "email_verified": true,
			"alt_emails": ["j@other.example"], "groups": ["dev"]}`,
		want: "joe | joe@example.org | example.org | dev | ",
	}, {
		name:  "AD FS as registered at first",
		token: `{"upn": "bob@corp.example", "unique_name": "CORP\\bob"}`,
		want:  "bob |  |  |  | email,groups",
	}, {
		name: "AD FS with allatclaims and one group", groupsClaim: "group",
		token: `{"unique_name": "CORP\\bob", "email": "robert@example.org", "group": "CORP\\HR Team"}`,
		want:  `robert | robert@example.org |  | CORP\HR Team | email_verified`,
	},
}

var oddities = []shape{
	{name: "nothing", token: `{}`, want: " |  |  |  | email,groups,preferred_username"},
	{name: "only unique_name", token: `{"unique_name": "CORP\\bob", "groups": ""}`, want: "bob |  |  |  | email"},
	{
		name: "groups in the token, the name at UserInfo", token: `{"groups": ["a"]}`,
		info: `{"preferred_username": "ann", "groups": ["b"]}`, want: "ann |  |  | a | email",
	}, {
		name: "an object", groupsClaim: "https://id.example/roles",
		token: `{"name": "A", "https://id.example/roles": {"hr": {"1": "x"}, "dev": true, "board": false}}`,
		want:  "A |  |  | dev,hr | email",
	}, {
		name: "wrong types", token: `{"preferred_username": 7, "name": "A", "email": [], "groups": ["a", 7, {}]}`,
		want: "A |  |  | a | email,groups",
	}, {
		name: "null", token: `{"name": "A", "groups": null}`, info: `{"groups": ["a"]}`, want: "A |  |  | a | email",
	}, {
		name: "a verdict about another address", token: `{"email": "a@example.org", "groups": []}`,
		info: `{"email": "a@other.example", "email_verified": true}`, want: "a | a@example.org |  |  | email_verified",
	}, {
		name: "a verdict as text at UserInfo", token: `{"email": "a@example.org", "groups": []}`,
		info: `{"email": "a@example.org", "email_verified": "true"}`, want: "a | a@example.org | example.org |  | ",
	}, {
		name: "UserInfo contradicts", token: `{"email": "a@example.org", "email_verified": false, "groups": []}`,
		info: `{"email": "a@example.org", "email_verified": true}`, want: "a |  |  |  | email_verified",
	}, {
		name: "hd without a verdict", token: `{"email": "a@example.org", "hd": "example.org", "groups": []}`,
		want: "a | a@example.org |  |  | email_verified",
	}, {
		name: "the Kelvin sign", token: `{"email": "a@\u212a.example", "email_verified": true, "groups": []}`,
		want: "a | a@\u212a.example | \u212a.example |  | ",
	},
}

func TestShapes(t *testing.T) {
	for _, c := range append(providers, oddities...) {
		t.Run(c.name, func(t *testing.T) {
			r := ClaimReader{Issuer: c.issuer, GroupsClaim: strings.TrimPrefix(cmp.Or(c.groupsClaim, "groups"), "none")}
			token := parse(t, c.token)
			var info ClaimSet
			if r.NeedsUserInfo(token) {
				info = parse(t, cmp.Or(c.info, "null"))
			}
			p := r.Read(token, info)
			var problems []string
			for _, problem := range p.Problems {
				if strings.Contains(problem.Why, "_claim_names") {
					problem.Claim += " (_claim_names)"
				}
				problems = append(problems, problem.Claim)
			}
			fields := []string{p.Name, p.Email, p.Domain, strings.Join(p.Groups, ","), strings.Join(problems, ",")}
			if got := strings.Join(fields, " | "); got != c.want {
				t.Errorf("\n got %s\nwant %s", got, c.want)
			}
		})
	}
}

func TestCompleteTokenNeedsNoUserInfo(t *testing.T) {
	if (ClaimReader{GroupsClaim: "groups"}).NeedsUserInfo(parse(t, providers[0].token)) {
		t.Error("UserInfo is asked")
	}
}

func parse(t *testing.T, text string) (s ClaimSet) {
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestFullName(t *testing.T) {
	for _, c := range []struct{ given, family, want string }{
		{"Ann", "Müller", "Ann Müller"},
		{"小明", "王", "王小明"},
		{"さくら", "山田", "山田さくら"},
		{"민준", "김", "김민준"},
		{"Eva", "李", "Eva 李"},
		{"", "Li", "Li"},
		{"", "", ""},
	} {
		if got := fullName(c.given, c.family); got != c.want {
			t.Errorf("%q and %q: got %q, want %q", c.given, c.family, got, c.want)
		}
	}
}
