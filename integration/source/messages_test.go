package source

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/i18n"
)

// uses maps each message to a file that has it.
type uses map[string]string

// TestCatalogues: each language has every message that the source uses, and no other.
func TestCatalogues(t *testing.T) {
	code := slices.DeleteFunc(sources(t), source.isTest)
	pages := messagesInGo(code)
	maps.Copy(pages, messagesIn(t, ".html", `[({|]-? ?(?:t|markup) ("(?:[^"\\]|\\.)*")`))
	scripts := messagesIn(t, ".js", `\btr(?:Parts)?\(\s*("(?:[^"\\]|\\.)*")`)
	checkCatalogues(t, i18n.Pages, pages, pages)
	checkCatalogues(t, i18n.Scripts, scripts, scripts)
	checkCatalogues(t, i18n.Errors, errorsForPeople(code), stringsIn(code))
}

// checkCatalogues wants a translation of all needed messages, and only of known ones.
func checkCatalogues(t *testing.T, domain i18n.Domain, needed, known uses) {
	german, err := i18n.German.Messages(domain)
	if err != nil {
		t.Fatal(err)
	}
	for _, message := range slices.Sorted(maps.Keys(needed)) {
		if german[message] == nil {
			t.Errorf("%s: missing in %s: %s", needed[message], domain, message)
		}
	}
	for _, message := range slices.Sorted(maps.Keys(german)) {
		if known[message] == "" {
			t.Errorf("unused in %s: %s", domain, message)
		}
	}
}

// messagesInGo finds the literal arguments of T, Markup, i18n.Mark and audit.Change.
func messagesInGo(code []source) uses {
	found := uses{}
	for _, s := range code {
		ast.Inspect(s.file, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok || len(call.Args) == 0 {
				return true
			}
			if slices.Contains([]string{"T", "Markup", "Mark"}, nameOf(call.Fun)) || types.ExprString(call.Fun) == "audit.Change" {
				found.add(call.Args[0], s)
			}
			return true
		})
	}
	return found
}

// shownInPages lists the packages and files whose refusals people meet in the web interface.
var shownInPages = []string{
	"internal/route", "internal/authz", "internal/api/error.go", "access", "team/comment", "team/watch", "team/favourite",
	"wiki/ui", "wiki/files", "wiki/server/mount.go", "wiki/server/enforce.go", "wiki/scoped", "wiki/pagequery", "wiki/property",
	"team/order",
	"wiki/importer/webimport", "internal/state/capability", "team/brand", "node/admin",
}

// keyArguments says, by function, which arguments are keys of the catalogue of errors.
var keyArguments = map[string][]int{
	"Refuse": {2, 3}, "refuse": {2, 3}, "BadRequest": {1}, "Deny": {0}, "i18n.Format": {0}, "i18n.Phrase": {0},
	"audit.Note": {1}, "errWeak": {0}, "errDisplayName": {0}, "errLimit": {0, 1}, "locked": {0, 1},
}

// eachErrorKey visits the details and the advice of the refusals in those packages.
func eachErrorKey(code []source, visit func(key ast.Expr, s source)) {
	for _, s := range code {
		if !within(s.path, shownInPages...) || strings.HasSuffix(s.pkg(), "routetest") {
			continue
		}
		ast.Inspect(s.file, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok {
				return true
			}
			keys, found := keyArguments[types.ExprString(call.Fun)]
			if !found {
				keys = keyArguments[nameOf(call.Fun)]
			}
			for _, i := range keys {
				if i < len(call.Args) {
					visit(call.Args[i], s)
				}
			}
			return true
		})
	}
}

// errorsForPeople finds the keys that have words to translate.
func errorsForPeople(code []source) uses {
	found := uses{}
	eachErrorKey(code, found.add)
	maps.DeleteFunc(found, func(format, _ string) bool { return !strings.Contains(placeholder.ReplaceAllString(format, ""), " ") })
	return found
}

// TestErrorKeysAreWhole: a key that is put together when the error happens is in no catalogue.
func TestErrorKeysAreWhole(t *testing.T) {
	eachErrorKey(slices.DeleteFunc(sources(t), source.isTest), func(key ast.Expr, s source) {
		call, isCall := key.(*ast.CallExpr)
		_, isSum := key.(*ast.BinaryExpr)
		_, constant := literal(key)
		if isCall && nameOf(call.Fun) == "Sprintf" || isSum && !constant {
			t.Errorf("%s: pass a format and its arguments instead of %s", s.path, types.ExprString(key))
		}
	})
}

