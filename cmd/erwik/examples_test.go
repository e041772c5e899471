package main

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/emersion/go-smtp"
	"github.com/rogpeppe/go-internal/testscript"
	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/lib/timing"
)

const exampleScripts = "testdata/examples/*.txtar"

func newRoot() *cobra.Command { return assemble(&cli.Env{Getenv: func(string) string { return "" }}) }

// eachCommand visits a command and all below it.
func eachCommand(c *cobra.Command, visit func(*cobra.Command)) {
	if !c.IsAdditionalHelpTopicCommand() {
		visit(c)
	}
	for _, sub := range c.Commands() {
		eachCommand(sub, visit)
	}
}

// examplesInHelp returns the examples that a command prints with --help.
func examplesInHelp(path string) (lines []string) {
	var help strings.Builder
	root := newRoot()
	root.SetOut(&help)
	root.SetArgs(append(strings.Fields(path), "--help"))
	if root.Execute() != nil {
		return nil
	}
	_, examples, _ := strings.Cut(help.String(), "\nExamples:\n")
	examples, _, _ = strings.Cut(examples, "\n\n")
	for line := range strings.Lines(examples) {
		lines = append(lines, strings.TrimSpace(line))
	}
	return lines
}

// TestEachCommandHasAnExample: and a script of TestExamples runs each line of it.
func TestEachCommandHasAnExample(t *testing.T) {
	files, err := filepath.Glob(exampleScripts)
	if err != nil {
		t.Fatal(err)
	}
	step := regexp.MustCompile(`(?m)^example (?:-await |-until '[^']*' )?(.*)$`)
	var run []string
	for _, file := range files {
		script, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range step.FindAllStringSubmatch(string(script), -1) {
			run = append(run, examplesInHelp(match[1])...)
		}
	}
	for _, top := range newRoot().Commands() {
		eachCommand(top, func(c *cobra.Command) {
			lines := examplesInHelp(strings.TrimPrefix(c.CommandPath(), "erwik "))
			if len(lines) == 0 {
				t.Errorf("%s has no example; add one to examples.sh", c.CommandPath())
			}
			for _, line := range lines {
				if !slices.Contains(run, line) {
					t.Errorf("%s: no script in %s runs: %s", c.CommandPath(), exampleScripts, line)
				}
			}
		})
	}
}

// TestExamples runs the examples of the help in a shell. Besides those of TestScripts, its scripts have these commands:
//
//	example COMMAND                 runs all examples of the command; each must succeed
//	example -await COMMAND          repeats each until it succeeds
//	example -until PATTERN COMMAND  leaves each running, once it has printed that
//	standin TEXT VALUE              replaces a text in the examples from now on, such as a host or an ID
//	capture NAME PATTERN            sets $NAME to the group of the pattern in the last output
//	webserver NAME FILE             answers all requests to the URL $NAME with the file
//	mailserver NAME                 accepts all mail at the URL $NAME
func TestExamples(t *testing.T) {
	params := scriptParams(t, exampleScripts)
	setUp := params.Setup
	params.Setup = func(e *testscript.Env) error {
		e.Values["standins"] = map[string]string{}
		e.Setenv("ERWIK_NODE", "none")          // never the default port: a real node may be there
		e.Setenv("ERWIK_LISTEN", "127.0.0.1:0") // likewise
		return setUp(e)
	}
	params.Cmds["example"] = runExamples
	params.Cmds["standin"] = setStandIn
	params.Cmds["capture"] = capture
	params.Cmds["webserver"] = startWebServer
	params.Cmds["mailserver"] = startMailServer
	testscript.Run(t, params)
}

func runExamples(ts *testscript.TestScript, neg bool, args []string) {
	flags := flag.NewFlagSet("example", flag.ContinueOnError)
	await, until := flags.Bool("await", false, ""), flags.String("until", "", "")
	ts.Check(flags.Parse(args))
	lines := examplesInHelp(strings.Join(flags.Args(), " "))
	if neg || len(lines) == 0 {
		ts.Fatalf("usage: example [-await | -until PATTERN] COMMAND, which must have examples")
	}
	for _, line := range lines {
		for text, value := range ts.Value("standins").(map[string]string) {
			line = strings.ReplaceAll(line, text, value)
		}
		ts.Logf("$ %s", line)
		switch {
		case *until != "":
			runUntil(ts, line, regexp.MustCompile(*until))
		case *await:
			timing.Eventually(ts.Value("test").(testing.TB), line, func() error { return runLine(ts, line) })
		default:
			ts.Check(runLine(ts, line))
		}
	}
}

