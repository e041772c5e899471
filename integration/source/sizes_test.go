package source

import (
	"go/ast"
	"go/build"
	"go/token"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestEveryTestIsRun: a test with a wrong build tag, or in a folder that no lane names, would never fail.
func TestEveryTestIsRun(t *testing.T) {
	var lanes []selection
	for _, lane := range append(wordsAfter(t, ".ci/test", `all='`), wordsAfter(t, ".ci/test", `systems='`)...) {
		lanes = append(lanes, selectionOf(t, lane, "full"))
	}
	nightly := nightlySuites(t)
	allTags := wordsAfter(t, "Makefile", `export ALL_TAGS := `)
	for _, test := range testFuncs(t) {
		inLane := slices.ContainsFunc(lanes, func(s selection) bool { return s.has(t, test) })
		inSuite := slices.ContainsFunc(test.suites, func(suite string) bool { return nightly[suite] })
		if !inLane && !(inSuite && test.compiles(t, allTags)) {
			t.Errorf("%s: neither `make test-all` nor `make nightly` runs %s; check its build tag, or give it a //suite: comment",
				test.path, test.name)
		}
	}
}

// TestSuitesChooseTheSize: these comments work only in the lanes that look for them. At the small size, the race
// detector may also leave out packages without concurrency.
func TestSuitesChooseTheSize(t *testing.T) {
	for _, lane := range []string{"main-paths", "triangle"} {
		selected := selectionOf(t, lane, "small")
		for _, test := range testFuncs(t) {
			if got, want := selected.has(t, test), slices.Contains(test.suites, lane); got != want {
				t.Errorf("%s: the lane %s runs %s: %v, want %v", test.path, lane, test.name, got, want)
			}
		}
	}
	concurrent := concurrentPackages(t)
	for _, lane := range wordsAfter(t, ".ci/test", `all='`) {
		small, full := selectionOf(t, lane, "small"), selectionOf(t, lane, "full")
		skipped := "long"
		if lane == "race" {
			skipped = "heavy"
			all := len(full.packages)
			// The script searches the text, so a word in a comment may keep a package in.
			full.packages = slices.DeleteFunc(slices.Clone(full.packages), func(p string) bool { return !concurrent[p] && !slices.Contains(small.packages, p) })
			if len(full.packages) == all {
				t.Errorf("at the small size, the lane race runs all %d packages, want only those with concurrency", all)
			}
		}
		for _, test := range testFuncs(t) {
			want := full.has(t, test) && !slices.Contains(test.suites, skipped)
			if got := small.has(t, test); got != want {
				t.Errorf("%s: at the small size, the lane %s runs %s: %v, want %v", test.path, lane, test.name, got, want)
			}
		}
	}
}

// concurrentPackages returns the packages that have a goroutine, a channel or a lock in their code or their tests.
func concurrentPackages(t *testing.T) map[string]bool {
	found := map[string]bool{}
	for _, s := range sources(t) {
		for node := range ast.Preorder(s.file) {
			if isConcurrent(node) {
				found[s.pkg()] = true
				break
			}
		}
	}
	return found
}

func isConcurrent(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.GoStmt, *ast.ChanType, *ast.SendStmt:
		return true
	case *ast.UnaryExpr:
		return node.Op == token.ARROW
	case *ast.ImportSpec:
		return node.Path.Value == `"sync"` || node.Path.Value == `"sync/atomic"`
	case *ast.CallExpr:
		method, isMethod := node.Fun.(*ast.SelectorExpr)
		return isMethod && (method.Sel.Name == "Go" || method.Sel.Name == "AfterFunc")
	}
	return false
}

// TestSuitesExist: a mistyped comment would leave its test in another size, unnoticed.
func TestSuitesExist(t *testing.T) {
	scripts := readTop(t, "Makefile") + readTop(t, ".ci/nightly") + readTop(t, ".ci/lane") + readTop(t, ".ci/flakes")
	known := map[string]bool{}
	for _, use := range regexp.MustCompile(`(?:\.ci/suite|\(members|\(skip_if_small) ([a-z-]+)`).FindAllStringSubmatch(scripts, -1) {
		known[use[1]] = true
	}
	for _, test := range testFuncs(t) {
		for _, suite := range test.suites {
			if !known[suite] {
				t.Errorf("%s: %s is in the suite %q, which no target runs", test.path, test.name, suite)
			}
		}
	}
}

// testFunc is a test, a fuzz target or an example.
type testFunc struct {
	path, name string
	suites     []string
	tagged     bool // comments precede the package clause of its file
}

