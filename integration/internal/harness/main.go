package harness

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/erwik/erwik/internal/lib/gittest"
	"github.com/erwik/erwik/internal/lib/timing"
)

const (
	// binaryVariable names the binary under test. If it is not set, Main builds one and sets it.
	binaryVariable = "ERWIK_BINARY"
	module         = "github.com/erwik/erwik"
)

// Main runs the tests of a package, and returns the exit status. Unless -parallel is given, that many tests run at a
// time: Go's default, the number of cores, does not suit tests that mostly wait.
func Main(m *testing.M, parallel int) int {
	if address := os.Getenv(echoVariable); address != "" {
		return fail(echo(address))
	}
	if err := timing.Overlap(parallel); err != nil {
		return fail(err)
	}
	return withBinary(func() int {
		gittest.Isolate()
		return m.Run()
	})
}

func fail(err error) (status int) {
	fmt.Fprintln(os.Stderr, err)
	return 1
}

// withBinary builds with the environment of `go test`, so that no package is compiled twice.
func withBinary(run func() int) int {
	if os.Getenv(binaryVariable) != "" {
		return run()
	}
	dir, err := os.MkdirTemp("", "erwik-integration-")
	if err != nil {
		return fail(err)
	}
	defer os.RemoveAll(dir)
	binary := filepath.Join(dir, "erwik")
	if runtime.GOOS == "windows" {
		binary += ".exe"
	}
	build := exec.Command("go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", binary, module+"/cmd/erwik")
	out, err := build.CombinedOutput()
	if err != nil {
		return fail(fmt.Errorf("build erwik: %w\n%s", err, out))
	}
	if err := os.Setenv(binaryVariable, binary); err != nil {
		return fail(err)
	}
	return run()
}

// Binary returns the path of the binary under test.
func Binary() string {
	dependOnSource()
	return os.Getenv(binaryVariable)
}

// dependOnSource lists each folder of the module. Go's result cache sees what a running test opens, but not what
// `go build` reads, and would otherwise report an old success after a change to the program.
var dependOnSource = sync.OnceFunc(func() {
	out, err := exec.Command("go", "env", "GOMOD").Output()
	goMod := strings.TrimSpace(string(out))
	if err != nil || filepath.Base(goMod) != "go.mod" {
		return // a compiled test that runs elsewhere is not cached
	}
	filepath.WalkDir(filepath.Dir(goMod), func(_ string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && slices.Contains([]string{".git", "node_modules"}, entry.Name()) {
			return fs.SkipDir
		}
		return nil
	})
})
