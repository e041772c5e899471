package main

import (
	"archive/zip"
	"bytes"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
)

const module = "github.com/erwik/erwik/"

// function is a test or a fuzz target. It has no path, so that one which has only moved is equal to what it was.
type function struct{ packageName, name, text string }

// testsOfLane returns the tests that some arguments of `go test` select. Flags must have the form -name=value.
func testsOfLane(arguments string) ([]*test, error) {
	var folders, buildFlags []string
	target := build.Default
	run, skip := regexp.MustCompile(""), regexp.MustCompile("^$")
	for argument := range strings.FieldsSeq(arguments) {
		var err error
		switch flag, value, _ := strings.Cut(argument, "="); {
		case !strings.HasPrefix(flag, "-"):
			folders = append(folders, path.Clean(strings.TrimPrefix(argument, module)))
		case flag == "-run":
			run, err = regexp.Compile(value)
		case flag == "-skip":
			skip, err = regexp.Compile(value)
		default:
			buildFlags = append(buildFlags, argument)
			target.BuildTags = append(target.BuildTags, tagsOf(flag, value)...)
		}
		if err != nil {
			return nil, err
		}
	}
	var tests []*test
	for _, folder := range folders {
		functions, err := functionsInFolder(target, folder)
		if err != nil {
			return nil, err
		}
		p := &program{folder: folder, buildFlags: buildFlags}
		for _, f := range functions {
			if run.MatchString(f.name) && !skip.MatchString(f.name) {
				tests = append(tests, &test{function: f, program: p})
			}
		}
	}
	return tests, nil
}

// tagsOf returns the build tags that a build flag sets.
func tagsOf(flag, value string) []string {
	switch flag {
	case "-tags":
		return strings.Split(value, ",")
	case "-race":
		return []string{"race"}
	}
	return nil
}

func functionsInFolder(target build.Context, folder string) ([]function, error) {
	pkg, err := target.ImportDir(folder, 0)
	if err != nil {
		return nil, err
	}
	var all []function
	for _, name := range slices.Concat(pkg.TestGoFiles, pkg.XTestGoFiles) {
		functions, err := functionsInFile(os.DirFS("."), path.Join(folder, name))
		if err != nil {
			return nil, err
		}
		all = append(all, functions...)
	}
	return all, nil
}

// functionsAt returns all tests that a commit has.
func functionsAt(commit string) (map[function]bool, error) {
	git := exec.Command("git", "archive", "--format=zip", "-0", commit)
	git.Stderr = os.Stderr
	packed, err := git.Output()
	if err != nil {
		return nil, fmt.Errorf("read the tests of %s: %w", commit, err)
	}
	tree, err := zip.NewReader(bytes.NewReader(packed), int64(len(packed)))
	if err != nil {
		return nil, err
	}
	all := map[function]bool{}
	for _, file := range tree.File {
		if !strings.HasSuffix(file.Name, "_test.go") {
			continue
		}
		functions, _ := functionsInFile(tree, file.Name) // the tests of a broken file count as new
		for _, f := range functions {
			all[f] = true
		}
	}
	return all, nil
}

var testName = regexp.MustCompile(`^(Test|Fuzz)($|\P{Ll})`)

func functionsInFile(tree fs.FS, name string) ([]function, error) {
	source, err := fs.ReadFile(tree, name)
	if err != nil {
		return nil, err
	}
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	var all []function
	for _, declaration := range file.Decls {
		f, isFunction := declaration.(*ast.FuncDecl)
		if !isFunction || f.Recv != nil || !testName.MatchString(f.Name.Name) || f.Name.Name == "TestMain" {
			continue
		}
		text := source[f.Pos()-file.FileStart : f.End()-file.FileStart]
		all = append(all, function{file.Name.Name, f.Name.Name, string(text)})
	}
	return all, nil
}
