package driver

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/erwik/erwik/services/runtime/stray"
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

func TestScriptFromWindowsIsNamed(t *testing.T) {
	source, windows := t.TempDir(), &fstest.MapFile{Data: []byte("#!/bin/sh\r\ntrue\r\n")}
	if err := os.CopyFS(source, fstest.MapFS{"start.sh": windows, "unused.sh": windows, "good.sh": {Data: []byte("#!/bin/sh\n")}}); err != nil {
		t.Fatal(err)
	}
	var log strings.Builder
	warnOfLineEnds(&log, []string{"sh", "-c", "./good.sh && ./start.sh"}, stray.Snapshot(source))
	if got := log.String(); !strings.Contains(got, "start.sh has Windows line ends") || strings.Count(got, "\n") != 1 {
		t.Errorf("got %q", got)
	}
}
