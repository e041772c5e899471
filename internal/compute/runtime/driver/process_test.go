package driver

import (
	"path/filepath"
	"slices"
	"testing"
)

func TestPathHasTheProgramsOfTheApp(t *testing.T) {
	modules, python := filepath.Join("app", "node_modules", ".bin"), filepath.Join("app", ".python", "bin")
	for built, want := range map[bool]string{
		false: SearchPath + ":" + modules,
		true:  modules + ":" + python + ":" + SearchPath,
	} {
		p := &Program{Built: built}
		if env, err := p.processDefaults("app"); err != nil || !slices.Contains(env, "PATH="+want) {
			t.Errorf("built %t: %q, %v", built, env, err)
		}
	}
}
