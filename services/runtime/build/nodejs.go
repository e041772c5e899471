package build

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services/runtime/driver"
)

const (
	pnpmLock = "pnpm-lock.yaml"
	yarnLock = "yarn.lock"
)

// packageJSON is what detection reads of package.json. A field that packages fill in several ways is raw.
type packageJSON struct {
	Main, PackageManager                   string
	Scripts                                struct{ Prestart, Start, Build, Dev, Develop string }
	Dependencies, DevDependencies, Engines json.RawMessage
}

// packageJSON returns the zero value if the file is missing.
func (s source) packageJSON() (p packageJSON, err error) {
	if !s.has(packageFile) {
		return p, nil
	}
	if err := json.Unmarshal([]byte(s.text(packageFile)), &p); err != nil {
		return p, fmt.Errorf("read %s: %w", packageFile, err)
	}
	return p, nil
}

// versionIn returns the range of versions that a field has for a name, or "".
func versionIn(field json.RawMessage, name string) string {
	var versions map[string]string
	json.Unmarshal(field, &versions) // npm reports one that is malformed
	return versions[name]
}

func (p packageJSON) dependency(name string) string {
	return cmp.Or(versionIn(p.Dependencies, name), versionIn(p.DevDependencies, name))
}

func (s source) node() (d Detection, err error) {
	if !s.has(packageFile) {
		return d, nil
	}
	d.Found = "a Node.js app"
	manifest, err := s.packageJSON()
	if err != nil {
		return d, err
	}
	var lock string
	d.Build, lock = s.nodeBuild(manifest)
	d.uses = []string{packageFile, lock}
	if manifest.dependency("sequelize") != "" || s.has("knexfile.js") { // these choose their database by it
		d.Hint = "if it has no settings for NODE_ENV=production, add --env NODE_ENV=development"
	}
	// npm itself would stay in memory, and pass on a second SIGTERM.
	if d.Start = manifest.Scripts.Start; d.Start == "next start" { // which does not read $HOST
		d.Start += ` --hostname "${HOST:-0.0.0.0}"`
	}
	if d.Start != "" && manifest.Scripts.Prestart != "" {
		d.Start = "(" + manifest.Scripts.Prestart + ") && " + d.Start
	}
	scripts := []string{"server.js"}
	if !s.has(indexPage) || s.Driver == driver.Process { // otherwise they may be for the browser
		scripts = append(scripts, path.Clean(manifest.Main), "index.js", "app.js")
	}
	if name := s.firstOf(scripts...); d.Start == "" && name != "" {
		d.Start = "node " + words.Quote(name)
	}
	return d, nil
}

// nodeBuild returns the command that installs and builds, and the lock file that it obeys.
func (s source) nodeBuild(p packageJSON) (command, lock string) {
	lock = s.firstOf("npm-shrinkwrap.json", "package-lock.json")
	switch {
	case s.has(pnpmLock) && (lock == "" || pnpmVersion.MatchString(p.PackageManager)):
		steps := "pnpm install --frozen-lockfile" + p.buildStep("pnpm")
		return fmt.Sprintf("npm exec --yes --package %s --call %s", s.pnpm(p), words.Quote(steps)), pnpmLock
	case lock != "":
		return "npm ci" + p.buildStep("npm"), lock
	case s.has(yarnLock) && s.usesModernYarn(p):
		return yarnInstall + p.buildStep("npm"), yarnLock
	}
	return "npm install" + p.buildStep("npm"), s.firstOf(yarnLock) // npm obeys the lock file of Yarn 1
}

// yarnInstall runs Yarn 4, which reads the lock files of Yarn 2 and 3, too. It uses npm's registry, and makes a folder
// node_modules, without which only Yarn could start the app.
const yarnInstall = `npm exec --yes --package @yarnpkg/cli-dist@4 --call 'YARN_NPM_REGISTRY_SERVER=$(npm config get registry) ` +
	`YARN_NODE_LINKER=node-modules YARN_ENABLE_TELEMETRY=0 YARN_ENABLE_IMMUTABLE_INSTALLS=0 yarn install'`

// usesModernYarn reports whether the lock file is that of Yarn 2 or later. The text of a large one is unknown.
func (s source) usesModernYarn(p packageJSON) bool {
	if text := s.text(yarnLock); text != "" {
		return strings.Contains("\n"+text, "\n__metadata:")
	}
	return s.has(".yarnrc.yml") || strings.HasPrefix(p.PackageManager, "yarn@") && !strings.HasPrefix(p.PackageManager, "yarn@1.")
}

var (
	pnpmVersion = regexp.MustCompile(`^pnpm@\d+\.\d+\.\d+`)
	pnpmFormat  = regexp.MustCompile(`lockfileVersion: *['"]?(\d+)`)
	firstNumber = regexp.MustCompile(`\d+`)
)

// pnpm returns the release that the source names, or one that reads its lock file. From release 10 on, pnpm builds
// native modules only if the source lists them.
func (s source) pnpm(p packageJSON) string {
	if named := pnpmVersion.FindString(p.PackageManager); named != "" {
		return named
	}
	switch format := pnpmFormat.FindStringSubmatch(s.text(pnpmLock)); {
	case format != nil && format[1] == "5":
		return "pnpm@7"
	case format != nil && format[1] == "6":
		return "pnpm@8"
	case s.has("pnpm-workspace.yaml"):
		return "pnpm@10"
	}
	return "pnpm@9"
}

// turbopackByDefault is the first release of Next.js that needs a flag to build with webpack.
const turbopackByDefault = 16

var nextBuild = regexp.MustCompile(`\bnext build\b( --(turbopack|turbo|webpack)\b)?`)

// buildStep returns what follows the installation, or "". Next.js must use webpack: Turbopack reaches its workers
// through local ports, which the sandbox closes, because the node and its services are there.
func (p packageJSON) buildStep(manager string) string {
	script := p.Scripts.Build
	switch {
	case script == "":
		return ""
	case !nextBuild.MatchString(script):
		return " && " + manager + " run build"
	}
	command := "next build"
	if major, err := strconv.Atoi(firstNumber.FindString(p.dependency("next"))); err != nil || major >= turbopackByDefault {
		command += " --webpack"
	}
	var step string
	if changed := nextBuild.ReplaceAllString(script, command); changed != script {
		step = " && npm pkg set " + words.Quote("scripts.build="+changed)
	}
	return step + " && " + manager + " run build && rm -rf .next/cache"
}
