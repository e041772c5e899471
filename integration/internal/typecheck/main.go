// Command typecheck checks that the module in the current folder compiles for other systems, tests too. It takes
// seconds, where `go vet` would first compile every dependency for each system.
//
//	typecheck GOOS...
package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/tools/go/packages"
)

func main() {
	for _, system := range os.Args[1:] {
		if err := check(".", system); err != nil {
			fmt.Fprintf(os.Stderr, "GOOS=%s:\n%v\n", system, err)
			os.Exit(1)
		}
	}
}

func check(dir, system string) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	config := &packages.Config{
		Mode:  packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedSyntax | packages.NeedTypes,
		Dir:   dir,
		Env:   append(os.Environ(), "GOOS="+system, "CGO_ENABLED=0"),
		Tests: true,
		ParseFile: func(set *token.FileSet, name string, text []byte) (*ast.File, error) {
			file, err := parser.ParseFile(set, name, text, parser.SkipObjectResolution)
			if err == nil && !strings.HasPrefix(name, dir+string(filepath.Separator)) {
				dropBodies(file)
			}
			return file, err
		},
	}
	ours, err := packages.Load(config, "./...")
	if err != nil {
		return err
	}
	var problems []error
	for _, pkg := range ours {
		if strings.HasSuffix(pkg.ID, ".test") { // the main package that `go test` generates
			continue
		}
		for _, problem := range pkg.Errors {
			problems = append(problems, problem)
		}
	}
	return errors.Join(problems...)
}

// dropBodies saves most of the work on a dependency. The errors that this causes there are not read.
func dropBodies(file *ast.File) {
	for _, declaration := range file.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok {
			function.Body = nil
		}
	}
}
