package driver

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/services/runtime/engine"
)

const (
	// ContainerPort is $PORT in a container.
	ContainerPort = 8080
	// maxExposed bounds the further ports of an image that are published.
	maxExposed = 8
)

// Port is one of a container, which the engine publishes on the loopback interface.
type Port struct {
	Number  int
	address string
}

// Dial connects to the port. The engine accepts that even if nothing listens there.
func (p Port) Dial(ctx context.Context) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "tcp", p.address)
}

// Published returns $PORT and then the other ports that the image exposes, or nil if the guest is no container.
func (g *Guest) Published() []Port { return g.published }

// UsePort makes [Guest.Dial] connect to port, which is one of [Guest.Published].
func (g *Guest) UsePort(port Port) { g.used.Store(&port) }

// UsesExposed reports whether [Guest.Dial] connects to another port of a container than $PORT.
func (g *Guest) UsesExposed() bool {
	port := g.used.Load()
	return port != nil && port.Number != ContainerPort
}

// PromisesPort reports whether the image or the command of a container shows that it is going to listen on $PORT.
func (g *Guest) PromisesPort() bool { return g.promisesPort }

// publish chooses free addresses for $PORT and the ports of image, and returns the flags of docker run for them.
func (g *Guest) publish(p *Program, image engine.Image) (flags []string, err error) {
	command := p.Command
	if len(command) == 0 {
		command = image.Config.Cmd
	}
	start := map[string]string{"": strings.Join(slices.Concat(image.Config.Entrypoint, command), " ")}
	g.promisesPort = slices.Contains(image.Ports(), ContainerPort) || Refers(start, PortVariable) || Refers(p.Env, PortVariable)

	exposed := slices.DeleteFunc(image.Ports(), func(number int) bool { return number == ContainerPort })
	numbers := append([]int{ContainerPort}, exposed[:min(len(exposed), maxExposed)]...)
	addresses, err := g.freeAddresses(len(numbers))
	if err != nil {
		return nil, err
	}
	for i, number := range numbers {
		g.published = append(g.published, Port{Number: number, address: addresses[i]})
		flags = append(flags, fmt.Sprintf("--publish=%s:%d", addresses[i], number))
	}
	g.UsePort(g.published[0])
	return flags, nil
}

// pickPort chooses $PORT for a process.
func (g *Guest) pickPort() (port string, err error) {
	addresses, err := g.freeAddresses(1)
	if err != nil {
		return "", err
	}
	g.network, g.address = "tcp", addresses[0]
	_, port, err = net.SplitHostPort(g.address)
	return port, err
}

// freeAddresses returns different addresses on the loopback interface. The system chooses those that cannot be
// reserved, which are only free at the moment.
func (g *Guest) freeAddresses(count int) (addresses []string, err error) {
	for range count {
		if port, ok := g.reserveHighPort(); ok {
			addresses = append(addresses, net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
			continue
		}
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer listener.Close() // only in the end, so that no address is chosen twice
		addresses = append(addresses, listener.Addr().String())
	}
	return addresses, nil
}
