package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/node/doctor"
)

func TestModuleVersion(t *testing.T) {
	for ofModule, want := range map[string]string{
		"":                                   release,
		"(devel)":                            release,
		"v0.0.0-20261221153534-1a1bee305ccd": release + "+g1a1bee305ccd",
		"v0.4.1-0.20261221153534-1a1bee305ccd+dirty": release + "+g1a1bee305ccd.dirty",
	} {
		if got := moduleVersion(ofModule); got != want || len(got) > events.MaxVersion {
			t.Errorf("%q gives %q, want %q", ofModule, got, want)
		}
	}
}

// TestVersionsAgree: the program, make, the Debian package, the chart and the changelog name the same release.
func TestVersionsAgree(t *testing.T) {
	t.Chdir("../..")
	for file, want := range map[string]string{
		"Makefile":                     "\nVERSION ?= $(shell deploy/version)\n",
		"deploy/debian/nfpm.yaml":      "\nversion: ${DEB_VERSION}\n",
		"deploy/helm/erwik/Chart.yaml": "\nversion: " + release + "\nappVersion: \"" + release + "\"\n",
		"CHANGELOG.md":                 "\n## " + release,
	} {
		if text, err := os.ReadFile(file); err != nil || !strings.Contains(string(text), want) {
			t.Errorf("%s lacks %q: %v", file, want, err)
		}
	}
	var printed strings.Builder
	run(t.Context(), []string{"version"}, func(string) string { return "" }, nil, &printed, &printed)
	ofMake := scriptOutput(t, "deploy/version")
	for _, v := range []string{strings.TrimPrefix(strings.TrimSpace(printed.String()), "erwik "), ofMake} {
		if number, _, _ := strings.Cut(v, "+"); number != release || shortVersion(v) != v {
			t.Errorf("the version %q is not one of %s, or too long", v, release)
		}
	}
	packer := filepath.Join(t.TempDir(), "packer") // in place of go run nfpm
	if err := os.WriteFile(packer, []byte("#!/bin/sh\necho \"$DEB_VERSION\"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("GO", packer)
	if got := scriptOutput(t, "deploy/debian/build", "erwik", "amd64", ofMake, "."); got != ofMake {
		t.Errorf("the package of %s has the version %s", ofMake, got)
	}
}

func scriptOutput(t *testing.T, script string, args ...string) string {
	t.Helper()
	if _, err := os.ReadFile(script); err != nil { // so that the result cache sees it
		t.Fatal(err)
	}
	out, err := exec.Command("bash", append([]string{script}, args...)...).Output()
	if err != nil {
		t.Fatalf("%s: %v", script, err)
	}
	return strings.TrimSpace(string(out))
}

// TestServeSaysOnceWhatItLacks holds both before and after make web-libs.
func TestServeSaysOnceWhatItLacks(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var log strings.Builder
	untilListening := writerFunc(func([]byte) { stop() })
	args := []string{"serve", "--listen", "127.0.0.1:0", "--data", t.TempDir()}
	untuned := func(name string) string { return map[string]string{"GOGC": "100", "GOMEMLIMIT": "off"}[name] }
	if status := run(ctx, args, untuned, nil, untilListening, &log); status != cli.ExitOK {
		t.Fatalf("status %d: %s", status, &log)
	}
	if got, want := strings.Count(log.String(), "has no visual editor"), len(doctor.BinaryFindings()); got != want {
		t.Errorf("the log says it %d times, want %d: %s", got, want, &log)
	}
}
