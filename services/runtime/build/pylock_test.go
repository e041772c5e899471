package build

import (
	"os/exec"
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
		python + "uv.lock":                      {constraintsOption + " -- a ||", ""},
		python + "poetry.lock|pdm.lock":         {skipLock + " poetry.lock", "pdm.lock"},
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

func TestOutdatedLockFileWarns(t *testing.T) {
	shims := t.TempDir()
	if err := provideShims(shims); err != nil {
		t.Fatal(err)
	}
	for locked, want := range map[string]string{"true": "", "false": "warning: the install with uv.lock has failed"} {
		build := exec.Command("sh", "-c", orUnlocked(locked, "uv.lock", "true"))
		build.Env = []string{"PATH=" + shims}
		out, err := build.Output()
		if got, _, _ := strings.Cut(string(out), ","); err != nil || got != want {
			t.Errorf("after %s: got %q, %v; want %q", locked, got, err, want)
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
