package build

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/driver"
)

// LeastMemory is what a build command may use, in bytes, even if its service needs less.
const LeastMemory = 2 << 30

// forScript runs the plan's command with the programs that a process finds, and with Go. The command is code of the
// source, so it gets no cache that another build would trust.
func (b *Build) forScript(ctx context.Context) (*toolchain, error) {
	shims := filepath.Join(b.Work, "shims")
	if err := provideShims(shims); err != nil {
		return nil, err
	}
	search := shims + ":" + driver.SearchPath
	t := &toolchain{steps: [][]string{{"/bin/sh", "-c", b.Build}}, memory: b.Memory}
	// Tools fail if these exist and cannot be read. None has a secret.
	t.paths = []string{
		"/etc/alternatives", "/etc/passwd", "/etc/group", "/etc/localtime", "/etc/mime.types",
		"/etc/os-release", "/etc/lsb-release", "/etc/debian_version",
	}
	if goroot, err := query(ctx, "go", "env", "GOROOT"); err == nil {
		t.paths, search = append(t.paths, goroot), search+":"+filepath.Join(goroot, "bin")
	}
	tool, _, _ := strings.Cut(strings.TrimPrefix(b.Build, "{ "), " ")
	if slices.Contains([]string{"npm", "python3", "hugo", "mkdocs", "jekyll"}, tool) && driver.Installed(tool) == "" {
		return nil, fmt.Errorf("%w: %s is not installed in %s", ErrToolchain, tool, driver.SearchPath)
	}
	t.paths = append(t.paths, os.Getenv("NODE_EXTRA_CA_CERTS"), os.Getenv("PIP_CERT"))
	t.env = append(child.Inherit("NPM_CONFIG_REGISTRY", "NODE_EXTRA_CA_CERTS", "PIP_INDEX_URL", "PIP_CERT", "GOPROXY"),
		"PATH="+search, "CI=true", "GIT_CONFIG_NOSYSTEM=1", "GOFLAGS=-modcacherw", "GOTOOLCHAIN=local",
		"PIP_DISABLE_PIP_VERSION_CHECK=1", "PIP_ROOT_USER_ACTION=ignore", "NEXT_TELEMETRY_DISABLED=1", "LANG=C.UTF-8", "NO_COLOR=1",
		"NPM_CONFIG_UPDATE_NOTIFIER=false", "NPM_CONFIG_AUDIT=false", "NPM_CONFIG_FUND=false")
	if _, err := os.Stat("/usr/include/node/node_api.h"); err == nil && driver.Installed("node") != "/usr/local/bin/node" {
		t.env = append(t.env, "npm_config_nodedir=/usr") // native modules then need no download of these headers
	}
	constraints, err := b.provideConstraints()
	t.env = append(t.env, constraints...)
	return t, err
}

// memoryUsage is a script that each Node.js of a build runs first.
//
//go:embed memoryusage.cjs
var memoryUsage []byte

// nodeShim starts Node.js with that script. A variable alone would not do, because many builds replace NODE_OPTIONS.
const nodeShim = `#!/bin/sh
case $NODE_OPTIONS in
*memoryusage.cjs*) ;;
*) export NODE_OPTIONS="$NODE_OPTIONS --require \"${0%%/*}/memoryusage.cjs\"" ;;
esac
exec %s "$@"
`

// provideShims makes a folder with the commands that a build finds before those of the host.
func provideShims(dir string) error {
	if err := driver.ProvidePython(dir); err != nil {
		return err
	}
	node := driver.Installed("node")
	if node == "" {
		return nil
	}
	return errors.Join(
		os.WriteFile(filepath.Join(dir, "memoryusage.cjs"), memoryUsage, 0o600),
		os.WriteFile(filepath.Join(dir, "node"), fmt.Appendf(nil, nodeShim, node), 0o700),
	)
}

// runWithin does a job that may use some bytes of memory; 0 means any.
func (b *Build) runWithin(ctx context.Context, job child.Job, memory int64) error {
	p, err := child.Start(job, b.Log)
	if err != nil {
		return err
	}
	defer p.Stop()
	return child.WaitWithin(ctx, p, memory)
}
