package engine

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strconv"
	"strings"
)

// Image is what an image declares.
type Image struct {
	Name         string `json:"-"`
	Architecture string
	Config       struct {
		User, WorkingDir      string
		Entrypoint, Cmd       []string
		ExposedPorts, Volumes map[string]struct{}
	}
}

// InspectImage fails unless the engine has an image with that name.
func InspectImage(ctx context.Context, name string) (Image, error) {
	found, err := inspect[Image](ctx, "image", name)
	if err != nil {
		return Image{}, err
	}
	found[0].Name = name
	return found[0], nil
}

// Ports returns the exposed TCP ports in rising order, except that 80 comes first, and the usual ones of TLS last.
func (i Image) Ports() (ports []int) {
	for exposed := range i.Config.ExposedPorts {
		if port, err := strconv.Atoi(strings.TrimSuffix(exposed, "/tcp")); err == nil && port > 0 {
			ports = append(ports, port)
		}
	}
	rank := map[int]int{80: -1, 443: 1, 8443: 1}
	slices.SortFunc(ports, func(a, b int) int { return cmp.Or(rank[a]-rank[b], a-b) })
	return ports
}

// Volumes returns the sorted, absolute paths of the image's VOLUME lines.
func (i Image) Volumes() (paths []string) {
	for declared := range i.Config.Volumes {
		paths = append(paths, path.Join("/", declared))
	}
	slices.Sort(paths)
	return paths
}

// StartsAsRoot reports whether the image names no other USER.
func (i Image) StartsAsRoot() bool {
	user, _, _ := strings.Cut(i.Config.User, ":")
	return user == "" || user == "root" || user == "0"
}

// Resolve returns the absolute form of name, which may be relative to the image's WORKDIR.
func (i Image) Resolve(name string) string {
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join("/", i.Config.WorkingDir, name)
}
