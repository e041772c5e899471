package build

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/erwik/erwik/internal/compute/runtime/bundle"
)

// tree makes files from "NAME" or "NAME=TEXT", with bars between them.
func tree(files string) fstest.MapFS {
	all := fstest.MapFS{}
	for file := range strings.SplitSeq(files, "|") {
		if name, text, _ := strings.Cut(file, "="); name != "" {
			all[name] = &fstest.MapFile{Data: []byte(text)}
		}
	}
	return all
}

func TestDetect(t *testing.T) {
	const express = `package.json={"scripts":{"start":"node a.js"}}|a.js=// handle errors`
	process, commanded := Wishes{Driver: "process"}, Wishes{Driver: "process", Command: true}
	for _, c := range []struct {
		files  string
		wishes Wishes
		want   string // in "DRIVER LANGUAGE MAIN; BUILD; START; HINT", or in the error
	}{
		{express + "|src/main.js", Wishes{Driver: "js", Build: "bundle"}, "js  ; bundle; ;"},
		{"main.go", Wishes{}, "add --driver process"},
		{"package.json={}|index.js=export default async () => 1", Wishes{}, "js  ; ; ;"},
		// As in release f1db717.
		{"Dockerfile|main.go|app.js|Procfile=web: x", Wishes{}, "wasm Go ; ; ;"},
		{"Dockerfile|main.go", Wishes{Driver: "container"}, "container Dockerfile ; ; ;"},
		{"Cargo.toml", process, "process Rust ; ; ;"},
		{"a.js|._a.js", Wishes{}, "js  ; ; ;"},
		{"a.js|index.js", Wishes{}, "js  ; ; ;"},
		{"package.json={}|index.js=function handle() {}", Wishes{}, "js  ; ; ;"},
		{"index.html|a.js=globalThis['handle'] = f", Wishes{}, "js  ; ; ; to serve it as a static site, add --driver static"},
		{"package.json=broken|app.py", commanded, "process  ; ; ;"},
		{express, commanded, "process  ; ; ; with --command, nothing is installed unless you add --build 'npm install'"},
		{"Dockerfile|" + express, Wishes{}, "container Dockerfile ; ; ; to run it as a Node.js app, outside a sandbox, add --driver process"},
		{"Dockerfile|cmd/a/a.go", Wishes{}, "add --driver wasm"},
		{"a.js|b.js", Wishes{}, "both a.js and b.js"},
		{"main.go", Wishes{Driver: "js"}, "nothing to run"},
		{"", process, "no files"},

		{express, Wishes{}, "found a Node.js app, which runs only outside a sandbox"},
		{express, Wishes{Driver: "wasm"}, "add --driver process"},
		{express + "|index.html", Wishes{}, "add --driver process"},
		{express + "|package-lock.json", process, "process  ; npm ci; node a.js;"},
		{express + "|Procfile=worker: w\r\nweb: node b.js\r\n", process, "; npm install; node b.js;"},
		{express, Wishes{Driver: "process", Build: "make"}, "; make; node a.js;"},
		{`package.json={"main":"./my app.js","scripts":{"build":"tsc"}}|my app.js`, process, "npm install && npm run build; node 'my app.js'"},
		{"package.json={", process, "read package.json"},
		{"app.py=app = Flask(__name__)|requirements.txt", process, "-r requirements.txt; python3 -m flask --app app.py run"},
		{"other.py|requirements.txt", process, "add --command COMMAND --build 'python3 -m pip"},
		{"cmd/a/a.go|go.mod", Wishes{}, "wasm Go cmd/a;"},
		{"cmd/a/a.go|lib.go=package lib", process, "process Go cmd/a;"},
		{"cmd/a/a.go|main.go=package main", Wishes{}, "wasm Go ;"},
		{"cmd/a/a.go|cmd/b/b.go", Wishes{}, "URL#HEAD:cmd/a"},
		{"index.html|a.js|b.js", Wishes{}, "static  ; ; ;"},
		{`index.html|index.js|package.json={"scripts":{"build":"vite build"}}`, Wishes{}, "static  ; npm install && npm run build; ;"},
		{"README", Wishes{Driver: "static"}, "needs index.html"},
		{"a.c", Wishes{Driver: "process", Build: "make", Command: true}, "process  ; make; ;"},
		{"Dockerfile", Wishes{Build: "make"}, "takes no --build"},
	} {
		packed := bundle.Reader(tree(c.files), ".")
		d, err := Detect(packed, ".", c.wishes)
		packed.Close()
		got := fmt.Sprintf("%s %s %s; %s; %s; %s", d.Driver, d.Language, d.Main, d.Build, d.Start, d.Hint)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s with %+v: %q, want %q", c.files, c.wishes, got, c.want)
		}
	}
}
