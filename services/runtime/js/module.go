package js

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/dop251/goja/parser"
)

// goja has no modules. One without imports is a strict script, once its exports are variables.

const (
	// defaultExport is the variable that gets the default export.
	defaultExport = "__default"
	maxExports    = 200
)

var (
	namedDefault   = regexp.MustCompile(`^(export\s+default\s+)(?:(?:async\s+)?function\s*\*?\s*|class\s+)([\pL_$][\pL\pN_$]*)`)
	unnamedDefault = regexp.MustCompile(`^export\s+default\b`)
	exportList     = regexp.MustCompile(`^export\s*\{([^}]*)\}`)
	exportAlias    = regexp.MustCompile(`([\pL_$][\pL\pN_$]*)\s+as\s+(default|handle)\b`)
	notLineEnd     = regexp.MustCompile(`.`)
)

// withoutExports returns a script for a module. Its lines keep their numbers. The parser tells where each export is,
// because that is where it fails.
func withoutExports(source string) (string, error) {
	for range maxExports {
		_, err := parser.ParseFile(nil, "script", source, 0, parser.WithDisableSourceMaps)
		var mistakes parser.ErrorList
		if !errors.As(err, &mistakes) {
			return source, nil
		}
		at := min(mistakes[0].Offset, len(source))
		if !strings.HasPrefix(source[at:], "export") {
			return source, nil
		}
		source = source[:at] + withoutExport(source[at:])
	}
	return "", fmt.Errorf("the script has more than %d export statements", maxExports)
}

// withoutExport rewrites the export with which a text begins.
func withoutExport(text string) string {
	blank := func(length int) string { return notLineEnd.ReplaceAllString(text[:length], " ") + text[length:] }
	assign := func(name, value string) string { return fmt.Sprintf("\n;var %s = %s;", name, value) }
	if found := namedDefault.FindStringSubmatch(text); found != nil && found[2] != "extends" {
		return blank(len(found[1])) + assign(defaultExport, found[2])
	}
	if found := unnamedDefault.FindString(text); found != "" {
		return "var " + defaultExport + " =" + strings.TrimLeft(blank(len(found)), " ")
	}
	found := exportList.FindStringSubmatch(text)
	if found == nil {
		return blank(len("export"))
	}
	script := ";" + blank(len(found[0]))[1:]
	for _, alias := range exportAlias.FindAllStringSubmatch(found[1], -1) {
		script += assign(defaultExport, alias[1])
	}
	return script
}
