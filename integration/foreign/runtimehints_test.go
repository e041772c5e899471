//go:build foreign

package foreign

import (
	"fmt"
	"go/scanner"
	"go/token"
	"io/fs"
	"maps"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

const (
	nodeServer = `require("http").createServer((_, r) => r.end("answers")).listen(process.env.PORT, process.env.HOST)`
	makesSite  = `{"scripts": {"build": "mkdir dist && echo answers >dist/index.html"}}`
	goServer   = `package main
%s
import ("fmt"; "net/http"; "os")
func main() {
	http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, %s) }))
}`
)

// hinted is a deployment that gets a hint, or several in a row.
type hinted struct {
	files    []string
	earlier  string // the flags of a version that serves before; empty: there is none
	flags    string
	hints    int
	isWorker bool // in the end, it runs and does not answer
}

func hintedDeployments() map[string]hinted {
	plainGo := fmt.Sprintf(goServer, "", `"answers"`)
	withC := fmt.Sprintf(goServer, "// char *text = \"answers\";\nimport \"C\"", "C.GoString(C.text)")
	python := strings.Replace(notepad, `"["`, `"answers ["`, 1)
	const process = "--driver process "
	return map[string]hinted{
		"node":       {files: []string{"package.json", "{}", "server.js", nodeServer}, hints: 1},
		"script":     {files: []string{"serve.js", nodeServer}, hints: 1},
		"dockerfile": {files: []string{"Dockerfile", "", "package.json", "{}", "server.js", nodeServer}, hints: 1},
		"boxed-site": {files: []string{"Dockerfile", "", "package.json", makesSite}, hints: 1},
		"boxed-go":   {files: []string{"Dockerfile", "", "cmd/a/a.go", plainGo}, hints: 1},
		"boxed-cgo":  {files: []string{"Dockerfile", "", "cmd/a/a.go", withC}, flags: "--mount data", hints: 1},
		"wasm-port":  {files: []string{"main.go", strings.Replace(plainGo, `os.Getenv("PORT")`, `max("3000", os.Getenv("NAME"))`, 1)}, flags: "--timeout 15s", hints: 1},
		"cgo":        {files: []string{"main.go", withC}, hints: 1},
		"built":      {files: []string{"Dockerfile", "", "serve.js", nodeServer}, flags: "--build true", hints: 2},
		"no-site":    {files: []string{"package.json", `{"scripts": {"build": "cp src/a serve.js"}}`, "src/a", nodeServer}, hints: 2},
		"no-install": {
			files: []string{"package.json", `{"scripts": {"build": "cp src/a serve.js"}}`, "src/a", nodeServer},
			flags: process + "--command 'node serve.js'", hints: 1,
		},
		"memory":  {files: []string{"app.py", "import time\nheld = b'x' * 140_000_000\ntime.sleep(3)" + python}, flags: process, hints: 1},
		"address": {files: []string{"app.py", strings.Replace(python, `environ["PORT"]`, `getenv("NAME", 0)`, 1)}, flags: process, hints: 1},
		"h2c":     {files: []string{"package.json", "{}", "server.js", strings.Replace(nodeServer, "http", "http2", 1)}, flags: process, hints: 1},
		"volume":  {files: []string{"app.py", python}, flags: process + "--env 'DB=$DATA_DIR/db'", hints: 1},
		"unmount": {files: []string{"app.py", python}, earlier: process + "--mount data", flags: process, hints: 1},
		"bot":     {files: []string{"notes", ""}, flags: process + "--command 'sleep 1000'", hints: 1, isWorker: true},
		"no-web": {
			files:   []string{"serve.js", nodeServer, "Procfile", "worker: sleep 1000"},
			earlier: process + "--command 'node serve.js'", flags: process, hints: 1, isWorker: true,
		},
		"knex": {
			files: []string{"package.json", "{}", "knexfile.js", "exports.development = {}", "server.js", `require("./knexfile")[process.env.NODE_ENV].client;` + nodeServer},
			flags: process, hints: 1,
		},
		"release": {
			files:   []string{"app.py", python, "Procfile", "release: touch data/schema"},
			earlier: process + "--mount data", flags: process + "--mount data --env NEEDS=data/schema", hints: 1,
		},
	}
}

// hint matches the end of a line that says which flags to add. Every hint has this form.
var hint = regexp.MustCompile(`(?m)^.*\badd (--.*)$`)

// TestRuntimeHints does what each message says, until the program answers.
//
//suite:long
func TestRuntimeHints(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "wasm,js,process")[0]
	var mu sync.Mutex
	var followed []string
	var running sync.WaitGroup
	all := hintedDeployments()
	turns := make(chan struct{}, 3) // a node takes few uploads at once
	for _, name := range slices.Sorted(maps.Keys(all)) {
		d := all[name]
		source := harness.SourceDir(t, d.files...)
		turns <- struct{}{}
		running.Go(func() {
			defer func() { <-turns }()
			hints, err := d.follow(n, name, source)
			if err != nil || len(hints) != d.hints {
				t.Errorf("%s, after %q: %v", name, hints, err)
			}
			mu.Lock()
			defer mu.Unlock()
			followed = append(followed, hints...)
		})
	}
	running.Wait()
	if t.Failed() {
		return
	}
	for name, d := range all {
		if d.isWorker {
			n.AwaitRunning(name, 1)
		} else {
			n.AwaitServed(name+"/", "answers")
		}
	}
	for _, pattern := range hintsInSource(t) {
		if !slices.ContainsFunc(followed, pattern.MatchString) {
			t.Errorf("no deployment follows the hint %s", pattern)
		}
	}
}

