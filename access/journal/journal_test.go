package journal

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

func TestSurvivesARestartAndABrokenLine(t *testing.T) {
	dir := t.TempDir()
	j := New(dir)
	j.Add(Entry{Kind: Login, User: "ann", Agent: "浏览器\n"})
	if !j.spend("a") || j.spend("a") {
		t.Fatal("a code should be unused once")
	}
	file := filepath.Join(dir, FileName)
	content, _ := os.ReadFile(file)
	if err := os.WriteFile(file, append(content, `{"kind":"lo`...), 0o600); err != nil {
		t.Fatal(err)
	}
	New(dir).spend("b")

	j = New(dir)
	if logins := j.loginsOf("ann"); len(logins) != 1 || logins[0].Agent != "浏览器\n" || j.spend("a") || j.spend("b") {
		t.Errorf("after two restarts, a code is unused, or the logins are %+v", logins)
	}
}

func TestIsBounded(t *testing.T) {
	dir := t.TempDir()
	j := New(dir)
	j.Add(Entry{Kind: Login, User: "ann"})
	for i := range 2 * maxLoginsOfUser {
		j.keep(Entry{Kind: Login, User: "bob", Text: fmt.Sprint(i)})
	}
	for range 3 * maxFailures {
		j.Add(Entry{Kind: Failure})
	}
	content, _ := os.ReadFile(filepath.Join(dir, FileName))
	if lines := bytes.Count(content, []byte("\n")); lines > 2*(maxFailures+maxLoginsOfUser+1)+spareLines+1 {
		t.Errorf("the file has %d lines", lines)
	}
	j = New(dir)
	bob := j.loginsOf("bob")
	if len(j.loginsOf("ann")) != 1 || len(bob) != maxLoginsOfUser || bob[0].Text != fmt.Sprint(maxLoginsOfUser) {
		t.Errorf("ann's login is displaced, or bob has %d from %+v on", len(bob), bob[0])
	}
	for i := range maxLogins + maxCodes {
		j.keep(Entry{Kind: Login, User: fmt.Sprint(i)})
		j.keep(Entry{Kind: code})
	}
	for kind, want := range map[Kind]int{Login: maxLogins, Failure: maxFailures, code: maxCodes} {
		if have := len(j.entries[kind]); have != want {
			t.Errorf("%d entries of the kind %s, want %d", have, kind, want)
		}
	}
}

func TestGoesOnWithoutItsFile(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "missing")
	j := New(dir)
	if !j.spend("a") || j.spend("a") || len(j.Findings()) != 1 {
		t.Fatalf("a code works twice, or the findings are %+v", j.Findings())
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	j.Add(Entry{Kind: Login})
	if len(j.Findings()) != 0 || New(dir).spend("a") {
		t.Errorf("the file has not caught up: %+v", j.Findings())
	}
}
