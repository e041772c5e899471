package source

import (
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const module = "github.com/erwik/erwik/"

// source is one Go file of the repository.
type source struct {
	path string // from the top, with slashes
	file *ast.File
	set  *token.FileSet
}

func (s source) pkg() string  { return path.Dir(s.path) }
func (s source) isTest() bool { return strings.HasSuffix(s.path, "_test.go") }

// sources parses every Go file of the repository. It opens the files itself, so
// the test cache sees them change.
func sources(t *testing.T) (all []source) {
	t.Helper()
	set := token.NewFileSet()
	err := filepath.WalkDir("../..", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && (d.Name() == ".git" || d.Name() == "testdata" || d.Name() == "bin" || d.Name() == "node_modules") {
			return fs.SkipDir
		}
		if !strings.HasSuffix(name, ".go") {
			return nil
		}
		text, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(set, name, text, parser.ParseComments)
		if err != nil {
			return err
		}
		all = append(all, source{filepath.ToSlash(strings.TrimPrefix(name, "../../")), file, set})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func imports(s source) (paths []string) {
	for _, i := range s.file.Imports {
		p, _ := strconv.Unquote(i.Path.Value)
		paths = append(paths, p)
	}
	return paths
}

// top is the first folder of a package of ours; below internal, the first two.
func top(pkg string) string {
	parts := strings.Split(pkg, "/")
	if parts[0] == "internal" {
		return path.Join(parts[:2]...)
	}
	return parts[0]
}

// TestImportRule limits the imports between top-level packages.
func TestImportRule(t *testing.T) {
	// All may import the leaves. Features never import one another: internal/node connects them.
	leaves := []string{"internal/api", "internal/cause", "internal/errno", "internal/jsonline", "internal/lru", "internal/message", "internal/route", "internal/subject", "internal/timing", "internal/upstream", "internal/words"}
	may := map[string][]string{
		"storage": {},
		"events":  {"storage"},
		"cluster": {"events", "storage"},

		"internal/record":     {"storage"},
		"internal/capability": {"internal/record", "storage"},

		"internal/blob":    {"storage"},
		"internal/runtime": {"internal/blob", "internal/record", "storage"},
		"internal/broker":  {"internal/record", "storage"},
		"internal/kv":      {"internal/blob", "internal/record", "storage"},
		"examples":         {},

		"internal/registry": {},
		"wiki":              {"events", "internal/registry", "storage"}, // Config.Services implies the registry's routes
		"services":          {"events", "storage"},

		"internal/access": {"internal/record", "storage"},

		"internal/credit":   {"internal/record", "storage"},
		"internal/identity": {"storage"},
		"internal/policy":   {"internal/record", "storage"},
		"internal/trust":    {},

		"internal/doctor": {"cluster", "storage", "wiki"},
		"internal/node":   {"internal/access", "cluster", "internal/capability", "internal/blob", "internal/broker", "internal/kv", "internal/doctor", "internal/record", "internal/registry", "internal/runtime", "services", "storage", "wiki"},

		"client":             {},
		"internal/apiclient": {},
		"internal/importer":  {"internal/apiclient", "storage", "wiki"},
		"internal/lab":       {"cluster", "internal/apiclient", "internal/node", "storage"},
		"internal/farm":      {"internal/apiclient", "storage"},
		"internal/robin":     {"internal/apiclient", "services"},
		"cmd":                {"cluster", "events", "internal/apiclient", "internal/farm", "internal/identity", "internal/importer", "internal/lab", "internal/node", "internal/robin", "internal/runtime", "services", "storage", "wiki"},
		"integration":        {"client", "internal/record", "storage"}, // otherwise it runs the binary
	}
	for _, feature := range []string{"internal/comment", "internal/notify", "internal/presence", "internal/setting", "internal/watch"} {
		may[feature], may["internal/node"] = []string{"internal/record", "storage"}, append(may["internal/node"], feature)
	}
	may["internal/agent"] = []string{"internal/apiclient"}
	may["internal/node"], may["cmd"] = append(may["internal/node"], "internal/agent"), append(may["cmd"], "internal/agent")
	may["internal/node"] = append(may["internal/node"], "internal/credit", "internal/identity", "internal/policy", "internal/trust")
	may["internal/https"], may["internal/backup"], may["internal/kubernetes"] = []string{"storage"}, nil, nil
	may["internal/node"], may["cmd"] = append(may["internal/node"], "internal/https", "internal/backup"), append(may["cmd"], "internal/kubernetes")
	for _, leaf := range leaves {
		may[leaf] = nil
	}
	may["internal/clock"], may["internal/node"] = []string{"storage"}, append(may["internal/node"], "internal/clock")
	may["internal/secret"] = []string{"storage"}
	for _, guarded := range []string{"internal/importer", "internal/node", "wiki"} {
		may[guarded] = append(may[guarded], "internal/secret")
	}
	may["internal/api"] = []string{"storage"} // hashes and IDs
	seen := make(map[string]bool)
	for _, s := range sources(t) {
		from := top(s.pkg())
		allowed, known := may[from]
		if !known {
			t.Errorf("%s: a new top-level package; add it to this rule and to docs/DESIGN.md", s.path)
		}
		seen[from] = true
		allowed = slices.Concat(allowed, leaves)
		for _, p := range imports(s) {
			if to, ours := strings.CutPrefix(p, module); ours && top(to) != from && !slices.Contains(allowed, top(to)) {
				t.Errorf("%s imports %s: %s may import only %v of ours", s.path, p, from, allowed)
			}
		}
	}
	for pkg := range may {
		if !seen[pkg] {
			t.Errorf("there is no package %s any more; strike it from the rule", pkg)
		}
	}
}

// importers lists the packages that may import a library.
var importers = map[string][]string{
	"github.com/cockroachdb/pebble":      {"storage", "integration"}, // integration: the bench's bare Pebble server
	"github.com/cockroachdb/errors":      {"storage"},
	"github.com/go-git/go-git":           {"storage", "wiki"}, // wiki: repositories to import
	"github.com/go-git/go-billy":         {"storage", "wiki"},
	"github.com/pjbgf/sha1cd":            {"storage"},
	"github.com/oasisprotocol":           {"storage"},
	"github.com/hashicorp":               {"cluster"},
	"github.com/miekg/dns":               {"services"},
	"github.com/sony/gobreaker":          {"services"},
	"github.com/nats-io/nats.go":         {"events", "internal/broker", "integration"},
	"github.com/nats-io/nats-server":     {"events", "internal/broker", "integration"},
	"github.com/klauspost/compress":      {"cluster", "internal/secret", "storage", "wiki"},
	"github.com/mikelolasagasti/xz":      {"internal/secret"},
	"github.com/invopop/jsonschema":      {"internal/route"},
	"github.com/getkin/kin-openapi":      {"internal/node"}, // tests of the OpenAPI document
	"github.com/gorilla/mux":             {"wiki"},
	"github.com/yuin/goldmark-emoji":     {"wiki"},
	"github.com/yuin/goldmark":           {"wiki"},
	"github.com/JohannesKaufmann":        {"wiki"}, // HTML to Markdown
	"github.com/microcosm-cc/bluemonday": {"wiki"},
	"github.com/blevesearch":             {"wiki"},
	"github.com/google/btree":            {"wiki"},
	"golang.org/x/text":                  {"internal/https", "internal/access", "wiki", "cmd"},
	"golang.org/x/net":                   {"internal/https", "cmd", "internal/broker", "wiki", "services", "internal/runtime"},
	"github.com/dop251/goja":             {"internal/runtime"},
	"github.com/tetratelabs/wazero":      {"internal/runtime"},
	"github.com/landlock-lsm":            {"internal/runtime"},
	"golang.org/x/mod":                   {"internal/runtime"},
	"golang.org/x/sync":                  {"internal/broker", "internal/runtime"},
	"golang.org/x/time":                  {"internal/trust", "internal/broker", "internal/access", "services"},
	"golang.org/x/crypto":                {"internal/https", "internal/access", "cluster"},
	"github.com/prometheus":              {"wiki", "integration"}, // integration: the parser of what a node gives
	"github.com/spf13":                   {"cmd"},
	"github.com/schollz/progressbar":     {"cmd"},
	"github.com/BurntSushi/toml":         {"cmd"},
	"github.com/vishvananda/netlink":     {"cmd"}, // erwik-shape
	"github.com/coreos/go-systemd":       {"cmd"},
	"github.com/coreos/go-oidc":          {"internal/access"},
	"github.com/modelcontextprotocol":    {"internal/agent"},
	"github.com/wneessen/go-mail":        {"internal/notify"},
	"github.com/emersion/go-smtp":        {"internal/node"}, // the mail server of tests
	"golang.org/x/oauth2":                {"internal/access"},
	"golang.org/x/term":                  {"cmd"},
	"go.yaml.in/yaml":                    {"integration", "wiki"}, // alert rules; front matter
	"github.com/fsnotify/fsnotify":       {"wiki"},
	"golang.org/x/sys":                   {"cluster", "integration", "wiki"},
	"pgregory.net/rapid":                 {"storage", "events", "cluster", "wiki"}, // property tests
	"github.com/chromedp":                {"integration"},                          // browser tests
	"github.com/rogpeppe/go-internal":    {"cmd"},                                  // scripts of the command line
}

// TestLibraries keeps each library in few packages, so that it can be replaced.
func TestLibraries(t *testing.T) {
	for _, s := range sources(t) {
		for _, p := range imports(s) {
			if !strings.Contains(strings.Split(p, "/")[0], ".") || strings.HasPrefix(p, module) {
				continue
			}
			found := false
			for library, packages := range importers {
				if p == library || strings.HasPrefix(p, library+"/") {
					found = true
					memory := s.isTest() && p == "github.com/cockroachdb/pebble/v2/vfs" // stores in memory
					if !slices.Contains(packages, top(s.pkg())) && !memory {
						t.Errorf("%s imports %s; only %v may do so", s.path, p, packages)
					}
				}
			}
			if !found {
				t.Errorf("%s imports %s, which is missing in importers", s.path, p)
			}
		}
	}
}

// TestPackageComments: every package has one comment that godoc shows.
func TestPackageComments(t *testing.T) {
	files := make(map[string][]*ast.File)
	var set *token.FileSet
	comments := make(map[string]int)
	for _, s := range sources(t) {
		if s.isTest() {
			continue
		}
		set = s.set
		files[s.pkg()] = append(files[s.pkg()], s.file)
		if s.file.Doc != nil {
			comments[s.pkg()]++
		}
	}
	for pkg, fs := range files {
		if comments[pkg] != 1 {
			t.Errorf("%s has %d package comments, want one", pkg, comments[pkg])
			continue
		}
		shown, err := doc.NewFromFiles(set, fs, module+pkg)
		if err != nil {
			t.Fatal(err)
		}
		want := "Package " + shown.Name + " "
		if shown.Name == "main" {
			want = "Command "
		}
		if !strings.HasPrefix(shown.Doc, want) || len(shown.Doc) < 100 {
			t.Errorf("%s: godoc shows %.60q; want a text that begins with %q and says what it guarantees", pkg, shown.Doc, want)
		}
	}
}

// TestShape: no init, no package variable that anything could write,
// no test that skips itself.
func TestShape(t *testing.T) {
	for _, s := range sources(t) {
		for _, d := range s.file.Decls {
			switch d := d.(type) {
			case *ast.FuncDecl:
				if d.Name.Name == "init" && d.Recv == nil {
					t.Errorf("%s has an init", s.path)
				}
			case *ast.GenDecl:
				if d.Tok == token.VAR && !s.isTest() {
					checkVariables(t, s, d)
				}
			}
		}
		ast.Inspect(s.file, func(n ast.Node) bool {
			call, ok := n.(*ast.SelectorExpr)
			if !ok {
				return true
			}
			x, _ := call.X.(*ast.Ident)
			if x == nil {
				return true
			}
			where := s.set.Position(call.Pos())
			if s.isTest() && strings.HasPrefix(call.Sel.Name, "Skip") && (x.Name == "t" || x.Name == "b") {
				t.Errorf("%s:%d skips a test", s.path, where.Line)
			}
			return true
		})
	}
}

// checkVariables accepts errors, embedded files, and tables, which are
// composite literals or calls that make one value.
func checkVariables(t *testing.T, s source, d *ast.GenDecl) {
	for _, spec := range d.Specs {
		v := spec.(*ast.ValueSpec)
		for i, name := range v.Names {
			embedded := d.Doc != nil && strings.Contains(d.Doc.Text(), "go:embed")
			if d.Doc != nil {
				for _, c := range d.Doc.List {
					embedded = embedded || strings.HasPrefix(c.Text, "//go:embed")
				}
			}
			if v.Doc != nil {
				for _, c := range v.Doc.List {
					embedded = embedded || strings.HasPrefix(c.Text, "//go:embed")
				}
			}
			isError := strings.HasPrefix(name.Name, "err") || strings.HasPrefix(name.Name, "Err")
			hasValue := i < len(v.Values)
			linker := s.path == "cmd/erwik/main.go" && name.Name == "version"
			if name.Name != "_" && !embedded && !isError && !hasValue && !linker {
				t.Errorf("%s: package variable %s has no value: something must write it", s.path, name.Name)
			}
		}
	}
}

// TestFilesAreShort: hardly a file over 500 lines, none over 700.
func TestFilesAreShort(t *testing.T) {
	over := 0
	for _, s := range sources(t) {
		lines := s.set.File(s.file.Pos()).LineCount()
		if lines > 700 {
			t.Errorf("%s has %d lines", s.path, lines)
		}
		if lines > 500 {
			over++
		}
	}
	if over > 3 {
		t.Errorf("%d files have more than 500 lines", over)
	}
}
