package build

import (
	"strings"
	"testing"
)

func TestOwnPackagesAreNotLookedUp(t *testing.T) {
	const (
		needs   = "[project]\ndependencies=['Our_Lib[x]>=1']\n"
		local   = "[tool.uv.sources]\nour-lib={path='lib'}\n"
		index   = "[[tool.uv.index]]\nurl='https://own.example'\n"
		poetry  = "[tool.poetry.dependencies]\n"
		source  = "[[tool.poetry.source]]\nname='own'\nurl='https://own.example'\n"
		named   = "own source for our-lib"
		unnamed = "own source for packages"
		plain   = ".python -- 'Our_Lib"
		own     = "--index-url https://own.example --"
	)
	for _, c := range [][2]string{
		{needs + local, named},
		{needs + local + "|requirements.txt=our.lib==1 \\", named},
		{needs + local + "|requirements.txt=-e .", named},
		{needs + local + "|requirements.txt=-r other.txt", named},
		{needs + local + "|requirements.txt=./lib", "-r requirements.txt"},
		{needs + "[tool.uv.sources]\nlinter={git='x'}", plain},
		{"[project]\ndynamic=['dependencies']\n" + local, named},
		{needs + index, unnamed},
		{needs + index + "explicit=true", plain},
		{needs + index + "default=true", own},
		{needs + index + "|requirements.txt=-i https://own.example\nour-lib", "-r requirements.txt"},
		{needs + "|uv.toml=[pip]\nfind-links=['wheels']", unnamed},
		{needs + "[[tool.pdm.source]]\nname='own'\nurl='https://own.example'", unnamed},
		{needs + poetry + "our-lib={path='lib'}", named},
		{poetry + "our-lib=[{version='1',source='own'}]\n" + source + "priority='explicit'", named},
		{poetry + "our-lib='1'\n" + source, own},
		{poetry + "our-lib='1'\n" + source + "priority='supplemental'", unnamed},
	} {
		files := "app.py|pyproject.toml=" + c[0]
		d, err := detectIn(files, Wishes{Driver: "process"})
		got := d.Build
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c[1]) {
			t.Errorf("%q: %q, want %q", c[0], got, c[1])
		}
		if _, err := detectIn(files, Wishes{Driver: "process", Build: "make"}); err != nil {
			t.Errorf("%q with --build: %v", c[0], err)
		}
	}
}
