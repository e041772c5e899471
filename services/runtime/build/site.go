package build

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path"
	"regexp"
	"strings"

	"github.com/erwik/erwik/services/runtime/driver"
)

var (
	// generatorCommand matches a script that runs a generator of sites or a bundler for browsers.
	generatorCommand = regexp.MustCompile(`(^|[\s/])(astro|docusaurus|eleventy|gatsby|hexo|metalsmith|ng|parcel|react-scripts|` +
		`vite|vitepress|vue-cli-service|vuepress|webpack|webpack-dev-server)(\s|$)`)
	// runsNode matches a script that starts a program of the source.
	runsNode   = regexp.MustCompile(`(^|\s)(node|nodemon|tsx|ts-node)\s`)
	nextExport = regexp.MustCompile(`(?m)^[^/\n]*\boutput:\s*["']export["']`)
)

// isSite reports whether a source that names no driver is a static site. app describes it as a program.
func (s source) isSite(app Detection) bool {
	script := app.Start != "" && app.Start != s.pyprojectCommand()
	return s.has(indexPage) && !script || app.Start == "" && s.generator().Build != "" || s.buildsSite()
}

func (s source) pyprojectCommand() string {
	project, _ := s.pyproject()
	return project.command()
}

// buildsSite reports whether package.json has a build, and nothing but a development server to start.
func (s source) buildsSite() bool {
	p, _ := s.packageJSON()
	hasServer := s.firstOf(procfile, requirementsFile, "server.js", "go.mod") != "" || s.pythonScript() != ""
	for _, name := range []string{"express", "fastify", "koa", "hono", "@astrojs/node", "@sveltejs/adapter-node"} {
		hasServer = hasServer || versionIn(p.Dependencies, name) != ""
	}
	build, start := p.Scripts.Build, p.Scripts.Start
	if build == "" || hasServer {
		return false
	}
	if nextBuild.MatchString(build) {
		return nextExport.MatchString(s.text(s.firstOf("next.config.js", "next.config.mjs", "next.config.ts")))
	}
	if strings.HasSuffix(start, " run dev") || strings.HasSuffix(start, " run develop") {
		start = cmp.Or(p.Scripts.Dev, p.Scripts.Develop, start)
	}
	if start == "" {
		node, _ := s.node()
		return node.Start == "" || generatorCommand.MatchString(build)
	}
	watches := start == build+" --watch" || start == build+" --serve"
	return watches || generatorCommand.MatchString(start) && !runsNode.MatchString(start)
}

// generator returns the build of a site that is not made with Node.js, or the zero value.
func (s source) generator() (d Detection) {
	switch {
	case s.has(indexPage):
	case s.firstOf("hugo.toml", "hugo.yaml", "hugo.json") != "" || strings.Contains(s.text("config.toml"), "baseURL"):
		d.Build = "hugo"
	case s.has("mkdocs.yml") && s.has(requirementsFile):
		d.Build = fmt.Sprintf("%s -r %s && PYTHONPATH=%s python3 -m mkdocs build", pipInstall, requirementsFile, driver.PythonPackages)
		d.uses = []string{requirementsFile}
	case s.has("mkdocs.yml"):
		d.Build = "mkdocs build"
	case s.has("_config.yml") && s.firstOf("index.md", "index.markdown") != "":
		d.Build = "jekyll build"
	}
	return d
}

func (s source) site() (Detection, error) {
	d := s.generator()
	if manifest, err := s.packageJSON(); err == nil && manifest.Scripts.Build != "" {
		node, _ := s.node()
		d.Build, d.uses = node.Build, node.uses
	}
	d.Driver, d.Found = driver.Static, "a static site"
	if cmp.Or(s.Build, d.Build) == "" && !s.has(indexPage) {
		return d, fmt.Errorf("a static site needs %s in the folder %q, or a --build that makes it", indexPage, path.Clean(s.dir))
	}
	if s.Driver == "" && s.has(packageFile) {
		d.Hint = "if it is a server, and no static site, run it outside a sandbox: add --driver process"
	}
	return d, nil
}

// siteRoot returns the folder of a static site. What a build has made precedes the source's own page.
func (b *Build) siteRoot(dir *os.Root) (*os.Root, error) {
	folders := []string{"."}
	if b.Build != "" {
		folders = []string{
			"dist", "build", "_site", "out", "site", "public", ".",
			".output/public", ".vitepress/dist", "docs/.vitepress/dist", "docs/.vuepress/dist",
		}
	}
	for _, folder := range folders {
		if _, err := dir.Stat(folder + "/" + indexPage); err == nil {
			return dir.OpenRoot(folder)
		}
	}
	return nil, errors.New("there is no " + indexPage + " in " + strings.Join(folders, ", "))
}
