package driver

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/services/runtime/engine"
	"github.com/erwik/erwik/services/runtime/volume"
)

// The files of a volume have the node's user if a node without root has written them, or if systemd has given the data
// directory to another user. This file gives them to the USER of their image, before a node that is root starts that.

// maxAccountFile bounds what is read of an image's /etc/passwd and /etc/group, in bytes.
const maxAccountFile = 1 << 20

// matchOwners takes the result of binds. A failure is only a warning, because the program may have all that it needs.
func (l layer) matchOwners(ctx context.Context, p *Program, binds map[string]string) {
	if p.Trial || p.replacesUser() { // the volume of a trial is new
		return
	}
	users, err := l.users(ctx)
	if err != nil {
		fmt.Fprintln(p.Log, "erwik: warning: it is not known whether the image's USER can write to the volume:", err)
	}
	if len(users) == 0 {
		return
	}
	folders := slices.Collect(maps.Values(binds))
	for _, target := range slices.Sorted(maps.Keys(binds)) {
		to, isDue, err := l.dueOwner(ctx, users, target, binds[target])
		if isDue {
			fmt.Fprintf(p.Log, "erwik: giving %s to the image's USER %d\n", target, to.User)
			err = volume.Dir(p.Volume).Give(binds[target], to, folders)
		}
		if err != nil {
			fmt.Fprintf(p.Log, "erwik: warning: the image's USER may be unable to write to %s: %v\n", target, err)
		}
	}
}

// dueOwner returns who should get the folder source, which is mounted at target. That is the USER of the image that
// has prepared target, or else the first one. users is the result of [layer.users].
func (l layer) dueOwner(ctx context.Context, users map[string]volume.Owner, target, source string) (to volume.Owner, isDue bool, err error) {
	present, err := volume.UserOf(source)
	if err != nil {
		return to, false, err
	}
	for _, user := range users {
		if user.User == present {
			return to, false, nil
		}
	}
	copied, image, isPrepared, err := l.preparedCopy(ctx, target)
	if err != nil {
		return to, false, err
	}
	if isPrepared {
		arranged, err := volume.UserOf(copied)
		to, hasUser := users[image.Name]
		return to, err == nil && hasUser && (present == 0 || present != arranged), err
	}
	if present != 0 && slices.ContainsFunc(l.images, engine.Image.StartsAsRoot) { // that one may have chosen the owner
		return to, false, nil
	}
	for _, image := range l.imagesFor(target) {
		if to, hasUser := users[image.Name]; hasUser {
			return to, true, nil
		}
	}
	return to, false, nil
}

// users returns the USER of each image that does not start as root, by the image's name.
func (l layer) users(ctx context.Context) (map[string]volume.Owner, error) {
	users := make(map[string]volume.Owner)
	for _, image := range l.images {
		if _, isKnown := users[image.Name]; isKnown || image.StartsAsRoot() {
			continue
		}
		user, err := parseUser(image.Config.User, func(file string) (string, error) { return l.readFromImage(ctx, image, file) })
		if err != nil {
			return nil, err
		}
		users[image.Name] = user
	}
	return users, nil
}

// parseUser returns the numbers in USER or USER:GROUP. It calls read only for names. A number without a group gets
// that of root, since only the user decides who can write.
func parseUser(text string, read func(file string) (string, error)) (o volume.Owner, err error) {
	user, group, _ := strings.Cut(text, ":")
	if o.User, err = strconv.Atoi(user); err != nil {
		numbers, err := lookUp(read, "/etc/passwd", user, 2)
		if err != nil {
			return o, err
		}
		o.User, o.Group = numbers[0], numbers[1]
	}
	if group == "" {
		return o, nil
	}
	if o.Group, err = strconv.Atoi(group); err != nil {
		numbers, err := lookUp(read, "/etc/group", group, 1)
		if err != nil {
			return o, err
		}
		o.Group = numbers[0]
	}
	return o, nil
}

// lookUp returns the first count numbers in a line NAME:PASSWORD:NUMBER:… of a file.
func lookUp(read func(file string) (string, error), file, name string, count int) (numbers []int, err error) {
	text, err := read(file)
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(text) {
		fields := strings.Split(strings.TrimSpace(line), ":")
		if fields[0] != name || len(fields) < 2+count {
			continue
		}
		for _, field := range fields[2 : 2+count] {
			number, err := strconv.Atoi(field)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", file, err)
			}
			numbers = append(numbers, number)
		}
		return numbers, nil
	}
	return nil, fmt.Errorf("%s of the image lacks %.50q", file, name)
}

func (l layer) readFromImage(ctx context.Context, image engine.Image, name string) (string, error) {
	var copied string
	err := l.inUnstarted(ctx, image, containerData, func(container string) (err error) {
		copied, err = l.copyOut(ctx, container, name)
		return err
	})
	if err != nil {
		return "", err
	}
	file, err := os.OpenInRoot(l.scratch, strings.TrimPrefix(copied, l.scratch+string(os.PathSeparator)))
	if err != nil {
		return "", err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, maxAccountFile))
	return string(text), err
}
