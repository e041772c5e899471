package mention

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

func namesIn(text string) (names []string) {
	known := func(name string) bool {
		return slices.Contains(strings.Fields("eve eve.b 李 李明 a@b.example सीता"), Fold(name))
	}
	for m := range Scan(text, known) {
		names = append(names, m.Name)
	}
	return names
}

func TestScan(t *testing.T) {
	for text, want := range map[string]string{
		"@eve 请看一下":                              "eve",
		"请@eve看一下":                               "eve",
		"@EVE.请看":                                "EVE",
		"@eve和@李明看，@李看":                          "eve 李明 李",
		"@eve님, ユーザー@eveさん":                      "eve eve",
		"(@eve.b), @eve's, @eve...or @सीता":      "eve.b eve eve सीता",
		"@eve/@a@b.example.":                     "eve a@b.example",
		"@evelyn请看 @eve-x":                       "evelyn eve-x",
		"写信给 ann@eve.example, @ eve, @.":         "",
		"https://x.example/@eve `@eve` [[@eve]]": "",
		"https://x.example/a请@eve看":              "eve",
	} {
		if got := strings.Join(namesIn(text), " "); got != want {
			t.Errorf("%q mentions %q, want %q", text, got, want)
		}
	}
}

func FuzzScan(f *testing.F) {
	f.Add("请@eve看 `@a` https://x/@b @a@b.example\xff@")
	f.Fuzz(func(t *testing.T, text string) {
		end := 0
		for m := range Scan(text, func(name string) bool { return len(name)%2 == 0 }) {
			if m.Start < end || m.Name == "" || text[m.Start:m.End] != "@"+m.Name {
				t.Fatalf("%+v in %q", m, text)
			}
			end = m.End
		}
	})
}

// directory has users whose IDs are their names. All but otto can read.
type directory []api.User

func (d directory) Users() ([]api.User, error) { return d, nil }

func (d directory) UserByID(id string) (api.User, error) {
	return d[slices.IndexFunc(d, func(u api.User) bool { return u.ID == id })], nil
}

func (directory) PrincipalOf(id string) authz.Principal {
	return authz.Principal{Identity: authz.Identity{User: id}, Grants: authz.Grants(0).If(id != "otto", authz.ReadSome)}
}

func (directory) KnownOn(authz.Principal, string) ([]string, error) { return []string{"bob"}, nil }

func load(t *testing.T, more ...api.User) *Roster {
	r, err := Load(append(directory{
		{ID: "ann", Name: "ann", Groups: []string{"crew", "solo"}},
		{ID: "bob", Name: "bob", DisplayName: "Robert Müller", Groups: []string{"crew"}},
		{ID: "cy", Name: "cy"},
		{ID: "otto", Name: "otto", Groups: []string{"crew", "outside"}},
	}, more...), "@", "Page")
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestResolve(t *testing.T) {
	ann, admin := directory{}.PrincipalOf("ann"), authz.Credentials{Operator: true}.Principal()
	for _, c := range []struct {
		by          authz.Principal
		names, want string
	}{
		{ann, "Bob bob otto typo ann", "[bob otto] map[bob:bob] {[Robert Müller (bob) cy] [otto] 0 0 [ann typo] false}"},
		{ann, "crew solo", "[bob] map[crew:] {[Robert Müller (bob) cy] [] 1 0 [solo] false}"},
		{admin, "outside", "[] map[] {[cy] [otto] 0 0 [outside] false}"},
		{authz.Principal{}, "crew otto typo", "[otto ann bob] map[crew:] {[crew] [] 0 0 [otto typo] false}"},
	} {
		reach := load(t).Resolve(c.by, strings.Fields(c.names), []string{"cy"})
		if got := fmt.Sprint(reach.Users, reach.Worked, reach.Report); got != c.want {
			t.Errorf("%q: got %s, want %s", c.names, got, c.want)
		}
	}
}

func TestLargeGroup(t *testing.T) {
	var many []api.User
	for i := range maxReached + 2 {
		many = append(many, api.User{ID: fmt.Sprint(i), Name: fmt.Sprint("u", i), Groups: []string{"all"}})
	}
	reach := load(t, many...).Resolve(directory{}.PrincipalOf("ann"), []string{"all", "cy"}, nil)
	if len(reach.Users) != maxReached || reach.Users[0] != "cy" || reach.Report.Omitted != 3 {
		t.Errorf("%d are reached, and %d omitted", len(reach.Users), reach.Report.Omitted)
	}
}

func TestSuggest(t *testing.T) {
	for words, want := range map[string]string{"": "bob crew cy ann", "ann": "ann", "MÜL": "bob", "r": "bob crew", "o": "bob", "otto": ""} {
		found := load(t).Suggest(directory{}.PrincipalOf("ann"), words)
		if got := strings.Join(api.Map(found, func(m api.Mentionable) string { return m.Name }), " "); got != want {
			t.Errorf("%q finds %q, want %q", words, got, want)
		}
	}
}
