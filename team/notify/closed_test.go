package notify

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/authz"
)

// readersByFolder is a rulebook. Everybody reads a folder whose list is nil, and only admins one whose list is empty.
type readersByFolder struct {
	authz.Rulebook
	readers map[string][]string
}

func (b readersByFolder) ruleOf(name string) string {
	for folder := range authz.Folders(name) {
		if _, found := b.readers[folder]; found {
			return folder
		}
	}
	return ""
}

func (b readersByFolder) Readers(name string) []string { return b.readers[b.ruleOf(name)] }

func (b readersByFolder) Compare(from, to string) authz.ReaderChange {
	change := authz.ReaderChange{From: cmp.Or(b.ruleOf(from), "/"), To: cmp.Or(b.ruleOf(to), "/")}
	before, after := b.Readers(from), b.Readers(to)
	if after == nil {
		after = []string{"visitors"}
	}
	for _, reader := range after {
		if before != nil && !slices.Contains(before, reader) {
			change.Gain = append(change.Gain, reader)
		}
	}
	return change
}

func TestWhatAWebhookHears(t *testing.T) {
	pages := []string{"Lunch", "HR/Case", "HR/Board/Pay", "HR/Board/Own/Note", "Site/News", "Site/Drafts/Next", "People/ann/Diary"}
	staff, admins := []string{"ann", "hana"}, []string{}
	added := func(folder string) webhook { return webhook{Folder: folder, SkipClosed: true, ByFolder: true} }
	for name, c := range map[string]struct {
		top  []string
		hook webhook
		want string
	}{
		"whole wiki":            {staff, added(""), "Lunch Site/News Site/Drafts/Next"},
		"closed folder":         {staff, added("HR"), "HR/Case"},
		"public folder":         {staff, added("Site"), "Site/News"},
		"folder of admins":      {staff, added("HR/Board"), "HR/Board/Pay"},
		"all":                   {staff, webhook{Folder: "HR", WithClosed: true}, "HR/Case HR/Board/Pay HR/Board/Own/Note"},
		"stored":                {staff, webhook{}, "Lunch Site/News Site/Drafts/Next"},
		"stored, for HR":        {staff, webhook{Folder: "HR"}, "HR/Case"},
		"stored with its flag":  {staff, webhook{Folder: "HR", SkipClosed: true}, ""},
		"stored, public folder": {staff, webhook{Folder: "Site", SkipClosed: true}, "Site/News"},
		"top of admins":         {admins, added(""), "Site/News"},
		"below that top":        {admins, added("People"), ""},
		"HR below that top":     {admins, added("HR"), "HR/Case"},
	} {
		rules := readersByFolder{readers: map[string][]string{
			"": c.top, "HR": {"hana"}, "HR/Board": admins, "HR/Board/Own": {"ann"}, "Site": nil, "Site/Drafts": staff, "People/ann": {"ann"},
		}}
		heard := slices.DeleteFunc(slices.Clone(pages), func(page string) bool {
			return !authz.Contains(c.hook.Folder, page) || !c.hook.hears(rules, page)
		})
		if got := strings.Join(heard, " "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
