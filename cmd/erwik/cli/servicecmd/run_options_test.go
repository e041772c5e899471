package servicecmd

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

func TestServiceName(t *testing.T) {
	for source, want := range map[string]string{
		"https://git.example:8443/team/Shop_API.git/": "shop-api", "git@git.example:a.git#v2": "a", "file:///a#main:cmd/web": "web",
		"wiki:Tools/Unit converter#0123abcd": "unit-converter", "image:registry.example:5000/web:1.2": "web", "hello.wasm": "hello",
	} {
		if got := serviceName(source); got != want {
			t.Errorf("%s: %q, want %q", source, got, want)
		}
	}
}

func TestServiceFile(t *testing.T) {
	for text, want := range map[string]string{
		"\ufeffmin = 6\r\nper_node = true\r\ncost = 2\r\n[env]\r\nA = 1\r\nB = 'file'": "6 6 true 3 map[A:1 B:flag]",
		"min = 3\nmax = 2": "max: want", "mni = 1": `unknown key "mni"`, "memory = 128": "such as 128MiB", "timeout = 30": "such as 30s",
		"env = {V = 1.10}": "in quotes", "env = ['PORT=1']": "sets PORT", "[[sidecars]]\ncmd = 'a'": `unknown field "cmd"`,
	} {
		var options runOptions
		file, flags := filepath.Join(t.TempDir(), "service.toml"), new(pflag.FlagSet)
		options.flags(flags)
		if err := errors.Join(os.WriteFile(file, []byte(text), 0o600), flags.Parse([]string{"--file", file, "--cost=3", "--env=B=flag"})); err != nil {
			t.Fatal(err)
		}
		s, err := options.resolve(flags, "wiki:A")
		if got := fmt.Sprint(s.Min, s.Max, s.PerNode, s.Cost, s.Env, err); !strings.Contains(got, want) {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
}
