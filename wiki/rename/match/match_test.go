package match

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// files parses "PATH=TEXT,PATH". All files without a text are equal.
func files(list string) (all []File) {
	for item := range strings.SplitSeq(list, ",") {
		path, text, _ := strings.Cut(item, "=")
		all = append(all, File{path, text, func() ([]byte, error) { return []byte(text), nil }})
	}
	return all
}

func TestPair(t *testing.T) {
	type origins = map[string]string
	for _, c := range []struct {
		name, gone, created string
		want                origins
	}{
		{"folder", "A/North,A/South", "B/South,B/North", origins{"B/North": "A/North", "B/South": "A/South"}},
		{"to the top", "A/北,A/南", "南,北", origins{"北": "A/北", "南": "A/南"}},
		{"nested namesakes", "A/x,A/s/x", "B/C/x,B/C/s/x", origins{"B/C/x": "A/x", "B/C/s/x": "A/s/x"}},
		{"within folders", "A/x,B/x", "B/y,A/y", origins{"A/y": "A/x", "B/y": "B/x"}},
		{"last word", "Old one,Old two", "New two,New one", origins{"New one": "Old one", "New two": "Old two"}},
		{"what is left", "A/x,A/y", "B/z,B/x", origins{"B/x": "A/x", "B/z": "A/y"}},
		{"equal before similar", "A/x=a b c,A/y=c b a", "B/x=c b a", origins{"B/x": "A/y"}},
		{"edited", "A/s/x=a b,A/t/x=a b", "B/t/x=a b c,B/s/x=a b d", origins{"B/s/x": "A/s/x", "B/t/x": "A/t/x"}},
		{"folders explain all", "A/6,Z/7", "A/7,Z/8", origins{"A/7": "A/6", "Z/8": "Z/7"}},
		{"folders explain all edits", "A/6=a b,Z/7=a b", "A/7=a b c,Z/8=a b c", origins{"A/7": "A/6", "Z/8": "Z/7"}},
		{"names explain all", "todo/a,done/b", "done/a,old/b", origins{"done/a": "todo/a", "old/b": "done/b"}},
		{"each set by itself", "A/6,Z/7,B/x", "A/7,Z/8,C/x", origins{"A/7": "A/6", "Z/8": "Z/7", "C/x": "B/x"}},
		{"both explain all", "A/x,B/y", "A/y,B/x", nil},
		{"neither explains all", "A/x,B/y", "B/x", nil},
		{"first word against last", "Acme 1,Zeta 2", "Acme 2,Zeta 3", nil},
		{"longer folders", "Acme/x,Zeta/x", "Acme 1/x,Zeta 1/x", origins{"Acme 1/x": "Acme/x", "Zeta 1/x": "Zeta/x"}},
		{"no spaces", "张三报价,李四报价", "张三报价单,李四报价单", origins{"张三报价单": "张三报价", "李四报价单": "李四报价"}},
		{"capitals", "acme,zeta", "ACME,Zeta", origins{"ACME": "acme", "Zeta": "zeta"}},
		{"unrelated", "A/x=a b c", "B/x=d e f", nil},
		{"two origins", "x,y", "z", nil},
		{"two targets", "x", "y,z", nil},
		{"letters by chance", "Sites/x,Depots/x", "Plants/x,Stores/x", nil},
		{"no second choice after a tie", "x=a b,y=a b,w=a b c", "z=a b", nil},
	} {
		got, err := new(Matcher).Pair(files(c.gone), files(c.created))
		if err != nil || !maps.Equal(got, c.want) {
			t.Errorf("%s: got %v, %v; want %v", c.name, got, err, c.want)
		}
	}
}

func TestPairOfManyNamesakes(t *testing.T) {
	var gone, created []File
	for i := range 5000 {
		gone = append(gone, File{Path: fmt.Sprintf("A/%d/index", i)})
		created = append(created, File{Path: fmt.Sprintf("B/%d/index", i)})
	}
	got, err := new(Matcher).Pair(gone, created)
	for i, f := range created {
		if got[f.Path] != gone[i].Path {
			t.Fatalf("origin of %s: got %q, %v; want %s", f.Path, got[f.Path], err, gone[i].Path)
		}
	}
}

func TestSpentBudgetLeavesEqualTexts(t *testing.T) {
	m := Matcher{compared: maxCompared + 1}
	got, err := m.Pair(files("a=x y,b=z"), files("c=x y w,d=z"))
	if want := map[string]string{"d": "b"}; err != nil || !maps.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}

func TestOriginsNamesATie(t *testing.T) {
	got, err := Origins(files("A/x,A/y,Depots/x"), File{Path: "Plants/x"})
	if want := []string{"Depots/x", "A/x"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}
