// Package inspect tells what a script needs from the js driver, without running it. A deployment uses that to
// warn of what may fail in a call.
package inspect

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/tdewolff/parse/v2"
	"github.com/tdewolff/parse/v2/js"
)

// Needs describes a script. It is empty for one that does not parse; the engine then says why.
type Needs struct {
	Module bool // it has exports
	// Lacking names what it uses although the driver does not have it, in the order of the alphabet.
	Lacking []string
}

const (
	// foreignGlobals are those of Node.js and browsers that the driver lacks.
	foreignGlobals = "AbortController AbortSignal Blob Buffer CompressionStream DecompressionStream Deno EventSource " +
		"EventTarget File FormData Intl ReadableStream TransformStream WebAssembly WebSocket Worker WritableStream " +
		"XMLHttpRequest __dirname __filename addEventListener caches document exports localStorage module navigator " +
		"performance process require setImmediate setInterval structuredClone window"
	subtleMethods = "digest importKey sign verify"
)

// foreignAlgorithm matches the names of algorithms and formats of keys that crypto.subtle lacks.
var foreignAlgorithm = regexp.MustCompile(`(?i)["'](RSA[\w-]*|ECDSA|ECDH|Ed25519|X25519|AES-\w+|PBKDF2|HKDF|MD5|jwk|spki|pkcs8)["']`)

func among(list, name string) bool { return slices.Contains(strings.Fields(list), name) }

// Script reads a script. A global whose typeof it asks counts as optional.
func Script(source string) Needs {
	tree, err := js.Parse(parse.NewInputString(source), js.Options{})
	if err != nil {
		return Needs{}
	}
	r := &reader{optional: map[string]bool{}, lacking: map[string]bool{}}
	js.Walk(r, tree)
	for _, v := range tree.Undeclared {
		if name := globalName(v); among(foreignGlobals, name) && !r.optional[name] {
			r.lacking[name] = true
		}
	}
	r.Lacking = slices.Sorted(maps.Keys(r.lacking))
	return r.Needs
}

// reader implements [js.IVisitor].
type reader struct {
	Needs
	optional, lacking map[string]bool
}

func (r *reader) Exit(js.INode) {}

func (r *reader) Enter(node js.INode) js.IVisitor {
	switch n := node.(type) {
	case *js.ImportStmt:
		r.lacking[fmt.Sprintf("import of %.60s", n.Module)] = true
	case *js.ExportStmt:
		r.Module = true
		if n.Module != nil {
			r.lacking[fmt.Sprintf("import of %.60s", n.Module)] = true
		}
	case *js.UnaryExpr:
		if n.Op == js.TypeofToken {
			r.optional[globalName(n.X)] = true
		}
	case *js.CallExpr:
		r.call(n)
	}
	return r
}

// call notes the methods that are missing, or that would ignore a locale.
func (r *reader) call(call *js.CallExpr) {
	method, ok := call.X.(*js.DotExpr)
	if !ok {
		return
	}
	name := method.Y.String()
	owner, isMember := method.X.(*js.DotExpr)
	isSubtle := isMember && globalName(owner.X) == "crypto" && owner.Y.String() == "subtle"
	if isSubtle && !among(subtleMethods, name) {
		r.lacking["crypto.subtle."+name] = true
	}
	if isSubtle {
		for _, found := range foreignAlgorithm.FindAllStringSubmatch(call.Args.String(), -1) {
			r.lacking["crypto.subtle with "+found[1]] = true
		}
	}
	if among("toLocaleString toLocaleDateString toLocaleTimeString", name) && len(call.Args.List) > 0 {
		r.lacking[name+" with a locale"] = true
	}
}

// globalName returns the name of a variable that the script does not declare, or "".
func globalName(expression js.INode) string {
	v, ok := expression.(*js.Var)
	for ok && v.Link != nil {
		v = v.Link
	}
	if !ok || v.Decl != js.NoDecl {
		return ""
	}
	return string(v.Data)
}
