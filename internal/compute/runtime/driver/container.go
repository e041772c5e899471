package driver

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"math"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/compute/runtime/child"
)

const (
	containerPort = "8080"
	containerData = "/data"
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
	if p.Artifact != nil {
		file, err := p.saveArtifact()
		if err != nil {
			return job, err
		}
		c.Steps = append(c.Steps, []string{"docker", "load", "--quiet", "--input", file})
	}
	names := []string{"erwik-" + strings.ToLower(rand.Text())}
	addContainer(c, p, names[0], "--publish="+g.address+":"+containerPort, p.Image, p.Command)
	for i, sidecar := range p.Sidecars {
		names = append(names, fmt.Sprintf("%s-%d", names[0], i+1))
		addContainer(c, p, names[i+1], "--network=container:"+names[0], cmp.Or(sidecar.Image, p.Image), sidecar.Command)
	}
	g.containers = names
	c.Cleanup = [][]string{
		append([]string{"docker", "stop", "-t", fmt.Sprint(math.Ceil(p.Grace.Seconds()))}, names...),
		append([]string{"docker", "rm", "--force", "--volumes"}, names...),
	}
	env := strings.Join(p.environment(containerPort, node), "\n") // in a file, to keep it out of the process list
	return child.Job{Commands: c}, os.WriteFile(filepath.Join(p.Dir, "env"), []byte(env), 0o600)
}

// shareVolume lets the user of any image write to a new directory. The folder above it keeps others out.
func shareVolume(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil || len(entries) > 0 || os.Geteuid() != 0 {
		return err
	}
	return os.Chmod(dir, 0o777)
}

func addContainer(c *child.Commands, p *Program, name, network, image string, command []string) {
	run := []string{
		"docker", "run", "--detach", "--name", name, "--label=erwik", network, "--env-file=env",
		"--security-opt=no-new-privileges", "--log-driver=local", "--log-opt=max-size=1m",
		fmt.Sprint("--memory=", p.Memory), fmt.Sprint("--cpus=", p.CPUs),
	}
	if p.Volume != "" {
		source := `"source=` + strings.ReplaceAll(p.Volume, `"`, `""`) + `"` // a field of CSV
		run = append(run, "--mount=type=bind,"+source+",target="+containerData, "--env="+DataVariable+"="+containerData)
		if os.Geteuid() != 0 { // the node must be able to back up and delete the files
			run = append(run, fmt.Sprintf("--user=%d:%d", os.Geteuid(), os.Getegid()))
		}
	}
	c.Steps = append(c.Steps, slices.Concat(run, []string{"--", image}, command))
	c.Daemons = append(c.Daemons, []string{"docker", "logs", "--follow", name}) // it ends with the container
}

// bridgeAddress returns the address at which containers reach this machine.
func bridgeAddress(ctx context.Context) (string, error) {
	cmd := exec.CommandContext(ctx, "docker", "network", "inspect", "bridge",
		"--format", `{{index .Options "com.docker.network.bridge.name"}}`)
	cmd.Env = child.DockerEnv()
	name, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("the Docker engine is not available: %w", err)
	}
	bridge, err := net.InterfaceByName(string(bytes.TrimSpace(name)))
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
