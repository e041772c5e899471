//go:build compat

package compat

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// mustDiffer lists the tests of the last release that must fail now, by a text in each of their messages, logs
// included. Any other complaint of such a test still counts.
var mustDiffer = map[string]struct {
	reason     string
	complaints []string
}{
	"TestScripts/usage": {
		reason:     "--join takes a host without a port, and then asks for the token",
		complaints: []string{"no match for `--join \"127.0.0.1\": want HOST:PORT`"},
	},
	"TestScripts/notion": {
		reason:     "a database becomes pages with properties, and a pages block in place of its table",
		complaints: []string{"stdout and tasks.md differ"},
	},
	"TestBan": {
		reason:     "a node may ban its sponsor, which then hears of no further ban",
		complaints: []string{"e2 bans the node through which it joined: <nil> banned e1", "e3 is gone from e1"},
	},
	"TestRemedyForFoundersBackup": {
		reason:     "the founder's old key is banned, where all nodes needed new keys",
		complaints: []string{`no "found a new one" in`},
	},
	"TestRemedyForDamagedAttachment": {
		reason:     `doctor calls a damaged file "missing at this node", like any other that lacks bytes`,
		complaints: []string{"海报.png is missing at this node"},
	},
}

// coreScripts are those that CI has the time for.
var coreScripts = []string{"access", "backup", "doctor", "mesh", "page", "token"}

// commandTests matches the release's integration tests that are about commands. The others need a browser, a
// container engine or a long compilation, or are about load and faults.
const commandTests = `^Test(Manual|Doctor|Ban|ScheduledBackups|WebhookCommands|MailThroughExim|Remed.*|Recover.*|Restored.*|Eras.*|` +
	`MemberJoinsWithoutToken|JoinIsRefused|Import.*|Farm.*|Robin|RootKeepsOwners|SharedNetwork|Services|ServiceTools|` +
	`MessagesDriveServices|MessagesOfAForgottenNodeCanBeFinished|` +
	`Runtime(Versions|Page|Roles|Volume|Process|Scripts|Stop|ScriptFaults|Redeploy))$`

// handOver is added to the tests of a release's cmd/erwik. Their binary acts as the command if it is called erwik;
// this makes it become another one. Of the environment, the scripts pass on only PATH.
const handOver = `package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
)

func init() {
	if filepath.Base(os.Args[0]) != "erwik" {
		return
	}
	binary, err := exec.LookPath("erwik-under-test")
	if err == nil {
		err = syscall.Exec(binary, os.Args, os.Environ())
	}
	panic(err)
}
`

// releasedSuite is the compiled tests of one package of a release.
type releasedSuite struct{ binary, dir string }

// suite compiles the tests of a package, with one more file unless that is empty.
func (r release) suite(t *testing.T, pkg, added string) releasedSuite {
	dir := filepath.Join(r.source, pkg)
	name := fmt.Sprintf("%s-%s-%.8x.test", r.commit, runtime.Version(), sha256.Sum256([]byte(pkg+added)))
	binary := harness.KeptForRelease(t, name, func(path string) {
		files := map[string]string{}
		if added != "" {
			files["added_test.go"] = harness.PlainFile(t, added)
		}
		overlay, err := json.Marshal(struct{ Replace map[string]string }{files})
		harness.NoError(t, err)
		tool(t, dir, "go", "test", "-c", "-tags=foreign", "-vet=off", "-buildvcs=false", "-ldflags=-s -w", "-overlay", harness.PlainFile(t, string(overlay)), "-o", path)
	})
	return releasedSuite{binary, dir}
}

func (r release) scripts(t *testing.T) releasedSuite { return r.suite(t, "cmd/erwik", handOver) }

// run runs one test against a binary.
func (s releasedSuite) run(t *testing.T, test, binary string) (output string, passed bool) {
	links := t.TempDir()
	harness.NoError(t, os.Symlink(binary, filepath.Join(links, "erwik-under-test")))
	pattern := "^" + strings.ReplaceAll(test, "/", "$/^") + "$"
	cmd := exec.CommandContext(t.Context(), s.binary, "-test.v", "-test.timeout=10m", "-test.run", pattern)
	cmd.Dir = s.dir
	cmd.Env = append(cmd.Environ(), "ERWIK_BINARY="+binary, "PATH="+links+":"+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	return string(out), err == nil && strings.Contains(string(out), "--- PASS: "+test+" ")
}

// check runs each test against the binary under test.
func (s releasedSuite) check(t *testing.T, tests []string) {
	if len(tests) == 0 {
		t.Fatal("found no tests in", s.dir)
	}
	for _, test := range tests {
		t.Run(test, func(t *testing.T) {
			t.Parallel()
			output, passed := s.run(t, test, harness.Binary())
			difference, listed := mustDiffer[test]
			if !listed && !passed {
				t.Errorf("a test of %s fails. Mend the break, or give the reason in mustDiffer:\n%s", lastRelease, output)
			}
			if listed && (passed || !complainsOnlyOf(output, difference.complaints)) {
				t.Errorf("it should fail, and only because %s:\n%s", difference.reason, output)
			}
		})
	}
}

// testMessage matches the beginning of each message of a test.
var testMessage = regexp.MustCompile(`(?m)^ +\w+\.go:\d+: `)

// complainsOnlyOf reports whether the output of a test has just one message for each text.
func complainsOnlyOf(output string, texts []string) bool {
	return slices.EqualFunc(testMessage.Split(output, -1)[1:], texts, strings.Contains)
}

// TestCompatCommands runs the last release's own tests of commands against the binary under test.
func TestCompatCommands(t *testing.T) {
	t.Parallel()
	r := buildRelease(t, lastRelease)
	scripts := r.scripts(t)
	if output, passed := scripts.run(t, "TestScripts/usage", "/bin/false"); passed {
		t.Fatalf("the scripts do not use the binary that they are given:\n%s", output)
	}
	files, err := filepath.Glob(filepath.Join(scripts.dir, "testdata", "*", "*.txtar"))
	harness.NoError(t, err)
	var tests []string
	for _, file := range files {
		if filepath.Base(filepath.Dir(file)) == "examples" { // those only prepare the examples of the help
			continue
		}
		name := strings.TrimSuffix(filepath.Base(file), ".txtar")
		if *thorough || slices.Contains(coreScripts, name) {
			tests = append(tests, "TestScripts/"+name)
		}
	}
	scripts.check(t, tests)
	if !*thorough {
		return
	}
	for _, pkg := range []string{"integration", "integration/foreign"} {
		suite := r.suite(t, pkg, "")
		list := tool(t, suite.dir, "env", "ERWIK_BINARY="+harness.Binary(), suite.binary, "-test.list", commandTests)
		suite.check(t, strings.Fields(list))
	}
}
