package source

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
)

const (
	// baselineFile lists what release df45e76c exports. It never grows.
	baselineFile = "testdata/exports-df45e76c.txt"
	// additionsFile lists what has been exported since, with the reasons.
	additionsFile = "testdata/exports-added.txt"
)

// TestExports: the public Go surface, which every later release must keep, grows only on purpose.
func TestExports(t *testing.T) {
	baseline, err := os.ReadFile(baselineFile)
	if err != nil {
		t.Fatal(err)
	}
	additions, err := os.ReadFile(additionsFile)
	if err != nil {
		t.Fatal(err)
	}
	for _, problem := range checkExports(exportsOf(sources(t)), string(baseline), string(additions)) {
		t.Error(problem)
	}
}

// exports maps the names that other modules can use, such as wiki.Config.Name, to their kinds.
type exports map[string]string

// interfaceMember is the kind of a method of an interface, and of an interface that it embeds.
const interfaceMember = "interface-member"

// checkExports compares the exports with the two lists, and says what to do about each difference.
func checkExports(current exports, baselineText, additionsText string) (problems []string) {
	report := func(format string, args ...any) { problems = append(problems, fmt.Sprintf(format, args...)) }
	baseline, additions := parseList(baselineText), parseList(additionsText)
	for _, name := range slices.Sorted(maps.Keys(current)) {
		_, released := baseline[name]
		_, listed := additions[name]
		switch {
		case released:
		case current[name] == interfaceMember && baseline[ownerOf(name)] == "interface":
			report("%s adds to a released interface, which breaks its other implementations. "+
				"No entry allows that: declare a new interface in an internal directory", name)
		case !listed:
			report("%s is a new export, which every later release would have to keep. Unexport it, or move it "+
				"to an internal directory such as wiki/internal. If neither works, add it to %s with the reason",
				name, additionsFile)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(additions)) {
		_, released := baseline[name]
		switch {
		case released || current[name] == "":
			report("%s is not a new export: remove its line from %s", name, additionsFile)
		case additions[name] == "":
			report("%s has no reason: say in %s why it cannot be internal", name, additionsFile)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(baseline)) {
		if current[name] == "" {
			report("%s was released and is gone: restore it", name)
		}
	}
	return problems
}

// parseList maps the first word of each line to the rest. A line that begins with # is a comment.
func parseList(text string) map[string]string {
	list := make(map[string]string)
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		if len(words) > 0 && !strings.HasPrefix(line, "#") {
			list[words[0]] = strings.Join(words[1:], " ")
		}
	}
	return list
}

// ownerOf returns pkg.Type for pkg.Type.Member.
func ownerOf(name string) string { return name[:strings.LastIndex(name, ".")] }

// isGuarded reports whether other modules can import the file, and it is not part of the client, which is meant to grow.
func isGuarded(s source) bool {
	isInternal := slices.Contains(strings.Split(s.pkg(), "/"), "internal")
	return !isInternal && !s.isTest() && s.file.Name.Name != "main" && !within(s.pkg(), "client")
}

// exportsOf collects the exports of all platforms. It reads syntax only, so it does not follow aliases.
func exportsOf(all []source) exports {
	e := make(exports)
	for _, s := range all {
		if !isGuarded(s) {
			continue
		}
		for _, d := range s.file.Decls {
			switch d := d.(type) {
			case *ast.FuncDecl:
				e.addFunc(s.pkg(), d)
			case *ast.GenDecl:
				e.addSpecs(s.pkg(), d)
			}
		}
	}
	// The members of an unexported type are public if an exported struct or interface embeds it.
	maps.DeleteFunc(e, hiddenUnless(e.embeddedTypes()))
	return e
}

// embeddedTypes returns the types that exported types embed, at any depth.
func (e exports) embeddedTypes() map[string]bool {
	embedded := make(map[string]bool)
	for before := -1; before < len(embedded); {
		before = len(embedded)
		for name, kind := range e {
			parts := strings.Split(name, ".")
			embeds := kind == "embedded" || kind == interfaceMember
			if embeds && (token.IsExported(parts[1]) || embedded[ownerOf(name)]) {
				embedded[parts[0]+"."+parts[2]] = true
			}
		}
	}
	return embedded
}

// hiddenUnless returns a test for the names that other modules cannot use.
func hiddenUnless(embedded map[string]bool) func(name, kind string) bool {
	return func(name, kind string) bool {
		parts := strings.Split(name, ".")
		if !token.IsExported(parts[1]) && (len(parts) == 2 || !embedded[parts[0]+"."+parts[1]]) {
			return true
		}
		// Even an unexported method changes who implements an interface.
		return kind != interfaceMember && !token.IsExported(parts[len(parts)-1])
	}
}

func (e exports) addFunc(pkg string, d *ast.FuncDecl) {
	if d.Recv == nil {
		e[pkg+"."+d.Name.Name] = "func"
		return
	}
	e[pkg+"."+typeName(d.Recv.List[0].Type)+"."+d.Name.Name] = "method"
}

func (e exports) addSpecs(pkg string, d *ast.GenDecl) {
	for _, spec := range d.Specs {
		switch spec := spec.(type) {
		case *ast.ValueSpec:
			for _, name := range spec.Names {
				e[pkg+"."+name.Name] = d.Tok.String()
			}
		case *ast.TypeSpec:
			name := pkg + "." + spec.Name.Name
			e[name] = "type"
			if _, ok := spec.Type.(*ast.InterfaceType); ok {
				e[name] = "interface"
			}
			e.addMembers(name, spec.Type)
		}
	}
}

// addMembers adds the fields or methods of a type, and those of the unnamed structs within it.
func (e exports) addMembers(owner string, typ ast.Expr) {
	ast.Inspect(typ, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.StructType:
			e.addFields(owner, n.Fields, "field", "embedded")
			return false
		case *ast.InterfaceType:
			e.addFields(owner, n.Methods, interfaceMember, interfaceMember)
			return false
		}
		return true
	})
}

