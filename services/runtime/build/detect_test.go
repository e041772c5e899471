package build

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/erwik/erwik/services/runtime/bundle"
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
		// As in release 0.3.0.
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
		{"Procfile=worker: w", process, "process  ; ; w;"},
		{"Procfile=worker: w", Wishes{}, "found a Procfile, which runs only outside a sandbox"},
		{express + "|Procfile=worker: w", process, "; npm install; w;"},
		{express + "|Procfile=worker: w", Wishes{Driver: "process", Calls: true}, "; npm install; node a.js;"},
		{"Procfile=worker: w", Wishes{Driver: "process", Calls: true}, "has no line web:, and this service takes calls"},
		{"Procfile=clock: c", process, "has no line web: or worker:"},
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
		{"Dockerfile|cmd/a/a.go|go.mod=require github.com/mattn/go-sqlite3 v1", Wishes{}, "add --driver process"},

		{`a.config.js=export default function () {}|package.json={"scripts":{"build":"node b","start":"node b --watch"}}`, Wishes{}, "static  ; npm install && npm run build; ;"},
		{`package.json={"scripts":{"build":"npx @11ty/eleventy","start":"npx @11ty/eleventy --serve --quiet"}}`, Wishes{}, "static  ;"},
		{`package.json={"scripts":{"build":"astro build","start":"astro dev"}}`, process, "astro dev; to serve it as a static site"},
		{`package.json={"scripts":{"build":"vite build","start":"vite build && node s"}}`, Wishes{}, "found a Node.js app"},
		{`package.json={"scripts":{"build":"next build"}}|next.config.mjs=  output: 'export',`, Wishes{}, "static  ;"},
		{`package.json={"scripts":{"build":"next build","start":"next start"},"dependencies":{"next":"^16.1"}}`, process, "'scripts.build=next build --webpack' &&"},
		{`package.json={"scripts":{"build":"next build --turbopack","start":"x"},"dependencies":{"next":"15"}}`, process, "'scripts.build=next build' &&"},
		{"cmd/main.go|lib.go=package lib", Wishes{}, "wasm Go cmd;"},
		{"Dockerfile|manage.py=DJANGO_SETTINGS_MODULE", Wishes{}, "to run it as a Python app"},
		{"manage.py=DJANGO_SETTINGS_MODULE", process, "; python3 manage.py runserver"},
		{"Procfile=release: r\rweb: w\r", process, "; w;"},
		{"pyproject.toml=```", process, "pyproject.toml cannot be read"},
		{"hugo.toml|content/a.md", Wishes{}, "static  ; hugo; ;"},
		{"hugo.toml|index.html", Wishes{}, "static  ; ; ;"},
		{"mkdocs.yml|app.py", Wishes{}, "found a Python app"},
		{"index.html|pyproject.toml=[project.scripts]\na='a:b'", Wishes{}, "static  ; ; ;"},
		{express + "|pnpm-lock.yaml=lockfileVersion: '6.0'", process, "--package pnpm@8 --call 'pnpm install"},
		{`server.js|package-lock.json|pnpm-lock.yaml|package.json={"packageManager":"pnpm@10.1.0+sha512.a"}`, process, "pnpm@10.1.0 --call"},
		{"main.py=api = FastAPI()|pyproject.toml=\ufeff[project]\r\ndependencies=['a>=1', 'b']", process, ".python -- 'a>=1' b; python3 -m uvicorn main:api"},
		{"pyproject.toml=[project.scripts]\nshop='shop:main'", process, ".python .; shop;"},
		{"app.py|pyproject.toml=[tool.ruff]", process, "process  ; ; python3 app.py;"},
		{"app.py|pyproject.toml=[tool.poetry.dependencies]\npython='^3'\na='^0.2.1'\nb={version='~1.2',extras=['x','y']}\nc='*'\nd='2.0'", process, "-- 'a>=0.2.1,<0.3' 'b[x,y]>=1.2,<1.3' c d==2.0;"},
		{"app.py|pyproject.toml=[tool.poetry.dependencies]\na={git='x'}", process, ".python .;"},
		{"app.py=Flask(\nif __name__ == '__main__':\r\n  with a:\r\n    create()\r\n  app.run(\r\n    port=1\r\n  )\r\n", process, `run_path("app.py"`},
		{"Dockerfile", Wishes{Build: "make"}, "takes no --build"},
	} {
		d, err := detectIn(c.files, c.wishes)
		got := fmt.Sprintf("%s %s %s; %s; %s; %s", d.Driver, d.Language, d.Main, d.Build, d.Start, d.Hint)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s with %+v: %q, want %q", c.files, c.wishes, got, c.want)
		}
	}
}

func detectIn(files string, wishes Wishes) (Detection, error) {
	packed := bundle.Reader(tree(files), ".")
	defer packed.Close()
	return Detect(packed, ".", wishes)
}

func TestWhatIsLeftOutIsNamed(t *testing.T) {
	for files, want := range map[string][]string{
		"Procfile=\ufeff# a\r\nrelease: r\r\n\r\nweb: w\r\n|requirements.txt":        nil,
		"Procfile=web: first\nworker: a\nweb: second":                                {`"web: first"`, `"worker: a"`},
		"Procfile=worker: a\nclock: c":                                               {`"clock: c"`},
		"main.go|Procfile=release: bin/migrate":                                      {`"release: bin/migrate"`},
		`server.js|bun.lockb|.nvmrc|fly.toml|package.json={"engines":{"node":"22"}}`: {"fly.toml:", "bun.lockb:", ".nvmrc:", "Node.js 22"},
		"app.py|Pipfile|pyproject.toml=[":                                            {"pyproject.toml, Pipfile:", "cannot be read"},
		"app.py=Flask(\nif __name__ == '__main__':\n db.drop_all()\n app.run()":      {"__main__ in app.py"},
		"app.py=Flask(\nif __name__ == '__main__':\n app.run()":                      nil,
	} {
		d, err := detectIn(files, Wishes{Driver: "process"})
		if err != nil || !slices.EqualFunc(d.LeftOut, want, strings.Contains) {
			t.Errorf("%q: %q, %v", files, d.LeftOut, err)
		}
	}
}

func FuzzDetect(f *testing.F) {
	f.Add("Flask(\nif __name__ == '__main__':\n a\n app.run()", "[tool.poetry.dependencies]\na='^0.0'", "web: a\nrelease: b")
	f.Fuzz(func(t *testing.T, script, project, processes string) {
		texts := map[string]string{"app.py": script, pyprojectFile: project, procfile: processes}
		s := source{Outline: bundle.Outline{Names: slices.Collect(maps.Keys(texts)), Texts: texts}, Wishes: Wishes{Driver: "process"}}
		d, err := s.detect()
		if err != nil || d.Start == "" || strings.Contains(d.Build, "\n") || len(s.leftOut(d)) > 2*maxProcfileLines {
			t.Errorf("%+v, %v", d, err)
		}
	})
}
