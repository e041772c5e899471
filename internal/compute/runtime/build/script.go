package build

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/compute/runtime/child"
	"github.com/erwik/erwik/internal/compute/runtime/driver"
	"github.com/erwik/erwik/internal/lib/words"
)

// LeastMemory is what a build command may use, in bytes, even if its service needs less.
const LeastMemory = 2 << 30

const measureEvery = 250 * time.Millisecond

// forScript runs the plan's command with the programs that a process finds, and with Go. The command is code of the
// source, so it gets no cache that another build would trust.
func (b *Build) forScript(ctx context.Context) (*toolchain, error) {
	search := driver.SearchPath
	t := &toolchain{steps: [][]string{{"/bin/sh", "-c", b.Build}}, memory: b.Memory}
	// Tools fail if these exist and cannot be read. None has a secret.
	t.paths = []string{
		"/etc/alternatives", "/etc/passwd", "/etc/group", "/etc/localtime", "/etc/mime.types",
		"/etc/os-release", "/etc/lsb-release", "/etc/debian_version",
	}
	if goroot, err := query(ctx, "go", "env", "GOROOT"); err == nil {
		t.paths, search = append(t.paths, goroot), search+":"+filepath.Join(goroot, "bin")
	}
	if tool, _, _ := strings.Cut(b.Build, " "); (tool == "npm" || tool == "python3") && !installedIn(search, tool) {
		return nil, fmt.Errorf("%w: %s is not installed in %s", ErrToolchain, tool, driver.SearchPath)
	}
	t.paths = append(t.paths, os.Getenv("NODE_EXTRA_CA_CERTS"), os.Getenv("PIP_CERT"))
	t.env = append(child.Inherit("NPM_CONFIG_REGISTRY", "NODE_EXTRA_CA_CERTS", "PIP_INDEX_URL", "PIP_CERT", "GOPROXY"),
		"PATH="+search, "CI=true", "GIT_CONFIG_NOSYSTEM=1", "GOFLAGS=-modcacherw", "GOTOOLCHAIN=local",
		"PIP_DISABLE_PIP_VERSION_CHECK=1", "PIP_ROOT_USER_ACTION=ignore",
		"NPM_CONFIG_UPDATE_NOTIFIER=false", "NPM_CONFIG_AUDIT=false", "NPM_CONFIG_FUND=false")
	if _, err := os.Stat("/usr/include/node/node_api.h"); err == nil && !installedIn("/usr/local/bin", "node") {
		t.env = append(t.env, "npm_config_nodedir=/usr") // native modules then need no download of these headers
	}
	return t, nil
}

func installedIn(search, tool string) bool {
	for _, dir := range filepath.SplitList(search) {
		if _, err := exec.LookPath(filepath.Join(dir, tool)); err == nil {
			return true
		}
	}
	return false
}

// runWithin does a job that may use some bytes of memory; 0 means any.
func (b *Build) runWithin(ctx context.Context, job child.Job, memory int64) error {
	p, err := child.Start(job, b.Log)
	if err != nil {
		return err
	}
	defer p.Stop()
	for measure := time.Tick(measureEvery); ; {
		select {
		case <-p.Done():
			return p.Wait()
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-measure:
			if memory > 0 && p.Memory() > memory {
				return fmt.Errorf("out of memory: the limit is %s; a larger --memory raises it", words.Size(uint64(memory)))
			}
		}
	}
}

// siteRoot returns the folder of a static site. What a build has made precedes the source's own page.
func (b *Build) siteRoot(dir *os.Root) (*os.Root, error) {
	folders := []string{"."}
	if b.Build != "" {
		folders = []string{"dist", "build", "_site", "out", "site", "public", "."}
	}
	for _, folder := range folders {
		if _, err := dir.Stat(folder + "/" + indexPage); err == nil {
			return dir.OpenRoot(folder)
		}
	}
	return nil, errors.New("there is no " + indexPage + " in " + strings.Join(folders, ", "))
}
