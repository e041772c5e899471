package build

import (
	"io"
	"os"
	"slices"
	"strings"
	"testing"
)

const (
	uvLock = `version = 1
[[package]]
name = "numpy"
version = "2.0.2"
source = { registry = "https://pypi.org/simple" }
resolution-markers = ["python_full_version < '3.10'"]
[[package]]
name = "numpy"
version = "2.2.0"
source = { registry = "https://pypi.org/simple" }
resolution-markers = ["python_full_version >= '3.11'", "python_full_version == '3.10.*'"]
[[package]]
name = "shop"
source = { editable = "." }
[[package]]
name = "tool"
version = "1"
source = { git = "https://git.example/tool#abc" }
`
	poetryLock = `[[package]]
name = "billing"
version = "1.0"
markers = {main = "sys_platform == 'linux'", dev = "python_version < '3.9'"}
[package.source]
type = "legacy"
url = "https://index.example/simple"
[[package]]
name = "local"
version = "1"
[package.source]
type = "directory"
url = "../local"
[[package]]
name = "twice"
version = "1"
[[package]]
name = "twice"
version = "2"
`
	pdmLock = `[[package]]
name = "uvicorn"
version = "0.30.0"
[[package]]
name = "uvicorn"
version = "0.30.0"
extras = ["standard"]
`
)

func TestLockFilesBecomeConstraints(t *testing.T) {
	for name, c := range map[string]struct {
		text       string
		want, open []string
	}{
		"uv": {uvLock, []string{
			"numpy==2.0.2; python_full_version < '3.10'",
			"numpy==2.2.0; python_full_version >= '3.11' or python_full_version == '3.10.*'",
		}, []string{"tool"}},
		"Poetry":           {poetryLock, []string{"billing==1.0"}, []string{"twice"}},
		"PDM":              {pdmLock, []string{"uvicorn==0.30.0"}, nil},
		"saved on Windows": {"\ufeff" + strings.ReplaceAll(pdmLock, "\n", "\r\n"), []string{"uvicorn==0.30.0"}, nil},
		"an option":        {"[[package]]\nname = '-i x'\nversion = '1'", nil, []string{"-i x"}},
	} {
		packages, err := parseLock(c.text)
		got, open := constraintsOf(packages)
		if err != nil || !slices.Equal(got, c.want) || !slices.Equal(open, c.open) {
			t.Errorf("%s: got %q, with %q open, %v; want %q, with %q open", name, got, open, err, c.want, c.open)
		}
	}
}

func TestLockFilesAreDetected(t *testing.T) {
	const python, node = "app.py|pyproject.toml=[project]\ndependencies=['a']|", "server.js|package.json={}|"
	for files, want := range map[string]struct{ build, leftOut string }{
		python + "uv.lock":                      {constraintsOption + " -- a", ""},
		python + "poetry.lock|pdm.lock":         {constraintsOption, "pdm.lock"},
		python + "uv.lock|requirements.txt":     {".python -r requirements.txt", "pyproject.toml, uv.lock"},
		node + "yarn.lock=# yarn lockfile v1":   {"npm install", ""},
		node + "yarn.lock=#\r\n__metadata:\r\n": {"yarn install", ""},
		node + "yarn.lock|package-lock.json":    {"npm ci", "yarn.lock"},
	} {
		d, err := detectIn(files, Wishes{Driver: "process"})
		leftOut, _, _ := strings.Cut(strings.Join(d.LeftOut, "\n"), ":")
		if err != nil || !strings.Contains(d.Build, want.build) || leftOut != want.leftOut {
			t.Errorf("%q: builds with %q and leaves out %q, %v; want %+v", files, d.Build, leftOut, err, want)
		}
	}
}

func TestBuildObeysItsLockFileOrFails(t *testing.T) {
	const own, fromGit = `pip install -c "$LOCKED_VERSIONS" .`, "[[package]]\nname = 'a'\nversion = '1'\ngit = 'x'\n"
	for _, c := range []struct{ command, lock, want string }{
		{"pip install" + constraintsOption, "[[package]]\nname = 'a'\nversion = '1'\n", ""},
		{"pip install" + constraintsOption, fromGit, "pip cannot follow uv.lock for a"},
		{own, fromGit, ""},
		{own, "[[", "uv.lock cannot be read"},
	} {
		dir := t.TempDir()
		root, err := os.OpenRoot(dir)
		if err != nil {
			t.Fatal(err)
		}
		defer root.Close()
		if err := root.WriteFile("uv.lock", []byte(c.lock), 0o600); err != nil {
			t.Fatal(err)
		}
		b := &Build{Work: dir, Log: io.Discard, root: root}
		b.Build = c.command
		_, err = b.provideConstraints()
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s with %q: got %v, want %q", c.command, c.lock, err, c.want)
		}
	}
}

func FuzzLockFile(f *testing.F) {
	for _, text := range []string{uvLock, poetryLock, pdmLock} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		packages, _ := parseLock(text)
		constraints, _ := constraintsOf(packages)
		for _, line := range constraints {
			if strings.ContainsAny(line, "\r\n\\$") || strings.Contains(" "+line, " -") {
				t.Errorf("pip would read more than a version in %q", line)
			}
		}
	})
}