var placeholder = regexp.MustCompile(`%[.\d]*[a-z]:? ?`)

// stringsIn finds all string literals, and the sums that have some.
func stringsIn(code []source) uses {
	found := uses{}
	for _, s := range code {
		ast.Inspect(s.file, func(n ast.Node) bool {
			if expr, ok := n.(ast.Expr); ok {
				found.add(expr, s)
				found[asFormat(expr)] = s.path
			}
			return true
		})
	}
	for text, file := range maps.Clone(found) {
		_, bare, _ := strings.Cut(text, ": ") // as in "storage: invalid"
		found[bare] = file
	}
	return found
}

// add notes a string literal, a sum of them, or the format of a call of Sprintf.
func (u uses) add(expr ast.Expr, s source) {
	if call, ok := expr.(*ast.CallExpr); ok && nameOf(call.Fun) == "Sprintf" {
		expr = call.Args[0]
	}
	if text, constant := literal(expr); constant && text != "" {
		u[text] = s.path
	}
}

// asFormat writes a sum of strings as a format, with %s for each part that is no literal.
func asFormat(expr ast.Expr) string {
	if sum, ok := expr.(*ast.BinaryExpr); ok && sum.Op == token.ADD {
		return asFormat(sum.X) + asFormat(sum.Y)
	}
	if text, constant := literal(expr); constant {
		return text
	}
	return "%s"
}

func literal(expr ast.Expr) (text string, constant bool) {
	switch expr := expr.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(expr.Value)
		return text, err == nil && expr.Kind == token.STRING
	case *ast.BinaryExpr:
		left, leftIs := literal(expr.X)
		right, rightIs := literal(expr.Y)
		return left + right, leftIs && rightIs
	}
	return "", false
}

func nameOf(expr ast.Expr) string {
	switch expr := expr.(type) {
	case *ast.Ident:
		return expr.Name
	case *ast.SelectorExpr:
		return expr.Sel.Name
	}
	return ""
}

// interfaceFiles returns the texts of the templates or scripts of the web interface, by path.
func interfaceFiles(t *testing.T, extension string) map[string]string {
	t.Helper()
	texts := map[string]string{}
	for _, root := range []string{"../../wiki/web", "../../wiki/ui", "../../wiki/importer/webimport", "../../access", "../../team", "../../operate", "../../services", "../../node/admin", "../../internal"} {
		err := filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
			if err == nil && d.IsDir() && slices.Contains([]string{"testdata", "test", "js"}, d.Name()) {
				return fs.SkipDir
			}
			if err != nil || path.Ext(name) != extension {
				return err
			}
			text, err := os.ReadFile(name)
			texts[filepath.ToSlash(strings.TrimPrefix(name, "../../"))] = string(text)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return texts
}

// messagesIn finds the quoted strings that a pattern captures in templates or scripts.
func messagesIn(t *testing.T, extension, pattern string) uses {
	found, call := uses{}, regexp.MustCompile(pattern)
	for name, text := range interfaceFiles(t, extension) {
		for _, match := range call.FindAllStringSubmatch(text, -1) {
			message, err := strconv.Unquote(match[1])
			if err != nil {
				t.Errorf("%s: %s: %v", name, match[1], err)
			}
			found[message] = name
		}
	}
	return found
}

// TestTemplatesHaveNoBareText: all words of a template come from a catalogue, in every branch of it.
func TestTemplatesHaveNoBareText(t *testing.T) {
	action := regexp.MustCompile(`(?s)\{\{(?:"(?:[^"\\]|\\.)*"|.)*?\}\}`)
	verbatim := regexp.MustCompile(`(?s)<code[ >].*?</code>|<pre[ >].*?</pre>|<kbd[ >].*?</kbd>|&\w+;`)
	spoken := regexp.MustCompile(` (?:aria-label|title|placeholder|alt)="([^"]*)"`)
	tag, word := regexp.MustCompile(`<[^>]*>`), regexp.MustCompile(`[A-Za-z]{2,}`)
	for name, text := range interfaceFiles(t, ".html") {
		text = verbatim.ReplaceAllString(action.ReplaceAllString(text, ""), "")
		shown := tag.ReplaceAllStringFunc(text, func(tag string) (values string) {
			for _, attribute := range spoken.FindAllStringSubmatch(tag, -1) {
				values += " " + attribute[1]
			}
			return values + " "
		})
		if words := word.FindAllString(shown, -1); len(words) > 0 {
			t.Errorf("%s has words outside of messages: %s", name, fmt.Sprint(words))
		}
	}
}
