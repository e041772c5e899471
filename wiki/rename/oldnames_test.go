package rename

import (
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/scoped"
)

// oneBorder has all old names under one rule, and all present ones under another.
type oneBorder struct{ authz.Rulebook }

func (oneBorder) Compare(_, _ string) authz.ReaderChange {
	return authz.ReaderChange{From: "/", To: "HR"}
}

func TestShorten(t *testing.T) {
	var rules struct{ authz.Rules }
	s := &survey{after: oneBorder{}}
	s.Wiki.Readers = scoped.NewReaders(rules, func(name string) (bool, error) { return name == "Used", nil })
	for old, want := range map[string]string{
		"Old/1 Old/2":                        "Old/1:true Old/2:true",
		"Old/1 Old/2 Old/3 Old/4 Old/5":      "Old:true",
		"Used/1 Used/2 Used/3 Used/4 Used/5": "Used/1:true Used/2:true Used/3:true Used/4:true Used/5:true",
		"-/files/Old/a.png Old":              "Old:true",
		"-/files/Used/a.png Used":            "Used:false -/files/Used/a.png:true",
	} {
		var names []authz.Belonging
		for name := range strings.FieldsSeq(old) {
			names = append(names, authz.Belonging{Name: name, Of: "HR/" + bare(name).Title()})
		}
		short, err := s.shorten(names)
		var got []string
		for _, name := range short {
			got = append(got, fmt.Sprintf("%s:%t", name.Name, name.Fixable))
		}
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("%s: got %s, %v", old, got, err)
		}
	}
}