// shell returns the command for a line, with the script's environment and its file "input" on standard input.
func shell(ts *testscript.TestScript, line string) *exec.Cmd {
	cmd := exec.Command("bash", "-o", "pipefail", "-c", line)
	cmd.Dir = ts.MkAbs(".")
	for _, name := range strings.Fields("PATH HOME TMPDIR GOGC ERWIK_NODE ERWIK_LISTEN ERWIK_AUTHOR ERWIK_SECRET") {
		cmd.Env = append(cmd.Env, name+"="+ts.Getenv(name))
	}
	if input, err := os.ReadFile(ts.MkAbs("input")); err == nil {
		cmd.Stdin = bytes.NewReader(input)
	}
	return cmd
}

func runLine(ts *testscript.TestScript, line string) error {
	var messages bytes.Buffer
	cmd := shell(ts, line)
	cmd.Stdout, cmd.Stderr = ts.Stdout(), io.MultiWriter(ts.Stderr(), &messages)
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%w: %s", err, &messages)
	}
	return nil
}

// runUntil keeps the input of the command open, because some end with it.
func runUntil(ts *testscript.TestScript, line string, pattern *regexp.Regexp) {
	output, err := os.CreateTemp(ts.MkAbs("."), "output")
	ts.Check(err)
	defer output.Close()
	cmd := shell(ts, "exec "+line)
	first := cmd.Stdin
	cmd.Stdin, cmd.Stdout, cmd.Stderr = nil, output, output
	input, err := cmd.StdinPipe()
	ts.Check(err)
	ts.Check(cmd.Start())
	ts.Defer(func() {
		cmd.Process.Signal(syscall.SIGTERM)
		cmd.Wait()
	})
	if first != nil {
		_, err = io.Copy(input, first)
		ts.Check(err)
	}
	timing.Eventually(ts.Value("test").(testing.TB), line, func() error {
		if text := ts.ReadFile(output.Name()); !pattern.MatchString(text) {
			return fmt.Errorf("no %q in %q", pattern, text)
		}
		return nil
	})
}

func setStandIn(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: standin TEXT VALUE")
	}
	ts.Value("standins").(map[string]string)[args[0]] = args[1]
}

func capture(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: capture NAME PATTERN")
	}
	match := regexp.MustCompile("(?m)" + args[1]).FindStringSubmatch(ts.ReadFile("stdout"))
	if len(match) != 2 {
		ts.Fatalf("the output has no match of %q with one group", args[1])
	}
	ts.Setenv(args[0], match[1])
}

func startWebServer(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: webserver NAME FILE")
	}
	body := ts.ReadFile(args[1])
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, body) }))
	ts.Defer(server.Close)
	ts.Setenv(args[0], server.URL)
	ts.Setenv(args[0]+"_address", server.Listener.Addr().String())
}

// serveAsGuest is a program that the process driver can run.
func serveAsGuest() {
	hello := func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "hello\n") }
	fmt.Fprintln(os.Stderr, http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), http.HandlerFunc(hello)))
	os.Exit(cli.ExitFailed)
}

// mailSink is an SMTP session that accepts and drops all mail.
type mailSink struct{}

func (mailSink) Mail(string, *smtp.MailOptions) error { return nil }

func (mailSink) Rcpt(string, *smtp.RcptOptions) error { return nil }

func (mailSink) Data(io.Reader) error { return nil }

func (mailSink) Reset() {}

func (mailSink) Logout() error { return nil }

func startMailServer(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: mailserver NAME")
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	ts.Check(err)
	server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) { return mailSink{}, nil }))
	go server.Serve(listener)
	ts.Defer(func() { server.Close() })
	ts.Setenv(args[0], "smtp://"+listener.Addr().String())
}
