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
	"sync"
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

// sources returns every Go file of the repository. All tests share the trees, and must not change them.
func sources(t *testing.T) []source {
	t.Helper()
	all, err := parseSources()
	if err != nil {
		t.Fatal(err)
	}
	return slices.Clone(all)
}

// parseSources parses every Go file of the repository. It opens the files itself, so
// the test cache sees them change.
var parseSources = sync.OnceValues(func() (all []source, _ error) {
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
	return all, err
})

func imports(s source) (paths []string) {
	for _, i := range s.file.Imports {
		p, _ := strconv.Unquote(i.Path.Value)
		paths = append(paths, p)
	}
	return paths
}

// importers lists the packages that may import a library.
var importers = map[string][]string{
	"github.com/cockroachdb/pebble":      {"storage", "integration", "internal/canary"}, // integration: the bench's bare Pebble server
	"github.com/cockroachdb/errors":      {"storage"},
	"github.com/go-git/go-git":           {"storage", "wiki"}, // repositories to import; patterns of drafts
	"github.com/go-git/go-billy":         {"storage", "wiki"},
	"github.com/pjbgf/sha1cd":            {"storage"},
	"github.com/oasisprotocol":           {"storage"},
	"github.com/hashicorp":               {"cluster"},
	"github.com/miekg/dns":               {"services"},
	"github.com/sony/gobreaker":          {"services"},
	"github.com/nats-io/nats.go":         {"events", "services/broker", "integration"},
	"github.com/nats-io/nats-server":     {"events", "services/broker", "integration"},
	"github.com/klauspost/compress":      {"cluster", "operate/carry", "internal/secret", "storage", "wiki", "node"}, // tests of the last look into sticks
	"filippo.io/age":                     {"operate/carry/envelope"},
	"github.com/andybalholm/brotli":      {"internal/lib/geotag"},
	"github.com/mikelolasagasti/xz":      {"internal/secret"},
	"github.com/invopop/jsonschema":      {"internal/route"},
	"github.com/getkin/kin-openapi":      {"node"}, // tests of the OpenAPI document
	"github.com/gorilla/mux":             {"wiki", "internal/route/routetest"},
	"github.com/yuin/goldmark-emoji":     {"wiki"},
	"github.com/yuin/goldmark":           {"wiki"},
	"github.com/JohannesKaufmann":        {"wiki"}, // HTML to Markdown
	"github.com/microcosm-cc/bluemonday": {"wiki"},
	"github.com/blevesearch":             {"wiki", "internal/canary"},
	"github.com/cespare/xxhash":          {"wiki/ui/viewcache"},
	"github.com/google/btree":            {"wiki"},
	"golang.org/x/text":                  {"internal/lib/calendar", "internal/lib/collate", "internal/lib/doctext", "internal/lib/filesys", "internal/lib/i18n", "internal/lib/textfile", "operate/erase/pattern", "access", "team/comment", "services/runtime", "wiki", "cmd/erwik"},
	"golang.org/x/net":                   {"operate/https", "cmd/erwik", "wiki", "services", "team/notify"},
	"github.com/dop251/goja":             {"services/runtime"},
	"github.com/nlnwa/whatwg-url":        {"services/runtime"},
	"github.com/tdewolff/parse":          {"services/runtime"},
	"github.com/tdewolff/minify":         {"wiki/web"},
	"github.com/robfig/cron":             {"services/runtime"},
	"github.com/tetratelabs/wazero":      {"services/runtime", "wiki/extract/pdf"},
	"github.com/klippa-app/go-pdfium":    {"wiki/extract/pdf"},
	"github.com/landlock-lsm":            {"services/runtime"},
	"golang.org/x/image":                 {"wiki/thumbnail", "team/brand"},
	"github.com/beevik/etree":            {"wiki/importer/docx"},
	"github.com/bep/imagemeta":           {"internal/lib/orientation"},
	"golang.org/x/mod":                   {"services/runtime"},
	"golang.org/x/sync":                  {"integration/bench", "services/broker", "services/runtime", "storage", "team/emptyfolder", "wiki/thumbnail", "wiki/search"},
	"golang.org/x/time":                  {"cluster/internal/files", "internal/secret/guess", "access", "services"},
	"golang.org/x/crypto":                {"operate/carry/envelope", "operate/https", "access", "cluster"},
	"github.com/prometheus":              {"wiki", "integration"}, // integration: the parser of what a node gives
	"github.com/spf13":                   {"cmd/erwik"},
	"github.com/schollz/progressbar":     {"cmd/erwik"},
	"github.com/BurntSushi/toml":         {"cmd/erwik", "services/runtime", "wiki/property"},
	"github.com/vishvananda/netlink":     {"cmd/erwik-shape"},
	"github.com/coreos/go-systemd":       {"cmd/erwik"},
	"github.com/coreos/go-oidc":          {"access"},
	"github.com/pquerna/otp":             {"access", "node", "integration"}, // in tests, a user's app
	"github.com/ccojocar/zxcvbn-go":      {"access/password"},
	"github.com/mtibben/confusables":     {"access/directory"},
	"github.com/modelcontextprotocol":    {"team/agent"},
	"github.com/wneessen/go-mail":        {"team/notify"},
	"github.com/emersion/go-smtp":        {"cmd/erwik", "node"}, // the mail server of tests
	"golang.org/x/oauth2":                {"access"},
	"golang.org/x/term":                  {"cmd/erwik"},
	"golang.org/x/tools":                 {"integration/internal/typecheck", "integration/source"},
	"go.yaml.in/yaml":                    {"cmd", "integration", "wiki", "internal/lib/frontmatter"}, // mkdocs.yml; alert rules; front matter
	"github.com/fsnotify/fsnotify":       {"wiki", "integration/network"},
	"golang.org/x/sys":                   {"cluster", "integration", "wiki", "services/runtime", "internal/lib/filesys", "internal/lib/webserver"},
	"pgregory.net/rapid":                 {"storage", "events", "cluster", "wiki", "access"}, // property tests
	"github.com/chromedp":                {"integration"},                                    // browser tests
	"github.com/rogpeppe/go-internal":    {"cmd/erwik"},                                      // scripts of the command line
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
					forTests := s.isTest() || s.pkg() == "access/accesstest"
					memory := forTests && p == "github.com/cockroachdb/pebble/v2/vfs" // stores in memory
					if !within(s.pkg(), packages...) && !memory {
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
		shown, err := doc.NewFromFiles(set, fs, module+pkg, doc.AllDecls|doc.PreserveAST)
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
			linker := s.pkg() == "cmd/erwik" && name.Name == "version"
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
