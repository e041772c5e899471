package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

// program is the compiled tests of one package.
type program struct {
	folder     string // from the top of the module
	buildFlags []string

	once   sync.Once // sets the fields below
	binary string
	err    error
}

// isIntegration reports whether the tests run the built erwik. Such tests take long, and mostly wait.
func (p *program) isIntegration() bool {
	return p.folder == "integration" || strings.HasPrefix(p.folder, "integration/")
}

// compile builds the program below the folder scratch, at the first call. Later calls return the same error.
func (p *program) compile(ctx context.Context, scratch string) error {
	p.once.Do(func() {
		dir, err := os.MkdirTemp(scratch, "")
		if err != nil {
			p.err = err
			return
		}
		p.binary = filepath.Join(dir, filepath.Base(p.folder)+".test")
		args := slices.Concat([]string{"test", "-c", "-vet=off", "-ldflags=-s -w", "-o", p.binary}, p.buildFlags, []string{"./" + p.folder})
		output, err := command(ctx, "go", args...).CombinedOutput()
		if err != nil {
			p.err = fmt.Errorf("compile the tests of %s: %w\n%s", p.folder, err, output)
		}
	})
	return p.err
}

// run runs one test count times in one process, or until it fails.
func (p *program) run(ctx context.Context, name string, count int, timeout time.Duration) (output []byte, err error) {
	cmd := command(ctx, p.binary, "-test.run=^"+name+"$", fmt.Sprint("-test.count=", count), fmt.Sprint("-test.timeout=", timeout),
		"-test.failfast", "-test.paniconexit0")
	cmd.Dir = p.folder
	return cmd.CombinedOutput()
}

func command(ctx context.Context, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.WaitDelay = 10 * time.Second // its children may hold the output open
	return cmd
}
