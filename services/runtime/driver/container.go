package driver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/engine"
)

// containerData is where a container has its volume.
const containerData = "/data"

// container runs an image on Docker's default bridge, or on [engine.IsolatedNetwork]. Sidecars share its network namespace.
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
	env := strings.Join(p.environment(strconv.Itoa(ContainerPort), containerData, node), "\n")
	if err := os.WriteFile(p.envFile(), []byte(env), 0o600); err != nil {
		return job, err
	}
	if p.Artifact != nil {
		if err := p.Containers.NoteBuilt(p.Image); err != nil {
			return job, err
		}
	}
	l := layer{scratch: p.Dir, found: new(lastLook)}
	if l.images, err = provideImages(ctx, p); err != nil {
		return job, err
	}
	if l.claim, err = p.Containers.Claim(p.Service, p.Volume != "" && !p.Trial); err != nil {
		return job, err
	}
	if p.Trial {
		l.claim.Flags = append(l.claim.Flags, engine.TrialFlag)
	}
	g.cleanup = append(g.cleanup, g.removeContainers, l.claim.Release)
	l.containers = []string{l.claim.Name}
	for n := range p.Sidecars {
		l.containers = append(l.containers, fmt.Sprintf("%s-%d", l.claim.Name, n+1))
	}
	g.files, g.containers, g.caveat = l, l.containers, caveatOf(p, l.images)
	g.exec = func(ctx context.Context, command Command) (int, error) { return l.exec(ctx, *p, command) }
	c := &child.Commands{Dir: p.Dir, Env: child.DockerEnv(), Grace: p.Grace, Lock: p.Lock}
	c.Containers, err = l.planRuns(ctx, p, g)
	return child.Job{Commands: c}, err
}

// removeTime bounds removeContainers, which also runs while the node shuts down.
const removeTime = 12 * time.Second

// removeContainers deletes those of a guest that has ended, unless they have files that are still to be saved.
// What it leaves are orphans, which the node rescues and removes.
func (g *Guest) removeContainers() {
	if g.hasUnsavedFiles {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), removeTime)
	defer cancel()
	engine.Remove(ctx, g.containers...)
}

// envFile returns the path of the file that keeps the variables of containers out of the process list.
func (p *Program) envFile() string { return filepath.Join(p.Dir, "env") }

// planRuns returns how the containers of p and its sidecars are started, and gives g its ports.
func (l layer) planRuns(ctx context.Context, p *Program, g *Guest) (all []child.Container, err error) {
	mounts, err := l.volumeFlags(ctx, p)
	if err != nil {
		return nil, err
	}
	commands := [][]string{p.Command}
	for _, sidecar := range p.Sidecars {
		commands = append(commands, sidecar.Command)
	}
	for n, image := range l.images {
		if commands[n], err = l.invocation(ctx, p, g, image, commands[n]); err != nil {
			return nil, err
		}
	}
	var network []string
	if p.Isolated {
		if err := engine.ProvideIsolatedNetwork(ctx); err != nil {
			return nil, err
		}
		network = []string{"--network=" + engine.IsolatedNetwork}
	}
	ports, err := g.publish(p, l.images[0]) // last, so that others have little time to take the ports
	if err != nil {
		return nil, err
	}
	network = append(network, ports...)
	for n, name := range l.containers {
		all = append(all, child.Container{Name: name, Run: slices.Concat(l.runFlags(p, name), network, mounts, commands[n])})
		network = []string{"--network=container:" + l.containers[0]}
	}
	return all, nil
}

// runFlags returns the beginning of the arguments of docker that start a container of p under name.
func (l layer) runFlags(p *Program, name string) []string {
	return append([]string{
		"run", "--detach", "--name", name, "--env-file=" + p.envFile(),
		"--security-opt=no-new-privileges", "--log-driver=local", "--log-opt=max-size=1m",
		fmt.Sprint("--memory=", p.Memory), fmt.Sprint("--cpus=", p.CPUs), fmt.Sprint("--stop-timeout=", math.Ceil(p.Grace.Seconds())),
	}, l.claim.Flags...)
}

// provideImages gets the images of p and its sidecars into the engine, and returns them in that order.
func provideImages(ctx context.Context, p *Program) (images []engine.Image, err error) {
	names := []string{p.Image}
	for _, sidecar := range p.Sidecars {
		names = append(names, cmp.Or(sidecar.Image, p.Image))
	}
	for _, name := range names {
		image, err := engine.InspectImage(ctx, name)
		if err != nil {
			image, err = fetchImage(ctx, p, name)
		}
		if err != nil {
			return nil, err
		}
		images = append(images, image)
	}
	return images, nil
}

// fetchImage loads the image with name from the artifact of p, or pulls it if no build has made it.
func fetchImage(ctx context.Context, p *Program, name string) (engine.Image, error) {
	fetch := []string{"pull", "--quiet", "--", name}
	if name == p.Image && p.Artifact != nil {
		file, err := p.saveArtifact()
		if err != nil {
			return engine.Image{}, err
		}
		defer os.Remove(file)
		fetch = []string{"load", "--quiet", "--input", file}
	}
	if _, err := engine.Do(ctx, fetch...); err != nil {
		return engine.Image{}, err
	}
	return engine.InspectImage(ctx, name)
}

// Caveat says in what this host does not run the guest as its images ask, which may explain a failure. It may be empty.
func (g *Guest) Caveat() string { return g.caveat }

func caveatOf(p *Program, images []engine.Image) string {
	for _, image := range images {
		if image.Architecture != runtime.GOARCH {
			return fmt.Sprintf("the image is for %s, and this host is %s", image.Architecture, runtime.GOARCH)
		}
	}
	if p.replacesUser() {
		return fmt.Sprintf("with a volume, it runs as the node's user %d instead of the image's USER %s, which only a node that runs as root keeps",
			os.Geteuid(), cmp.Or(images[0].Config.User, "root"))
	}
	return ""
}

// bridgeAddress returns the address at which containers reach this machine.
func bridgeAddress(ctx context.Context) (string, error) {
	name, err := engine.Do(ctx, "network", "inspect", "bridge", "--format", `{{index .Options "com.docker.network.bridge.name"}}`)
	if err != nil {
		return "", fmt.Errorf("%w: %w", engine.ErrUnavailable, err)
	}
	bridge, err := net.InterfaceByName(name)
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
