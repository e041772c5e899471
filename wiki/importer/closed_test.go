package importer

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/importer/inventory/inventorytest"
	"github.com/erwik/erwik/wiki/manifest"
	"github.com/erwik/erwik/wiki/page"
)

func TestClosedPagesNeedRules(t *testing.T) {
	const everyone, users, some, admins = api.ReadByEveryone, api.ReadByUsers, api.ReadBySome, api.ReadByAdmins
	for name, c := range map[string]struct {
		had    api.ReadRule // the rule of HR/Pay in the exported wiki
		source string
		into   page.Name
		here   manifest.Rules
		want   string // a part of the refusal, or "" for none
	}{
		"public":               {api.ReadRule{Folder: "/", Readers: everyone}, "copy", "", nil, ""},
		"no rule":              {api.ReadRule{Folder: "/", Readers: users}, "copy", "", manifest.NewRules(nil), "set / --read users --write users"},
		"for all users":        {api.ReadRule{Folder: "HR", Readers: users}, "copy", "", manifest.Rules{"/": users}, ""},
		"opened below":         {api.ReadRule{Folder: "/", Readers: users}, "copy", "", manifest.Rules{"/": users, "HR": everyone}, "set HR --read users --write users"},
		"only a rule above":    {api.ReadRule{Folder: "HR", Readers: some}, "copy", "", manifest.Rules{"/": some}, "set HR --read admins --write admins"},
		"its own rule":         {api.ReadRule{Folder: "HR", Readers: admins}, "copy", "Old", manifest.Rules{"/": everyone, "Old/HR": some}, ""},
		"a rule elsewhere":     {api.ReadRule{Folder: "HR", Readers: some}, "copy", "Old", manifest.Rules{"/": users, "HR": some}, "set Old/HR --read admins --write admins"},
		"a wiki for some":      {api.ReadRule{Folder: "/", Readers: some}, "copy", "", manifest.Rules{"/": users}, "set / --read admins --write admins"},
		"among other files":    {api.ReadRule{Folder: "HR", Readers: some}, ".", "", manifest.Rules{"/": users, "HR": some}, "set copy/HR --read admins --write admins"},
		"a part of an export":  {api.ReadRule{Folder: "HR", Readers: some}, "copy/HR", "Staff", manifest.Rules{"/": users}, "set Staff --read admins --write admins"},
		"a part with a rule":   {api.ReadRule{Folder: "HR", Readers: some}, "copy/HR", "Staff", manifest.Rules{"Staff": some}, ""},
		"a node of 0.8.0":      {api.ReadRule{Folder: "HR", Readers: users}, "copy", "", nil, "does not tell its rules"},
		"an export of 0.8.0":   {api.ReadRule{}, "copy", "", manifest.Rules{"/": users, "HR": some}, "only admins may read"},
		"and only admins read": {api.ReadRule{}, "copy", "Old", manifest.Rules{"/": users, "Old": admins}, ""},
		"a readership to come": {api.ReadRule{Folder: "HR", Readers: "novel"}, "copy", "", manifest.Rules{"HR": some}, "set HR --read admins --write admins"},
	} {
		encoded, err := manifest.Manifest{Closed: true, Entries: []manifest.Entry{{Path: "HR/Pay.md", Name: "HR/Pay", Kind: manifest.Page, Rule: c.had}}}.Encode()
		if err != nil {
			t.Fatal(err)
		}
		dir := inventorytest.Write(t, map[string]string{"copy/" + manifest.File: string(encoded), "copy/HR/Pay.md": "4000"})
		im, err := Open(t.Context(), filepath.Join(dir, c.source), Folder, Options{Into: c.into})
		if err != nil {
			t.Fatal(err)
		}
		pay, refusal, got := im.inventory.Pages[0].Name, im.newClosedError(), ""
		if !refusal.admits(pay, im.closures.of(pay), c.here) {
			got = refusal.Error()
		}
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: got the refusal %q, want %q", name, got, c.want)
		}
		im.Close()
	}
}
