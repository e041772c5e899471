package driver

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"math"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/compute/runtime/child"
)

const (
	containerPort = "8080"
	containerData = "/data"
	// dockerTime bounds one command that the node itself gives to the engine, such as a pull.
	dockerTime = 3 * time.Minute
)

// container runs an image on Docker's default bridge. Sidecars share its network namespace.
type container struct{}

func (container) plan(ctx context.Context, p *Program, g *Guest) (job child.Job, err error) {
	bridge, err := bridgeAddress(ctx)
	if err != nil {
		return job, err
	}
	node, err := g.serveCalls(bridge, p.Calls)
	if err != nil {
		return job, fmt.Errorf("the Docker engine must run on this machine: %w", err)
	}
	if _, err := g.pickPort(); err != nil {
		return job, err
	}
	c := &child.Commands{Dir: p.Dir, Env: child.DockerEnv(), Output: os.DevNull, Grace: p.Grace, Lock: p.Lock}
	if p.Volume != "" {
		if err := shareVolume(p.Volume); err != nil {
			return job, err
		}
	}
	names := []string{"erwik-" + strings.ToLower(rand.Text())}
	files := layer{container: names[0], image: p.Image, scratch: p.Dir}
	g.files = files
	if err := provideImage(ctx, c, p); err != nil {
		return job, err
	}
	binds, err := files.binds(ctx, p)
	if err != nil {
		return job, err
	}
	shared := volumeFlags(binds)
	addContainer(c, p, names[0], append([]string{"--publish=" + g.address + ":" + containerPort}, shared...), p.Image, p.Command)
	for i, sidecar := range p.Sidecars {
		names = append(names, fmt.Sprintf("%s-%d", names[0], i+1))
		flags := append([]string{"--network=container:" + names[0]}, shared...)
		addContainer(c, p, names[i+1], flags, cmp.Or(sidecar.Image, p.Image), sidecar.Command)
	}
	g.containers = names
	stop := []string{"docker", "stop", "-t", fmt.Sprint(math.Ceil(p.Grace.Seconds()))}
	c.Cleanup = [][]string{slices.Concat(stop, names[:1])}
	if sidecars := names[1:]; len(sidecars) > 0 {
		c.Cleanup = append(c.Cleanup, slices.Concat(stop, sidecars))
	}
	c.Cleanup = append(c.Cleanup, append([]string{"docker", "rm", "--force", "--volumes"}, names...))
	env := strings.Join(p.environment(containerPort, containerData, node), "\n") // in a file, to keep it out of the process list
	return child.Job{Commands: c}, os.WriteFile(filepath.Join(p.Dir, "env"), []byte(env), 0o600)
}

// provideImage gets the image into the engine. Only mounts need it before the start.
func provideImage(ctx context.Context, c *child.Commands, p *Program) error {
	if p.Artifact != nil {
		file, err := p.saveArtifact()
		if err != nil {
			return err
		}
		load := []string{"docker", "load", "--quiet", "--input", file}
		if len(p.Mounts) == 0 {
			c.Steps = append(c.Steps, load)
			return nil
		}
		_, err = docker(ctx, load[1:]...)
		return err
	}
	if len(p.Mounts) == 0 {
		return nil
	}
	_, err := docker(ctx, "image", "inspect", "--", p.Image)
	if err != nil {
		_, err = docker(ctx, "pull", "--quiet", "--", p.Image)
	}
	return err
}

// volumeFlags returns those of docker run for some folders, by their paths in the container.
func volumeFlags(binds map[string]string) (flags []string) {
	if len(binds) == 0 {
		return nil
	}
	for _, target := range slices.Sorted(maps.Keys(binds)) {
		flags = append(flags, "--mount=type=bind,"+csvField("source="+binds[target])+","+csvField("target="+target))
	}
	if os.Geteuid() != 0 { // the node must be able to back up and delete the files
		flags = append(flags, fmt.Sprintf("--user=%d:%d", os.Geteuid(), os.Getegid()))
	}
	return append(flags, "--env="+DataVariable+"="+containerData)
}

func csvField(text string) string { return `"` + strings.ReplaceAll(text, `"`, `""`) + `"` }

// docker runs a command, and returns what it prints.
func docker(ctx context.Context, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, dockerTime)
	defer cancel()
	cmd := exec.CommandContext(ctx, "docker", args...)
	cmd.Env = child.DockerEnv()
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		err = fmt.Errorf("docker %s: %w: %.200s", args[0], err, bytes.TrimSpace(exit.Stderr))
	}
	return string(out), err
}

// shareVolume lets the user of any image write to a new directory. The folder above it keeps others out.
func shareVolume(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil || len(entries) > 0 || os.Geteuid() != 0 {
		return err
	}
	return os.Chmod(dir, 0o777)
}

func addContainer(c *child.Commands, p *Program, name string, flags []string, image string, command []string) {
	run := []string{
		"docker", "run", "--detach", "--name", name, "--label=erwik", "--env-file=env",
		"--security-opt=no-new-privileges", "--log-driver=local", "--log-opt=max-size=1m",
		fmt.Sprint("--memory=", p.Memory), fmt.Sprint("--cpus=", p.CPUs),
	}
	c.Steps = append(c.Steps, slices.Concat(run, flags, []string{"--", image}, command))
	c.Daemons = append(c.Daemons, []string{"docker", "logs", "--follow", name}) // it ends with the container
}

// bridgeAddress returns the address at which containers reach this machine.
func bridgeAddress(ctx context.Context) (string, error) {
	name, err := docker(ctx, "network", "inspect", "bridge", "--format", `{{index .Options "com.docker.network.bridge.name"}}`)
	if err != nil {
		return "", fmt.Errorf("the Docker engine is not available: %w", err)
	}
	bridge, err := net.InterfaceByName(strings.TrimSpace(name))
	if err != nil {
		return "", fmt.Errorf("the Docker engine must run on this machine: find its bridge: %w", err)
	}
	addresses, err := bridge.Addrs()
	for _, address := range addresses {
		if network, ok := address.(*net.IPNet); ok && network.IP.To4() != nil {
			return network.IP.String(), nil
		}
	}
	return "", cmp.Or(err, errors.New("the Docker bridge has no IPv4 address"))
}