func (e exports) addFields(owner string, fields *ast.FieldList, kind, embeddedKind string) {
	for _, field := range fields.List {
		if len(field.Names) == 0 {
			e[owner+"."+typeName(field.Type)] = embeddedKind
		}
		for _, name := range field.Names {
			e[owner+"."+name.Name] = kind
			if name.IsExported() {
				e.addMembers(owner+"."+name.Name, field.Type)
			}
		}
	}
}

// typeName returns T for T, *T, pkg.T and T[P].
func typeName(typ ast.Expr) string {
	name, _, _ := strings.Cut(types.ExprString(typ), "[")
	return name[strings.LastIndexAny(name, "*.")+1:]
}

func TestExportsChecker(t *testing.T) {
	const (
		released = "package p; type S struct{ A int; base }; type base struct{}; type I interface{ M() }; "
		baseline = "p.I interface\np.I.M interface-member\np.S type\np.S.A field\n"
		isNew    = " is a new export"
		widens   = " adds to a released interface"
	)
	withMember := func(m string) string { return strings.Replace(released, "M()", "M(); "+m, 1) }
	withField := func(f string) string { return strings.Replace(released, "A int", f, 1) }
	for _, c := range []struct{ name, code, additions, want string }{
		{"unchanged", released, "# a comment\n\n", ""},
		{"unexported", released + "func f(); func (S) m(); type t struct{ A int }; func (t) M()", "", ""},
		{"function", released + "func F()", "", "p.F" + isNew},
		{"constant", released + "const c, C = 1, 2", "", "p.C" + isNew},
		{"variable", released + "var V = 1", "", "p.V" + isNew},
		{"alias", released + "type T = S", "", "p.T" + isNew},
		{"method", released + "func (*S) M()", "", "p.S.M" + isNew},
		{"generic method", released + "type G[T any] []T; func (G[T]) M()", "p.G why", "p.G.M" + isNew},
		{"promoted method", released + "func (base) M()", "", "p.base.M" + isNew},
		{"field", withField("A, B int"), "", "p.S.B" + isNew},
		{"nested field", withField("A []struct{ B int }"), "", "p.S.A.B" + isNew},
		{"embedded field", withField("A int; *sync.Mutex"), "", "p.S.Mutex" + isNew},
		{"listed", released + "func F()", "p.F cmd calls it", ""},
		{"no reason", released + "func F()", "p.F \n", "p.F has no reason"},
		{"stale entry", released, "p.F why", "p.F is not a new export"},
		{"released entry", released, "p.S why", "p.S is not a new export"},
		{"removed", withField("a int"), "", "p.S.A was released and is gone"},
		{"interface method", withMember("N()"), "", "p.I.N" + widens},
		{"listed interface method", withMember("N()"), "p.I.N why", "p.I.N" + widens},
		{"unexported interface method", withMember("n()"), "", "p.I.n" + widens},
		{"embedded interface", withMember("io.Closer"), "", "p.I.Closer" + widens},
		{"new interface", released + "type J interface{ M() }", "p.J why\np.J.M why", ""},
	} {
		got := checkExports(exportsOf(parsed(t, "p/p.go", c.code)), baseline, c.additions)
		if len(got) > 1 || (len(got) == 0) != (c.want == "") || !strings.HasPrefix(strings.Join(got, ""), c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestExportsScope(t *testing.T) {
	for _, c := range []struct {
		path, pkg string
		want      int
	}{
		{"wiki/a.go", "wiki", 1},
		{"wiki/client/a.go", "client", 1},
		{"internals/a.go", "internals", 1},
		{"wiki/a_test.go", "wiki", 0},
		{"wiki/internal/x/a.go", "x", 0},
		{"internal/x/a.go", "x", 0},
		{"client/a.go", "client", 0},
		{"cmd/x/a.go", "main", 0},
	} {
		got := exportsOf(parsed(t, c.path, "package "+c.pkg+"; func F()"))
		if len(got) != c.want {
			t.Errorf("%s exports %v, want %d names", c.path, got, c.want)
		}
	}
}

func parsed(t *testing.T, path, code string) []source {
	t.Helper()
	set := token.NewFileSet()
	file, err := parser.ParseFile(set, path, code, 0)
	if err != nil {
		t.Fatal(err)
	}
	return []source{{path, file, set}}
}