func testFuncs(t *testing.T) (all []testFunc) {
	isTest := regexp.MustCompile(`^(Test|Fuzz|Example)`)
	for _, s := range sources(t) {
		tagged := len(s.file.Comments) > 0 && s.file.Comments[0].Pos() < s.file.Package
		for _, d := range s.file.Decls {
			f, isFunc := d.(*ast.FuncDecl)
			if isFunc && s.isTest() && f.Recv == nil && isTest.MatchString(f.Name.Name) && f.Name.Name != "TestMain" {
				all = append(all, testFunc{s.path, f.Name.Name, suitesOf(f), tagged})
			}
		}
	}
	return all
}

func suitesOf(f *ast.FuncDecl) (suites []string) {
	if f.Doc == nil {
		return nil
	}
	for _, comment := range f.Doc.List {
		if suite, found := strings.CutPrefix(comment.Text, "//suite:"); found {
			suites = append(suites, suite)
		}
	}
	return suites
}

// compiles reports whether Linux has the test under some build tags.
func (f testFunc) compiles(t *testing.T, tags []string) bool {
	if !f.tagged && !strings.Contains(strings.TrimSuffix(path.Base(f.path), "_test.go"), "_") {
		return true // neither a comment nor its name can exclude the file, so it need not be read again
	}
	linux := build.Default
	linux.GOOS, linux.BuildTags = "linux", tags
	matches, err := linux.MatchFile(path.Split("../../" + f.path))
	if err != nil {
		t.Fatal(err)
	}
	return matches
}

// selection is what the arguments of `go test` select.
type selection struct {
	packages, tags []string
	run, skip      *regexp.Regexp
}

// selections has the results of selectionOf, by lane and size, since each costs a call of `go list`.
var selections = map[[2]string]selection{}

// selectionOf asks the script that runs a lane, as on a machine that lacks no program. It is not for parallel tests.
func selectionOf(t *testing.T, lane, size string) selection {
	t.Helper()
	if s, found := selections[[2]string{lane, size}]; found {
		return s
	}
	readTop(t, ".ci/lane") // the result cache does not see what a child reads
	readTop(t, ".ci/suite")
	cmd := exec.Command("bash", ".ci/lane", "arguments", lane)
	cmd.Dir, cmd.Stderr = "../..", t.Output()
	cmd.Env = append(cmd.Environ(), "GO=go", "RAPID_SEED=1", "RACY=", "ERWIK_TEST_ALL=1", "ERWIK_TEST_SIZE="+size)
	arguments, err := cmd.Output()
	if err != nil {
		t.Fatalf("the arguments of the lane %s: %v", lane, err)
	}
	s := selection{run: regexp.MustCompile(""), skip: regexp.MustCompile("^$")}
	for argument := range strings.FieldsSeq(string(arguments)) {
		switch flag, value, _ := strings.Cut(argument, "="); flag {
		case "-tags":
			s.tags = append(s.tags, strings.Split(value, ",")...)
		case "-race":
			s.tags = append(s.tags, "race")
		case "-run":
			s.run = regexp.MustCompile(value)
		case "-skip":
			s.skip = regexp.MustCompile(value)
		default:
			s.packages = append(s.packages, path.Clean(strings.TrimPrefix(argument, module)))
		}
	}
	selections[[2]string{lane, size}] = s
	return s
}

func (s selection) has(t *testing.T, f testFunc) bool {
	return slices.Contains(s.packages, path.Dir(f.path)) && s.run.MatchString(f.name) && !s.skip.MatchString(f.name) &&
		f.compiles(t, s.tags)
}

// nightlySuites returns the suites that the parts of `make nightly` run, themselves or through a target.
func nightlySuites(t *testing.T) map[string]bool {
	script, makefile := readTop(t, ".ci/nightly"), readTop(t, "Makefile")
	var commands string
	for _, part := range wordsAfter(t, "Makefile", `NIGHTLY := $(addprefix nightly-,`) {
		commands += indentedAfter(script, part+")")
	}
	for _, call := range regexp.MustCompile(`make ([a-z -]+)`).FindAllStringSubmatch(commands, -1) {
		for target := range strings.FieldsSeq(call[1]) {
			commands += indentedAfter(makefile, target+":")
		}
	}
	suites := map[string]bool{}
	for _, call := range regexp.MustCompile(`\.ci/suite ([a-z-]+)`).FindAllStringSubmatch(commands, -1) {
		suites[call[1]] = true
	}
	return suites
}

// indentedAfter returns the line that begins with a label, and the indented ones below it.
func indentedAfter(text, label string) string {
	return regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(label) + `.*\n(\t.*\n)*`).FindString(text)
}

// wordsAfter returns the names in the rest of the line of a file that has a beginning.
func wordsAfter(t *testing.T, file, beginning string) []string {
	t.Helper()
	_, rest, found := strings.Cut(readTop(t, file), "\n"+beginning)
	if !found {
		t.Fatalf("%s has no line that begins with %s", file, beginning)
	}
	line, _, _ := strings.Cut(rest, "\n")
	return regexp.MustCompile(`[a-z-]+`).FindAllString(line, -1)
}

func readTop(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile("../../" + file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
