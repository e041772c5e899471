package stray

import (
	"path"
	"slices"
	"strings"
)

// Container is what Docker tells about a running container. All paths are absolute.
type Container struct {
	Diff      string // the output of docker diff
	WorkDir   string
	Bound     []string // the folders that lie on the volume
	Anonymous []string // the volumes that its image declares; they end with it, and Diff leaves out their files
}

// Files returns the stray files of a container. Docker does not tell them from empty folders.
func (c Container) Files() (files []File) {
	for _, dir := range c.Anonymous {
		files = append(files, File{Path: dir + "/", Mount: dir})
	}
	var changed []string
	added, isParent := map[string]bool{}, map[string]bool{}
	for line := range strings.Lines(c.Diff) {
		kind, name, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		added[name], isParent[path.Dir(name)] = kind == "A", true
		if kind != "D" && path.IsAbs(name) {
			changed = append(changed, name)
		}
	}
	system := []string{"/dev", "/etc", "/run", "/tmp", "/var/cache", "/var/log", "/var/run", "/var/tmp"}
	buffers := []string{"/var/lib/nginx/body", "/var/lib/nginx/fastcgi", "/var/lib/nginx/proxy", "/var/lib/nginx/scgi", "/var/lib/nginx/uwsgi"}
	ignored := slices.Concat(system, buffers, c.Bound, c.Anonymous)
	slices.Sort(changed)
	for _, name := range changed {
		if isParent[name] || Covered(ignored, name) || slices.ContainsFunc(strings.Split(name, "/"), isDisposable) {
			continue
		}
		mount := path.Dir(name)
		for mount != "/" && added[path.Dir(mount)] {
			mount = path.Dir(mount)
		}
		if mount == "/" || Within(mount, c.WorkDir) { // it would hide the program
			mount = ""
		}
		files = append(files, File{Path: name, Mount: mount})
	}
	return files
}
