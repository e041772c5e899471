package source

import (
	"fmt"
	"go/types"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// sharedTypes are those that many packages use, each with the number of generic methods that it may reach. Most of
// those are the four of an atomic.Pointer.
var sharedTypes = []struct {
	pkg, name string
	limit     int
}{
	{"storage", "Store", 20},
	{"storage/table", "Table", 8},
	{"wiki/server", "Server", 52},
	{"cluster", "Node", 45},
	{"services/broker/bus", "Bus", 13},
}

// TestSharedTypesReachFewGenericMethods: Go compiles the methods of a generic type again in each package that can reach
// the type through fields or signatures, also unexported ones. One field of Store can so slow down the whole build.
func TestSharedTypesReachFewGenericMethods(t *testing.T) {
	sources(t) // the result cache does not see what the go command reads
	readTop(t, "go.mod")
	var paths []string
	for _, shared := range sharedTypes {
		paths = append(paths, module+shared.pkg)
	}
	loaded, err := packages.Load(&packages.Config{Mode: packages.NeedName | packages.NeedTypes}, paths...)
	if err != nil || packages.PrintErrors(loaded) > 0 {
		t.Fatalf("the packages do not load: %v", err)
	}
	scopes := map[string]*types.Scope{}
	for _, pkg := range loaded {
		scopes[pkg.PkgPath] = pkg.Types.Scope()
	}
	for _, shared := range sharedTypes {
		w := typeWalk{seen: map[string]bool{}}
		w.visit(scopes[module+shared.pkg].Lookup(shared.name).Type(), shared.name)
		if w.methods > shared.limit {
			t.Errorf("%s.%s reaches %d generic methods, want at most %d. Hide the new ones as storage/pebble.go does:\n%s",
				shared.pkg, shared.name, w.methods, shared.limit, strings.Join(w.ways, "\n"))
		}
	}
}

// typeWalk counts the methods of the generic types that a type reaches.
type typeWalk struct {
	seen    map[string]bool // named types, with their arguments
	methods int
	ways    []string // a line for each of those types
}

// visit follows a type. way has the names of the fields and methods that have led to it.
func (w *typeWalk) visit(t types.Type, way string) {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		w.visitNamed(t, way)
	case *types.Struct:
		for field := range t.Fields() {
			w.visit(field.Type(), way+"."+field.Name())
		}
	case *types.Interface:
		for method := range t.Methods() {
			w.visit(method.Type(), way+"."+method.Name())
		}
	case *types.Signature:
		w.visit(t.Params(), way)
		w.visit(t.Results(), way)
	case *types.Tuple:
		for variable := range t.Variables() {
			w.visit(variable.Type(), way)
		}
	case *types.Map:
		w.visit(t.Key(), way)
		w.visit(t.Elem(), way)
	case interface{ Elem() types.Type }: // pointers, slices, arrays and channels
		w.visit(t.Elem(), way)
	}
}

func (w *typeWalk) visitNamed(t *types.Named, way string) {
	if w.seen[t.String()] {
		return
	}
	w.seen[t.String()] = true
	if t.TypeArgs().Len() > 0 && t.NumMethods() > 0 {
		w.methods += t.NumMethods()
		w.ways = append(w.ways, fmt.Sprintf("%s: %d of %s", way, t.NumMethods(), types.TypeString(t, (*types.Package).Name)))
	}
	w.visit(t.Underlying(), way)
	for method := range t.Methods() {
		w.visit(method.Type(), way+"."+method.Name())
	}
}
