//go:build linux

// Command bench measures erwik beside its peers and the limits of the bare operations, and writes one report.
// The exit status is 1 if a part or a guard fails, or a target is missed.
//
//	go run ./integration/bench -erwik bin/erwik [-only saves,views] [-out FILE]
//
// table.go lists the parts. ERWIK_CORPUS may name a folder with tldr-pages.bundle and notes/; without it,
// input of about the same size is generated.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"time"
)

// bench is one run.
type bench struct {
	erwik, dir string
	base       string // another build, for the part quick
	rounds     int
	pages      int // to which the part growth grows
	length     time.Duration
	missed     int
	corpus     string                // "": input is generated
	wiki       string                // the pages of the part sweep; "": copies of the notes
	match      string                // chooses the calls of the part sweep
	sweepFile  string                // gets the cost of each call of the part sweep
	part       string                // the name of the running one
	headlines  [headlineCount]string // rows, in Markdown
	rows       strings.Builder       // of the running part, in Markdown
	text       strings.Builder       // below those rows
	sections   strings.Builder       // of the finished parts

	generatorCore   int // on which generators of load run; -1: all
	internetOptions internetOptions
}

func main() {
	if len(os.Args) == 4 && os.Args[1] == "limit" {
		fmt.Fprintln(os.Stderr, serveLimit(os.Args[2], os.Args[3]))
		os.Exit(1)
	}
	if len(os.Args) == 3 && (os.Args[1] == "pour" || os.Args[1] == "dribble") {
		run := map[string]func(string) error{"pour": runPour, "dribble": runDribble}[os.Args[1]]
		if err := run(os.Args[2]); err != nil {
			fmt.Fprintln(os.Stderr, os.Args[1]+":", err)
			os.Exit(1)
		}
		return
	}
	b := &bench{generatorCore: -1, corpus: os.Getenv("ERWIK_CORPUS")}
	only, out := "", ""
	flag.StringVar(&b.erwik, "erwik", "bin/erwik", "the binary")
	flag.StringVar(&b.base, "base", "", "the binary that -only quick compares with")
	flag.IntVar(&b.rounds, "rounds", 3, "alternating rounds of each comparison")
	flag.IntVar(&b.pages, "pages", 400_000, "to which -only growth grows a wiki")
	flag.StringVar(&b.wiki, "wiki", "", "folder of Markdown files on which -only sweep runs, in place of the notes")
	flag.StringVar(&b.sweepFile, "calls", "", "file that gets the costs of all calls of the sweep, as CSV")
	flag.StringVar(&b.match, "match", "", "regular expression that chooses calls of the sweep by their names")
	flag.DurationVar(&b.length, "length", time.Second, "of one round")
	flag.StringVar(&only, "only", "", "comma-separated parts to run instead of the usual ones")
	flag.StringVar(&out, "out", "", "file that gets the figures as a table of Markdown")
	b.internetOptions.addFlags()
	flag.Parse()
	if err := b.run(only, out); err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

// run goes on after a part has failed, and rewrites the report after each part.
func (b *bench) run(only, out string) error {
	parts, err := choose(b.parts(), only)
	if err != nil {
		return err
	}
	if b.rounds < 1 || b.length < 100*time.Millisecond {
		return errors.New("-rounds must be at least 1, and -length at least 100ms")
	}
	if b.erwik, err = filepath.Abs(b.erwik); err != nil {
		return err
	}
	_, err = exec.LookPath(b.erwik)
	if err = errors.Join(err, checkNeeds(parts)); err != nil {
		return err
	}
	var failures []error
	for _, p := range parts {
		failures = append(failures, b.runPart(p))
		if out != "" {
			failures = append(failures, os.WriteFile(out, []byte(b.report()), 0o644))
		}
	}
	if at := slices.Index(b.headlines[:], ""); only == "" && at >= 0 {
		failures = append(failures, fmt.Errorf("no row begins with the headline %q", headlines()[at].work))
	}
	if b.missed > 0 {
		failures = append(failures, fmt.Errorf("targets missed and guards failed: %d", b.missed))
	}
	return errors.Join(failures...)
}

// runPart runs a part in a folder of its own.
func (b *bench) runPart(p part) (err error) {
	begin := time.Now()
	b.part = p.name
	defer func() {
		if caught := recover(); caught != nil {
			err = fmt.Errorf("panic: %v\n%s", caught, debug.Stack())
		}
		if b.endSection(p, err != nil); err != nil {
			err = fmt.Errorf("%s: %w", p.name, err)
			fmt.Println(err)
		}
		fmt.Printf("== %s took %.0f s\n", p.name, time.Since(begin).Seconds())
	}()
	if b.dir, err = os.MkdirTemp("", "erwik-bench-"); err != nil {
		return err
	}
	defer os.RemoveAll(b.dir)
	return p.run()
}

func (b *bench) node(name string, args ...string) (*process, error) {
	args = append([]string{"serve", "--listen", "127.0.0.1:0", "--data", filepath.Join(b.dir, name), "--name", name, "--log-level", "warn"}, args...)
	return start(true, b.erwik, args...)
}

func (b *bench) limit(what string) (*process, error) { return b.limitOf(what, b.dir) }

// limitOf starts the other side of a comparison on a folder.
func (b *bench) limitOf(what, dir string) (*process, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	return start(false, self, "limit", what, dir)
}

func run(name string, args ...string) error {
	out, err := exec.Command(name, args...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, out)
	}
	return nil
}
