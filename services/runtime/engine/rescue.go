package engine

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"slices"
)

// This file removes orphans without losing what they have written.

// Rescue saves the files that the stopped containers of one guest of service have outside its volume.
type Rescue func(ctx context.Context, service string, containers []Container) error

// retire stops orphans, and removes them guest by guest.
func (o *Owner) retire(ctx context.Context, orphans []Container) (err error) {
	var programs, sidecars []string
	guests := make(map[string][]Container)
	for _, c := range orphans {
		if c.isSidecar() {
			sidecars = append(sidecars, c.ID)
		} else {
			programs = append(programs, c.ID)
		}
		name := c.Config.Labels[guestLabel]
		guests[name] = append(guests[name], c)
	}
	Stop(ctx, programs, sidecars) // the removal kills what is left
	for _, containers := range guests {
		err = errors.Join(err, o.removeGuest(ctx, containers))
	}
	return err
}

// removeGuest removes the containers of one guest. Their anonymous volumes stay unless their files have been saved.
func (o *Owner) removeGuest(ctx context.Context, containers []Container) error {
	service := cmp.Or(containers[0].Config.Labels[serviceLabel], o.volumeOf(containers[0]))
	unsaved := o.save(ctx, service, containers)
	remove := []string{"rm", "--force"}
	if unsaved == nil {
		remove = append(remove, "--volumes")
	}
	for _, c := range containers {
		remove = append(remove, c.ID)
	}
	if _, err := Do(ctx, remove...); err != nil {
		return err
	}
	for _, c := range containers {
		o.rescued.Delete(c.ID)
		if unsaved != nil {
			o.log.Warn("the files of a container could not be rescued; its anonymous volumes stay in the Docker engine",
				"service", service, "volumes", c.anonymousVolumes(), "err", unsaved)
		}
	}
	return nil
}

// save rescues those containers of service that may have served. It does so once, however often their removal fails.
func (o *Owner) save(ctx context.Context, service string, containers []Container) error {
	containers = slices.DeleteFunc(slices.Clone(containers), func(c Container) bool {
		_, isRescued := o.rescued.Load(c.ID)
		return isRescued || c.State.Status == "created" || c.Config.Labels[trialLabel] != ""
	})
	if len(containers) == 0 {
		return nil
	}
	if !filepath.IsLocal(service) {
		return errors.New("its service is not known")
	}
	if err := o.rescue(ctx, service, containers); err != nil {
		return err
	}
	for _, c := range containers {
		o.rescued.Store(c.ID, true)
	}
	return nil
}

// anonymousVolumes returns NAME:PATH for each.
func (c Container) anonymousVolumes() (all []string) {
	for _, m := range c.Mounts {
		if m.Type == "volume" {
			all = append(all, m.Name+":"+m.Destination)
		}
	}
	return all
}
