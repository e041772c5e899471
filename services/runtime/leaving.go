package runtime

import (
	"context"
	"fmt"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

// measureTime is how long a node that may leave waits for the host of a volume.
const measureTime = 2 * time.Minute

// Reliance says which directories of services would be lost with this node, which need not be a host. Only a spare that
// a move has left can go, and only if the volume's host says now that it has the volume.
func (v *VolumeReport) Reliance(ctx context.Context) (result api.Reliance, err error) {
	services, err := v.r.volumes.List()
	if err != nil {
		return result, err
	}
	for _, service := range services {
		d, err := v.r.recordOf(service)
		if err != nil {
			return result, err
		}
		line := api.OnlyHere{Kind: api.OnlyHereVolume, Count: 1, Names: []string{service}}
		remove := "If it is not needed:  erwik volume rm " + service + " " + words.Quote(v.r.cfg.Store.Name()) + " --data DIR"
		switch {
		case d.Home == nil:
			line.Text = service + " has a directory here, and no deployment uses it"
			line.Do = "copy " + v.r.volumes.Path(service) + " elsewhere. " + remove
		case d.isBoundTo(v.r.self):
			line.Text = service + " has its only current copy here"
			line.Do = "move it to another node that runs with --runtime:  erwik volume move " + service + " HOST --data DIR"
		default:
			doubt := v.doubtAboutSpare(ctx, service, d)
			if doubt == "" {
				result.On = append(result.On, d.Home.Node)
				continue
			}
			line.Text = fmt.Sprintf("%s has a spare here, %s", service, doubt)
			line.Do = "start " + d.Home.Name + " with --runtime, and compare the two with  erwik doctor  " + remove
		}
		result.OnlyHere = append(result.OnlyHere, line)
	}
	if dir, count := v.r.volumes.Packed(); count > 0 {
		result.OnlyHere = append(result.OnlyHere, api.OnlyHere{
			Kind: api.OnlyHereVolume, Count: uint64(count), Text: words.Count(count, "volume") + " of a backup could not be unpacked here",
			Do: "copy the tar archives in " + dir + " elsewhere, and delete them here",
		})
	}
	return result, nil
}

// doubtAboutSpare says why this node's spare may have more than the volume of d, or returns "".
func (v *VolumeReport) doubtAboutSpare(ctx context.Context, service string, d deployment) string {
	spare, err := v.r.volumes.Dir(service).Measure(ctx)
	if err != nil {
		return "which cannot be read: " + err.Error()
	}
	if !d.supersedes(spare) {
		return "which may have other writes than the volume on " + d.Home.Name
	}
	bound, found := v.measureAt(ctx, d.Home.Node, service)
	switch {
	case !found:
		return "and " + d.Home.Name + " has not confirmed that it has the volume"
	case spare.Written.After(bound):
		return "which is newer than the volume on " + d.Home.Name
	}
	return ""
}

// measureAt returns when the directory of a service on a host was last written.
func (v *VolumeReport) measureAt(ctx context.Context, host storage.NodeID, service string) (written time.Time, found bool) {
	ctx, cancel := context.WithTimeout(ctx, measureTime)
	defer cancel()
	a, err := v.r.ask(ctx, host, request{Op: opMeasureVolume, Service: service}, nil)
	return a.Usage.Written, err == nil && a.Found
}