func (d hinted) follow(n *harness.Node, name, source string) (hints []string, err error) {
	run := func(flags string) (string, error) {
		words, err := exec.Command("sh", "-c", `printf '%s\n' --name `+name+" "+flags).Output()
		if err != nil {
			return "", err
		}
		return n.Operate(append([]string{"run", source}, strings.Split(strings.TrimSpace(string(words)), "\n")...)...)
	}
	if d.earlier != "" {
		if out, err := run(d.earlier); err != nil {
			return nil, fmt.Errorf("%w\n%s", err, out)
		}
	}
	fillIn := strings.NewReplacer("COMMAND", "'node serve.js'", "FILE", "serve.js")
	for flags := d.flags; ; {
		out, err := run(flags)
		found := hint.FindStringSubmatch(out)
		switch {
		case found == nil && err == nil:
			return hints, nil
		case found == nil || slices.Contains(hints, found[0]):
			return hints, fmt.Errorf("there is no new hint:\n%s", out)
		}
		hints, flags = append(hints, found[0]), flags+" "+fillIn.Replace(found[1])
	}
}

// hintsInSource returns a pattern for each hint of the runtime.
func hintsInSource(t *testing.T) (patterns []*regexp.Regexp) {
	verb := regexp.MustCompile(`%[sdw]`)
	harness.NoError(t, filepath.WalkDir("../../services/runtime", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return err
		}
		var s scanner.Scanner
		code := harness.ContentOf(t, name)
		s.Init(token.NewFileSet().AddFile(name, -1, len(code)), code, nil, 0)
		for _, kind, literal := s.Scan(); kind != token.EOF; _, kind, literal = s.Scan() {
			text, _ := strconv.Unquote(literal)                                   // empty for other tokens
			if line := strings.Trim(hint.FindString(text), "\t\")"); line != "" { // it may be in code for a guest
				patterns = append(patterns, regexp.MustCompile(verb.ReplaceAllString(regexp.QuoteMeta(line), ".*")))
			}
		}
		return nil
	}))
	if len(patterns) == 0 {
		t.Error("the source has no hints")
	}
	return patterns
}
