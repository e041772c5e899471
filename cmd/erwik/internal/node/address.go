package node

import (
	"cmp"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/erwik/erwik/storage/datadir"
)

const (
	// addressName is the file in the data directory with the address that other nodes dial.
	addressName = "address"
	// listenName is a further file of a node with --advertise. Its two lines are the address on which the node listens,
	// and the result of localNetwork.
	listenName = "listen"
)

// noteAddress writes these files for commands that know only the data directory.
func (n *Node) noteAddress() error {
	if err := datadir.WriteFile(nil, n.cfg.Data, addressName, []byte(cmp.Or(n.cfg.Advertise, n.Addr().String())+"\n")); err != nil {
		n.log.Warn("cannot write the address file", "err", err)
	}
	if err := noteListener(n.cfg, n.Addr()); err != nil {
		n.log.Warn("cannot write the listen file", "err", err)
	}
	return nil
}

func noteListener(cfg Config, address net.Addr) error {
	if cfg.Advertise == "" {
		return os.RemoveAll(filepath.Join(cfg.Data, listenName))
	}
	return datadir.WriteFile(nil, cfg.Data, listenName, []byte(address.String()+"\n"+localNetwork()+"\n"))
}

// localNetwork is equal for processes that have the same loopback interface. A container may share a data directory
// with another container, or with its host, although 127.0.0.1 leads elsewhere for them.
func localNetwork() string {
	host, _ := os.Hostname()                         // without one, the namespace decides
	namespace, _ := os.Readlink("/proc/self/ns/net") // only Linux has these
	return host + " " + namespace
}

// NotedAddress returns where other nodes reach the node with the data directory dir. The host is empty
// if it listens on all addresses of the machine. It returns false if the node has never run.
func NotedAddress(dir string) (host, port string, ok bool) {
	text, err := os.ReadFile(filepath.Join(dir, addressName))
	if err != nil {
		return "", "", false
	}
	return splitAddress(string(text))
}

// NearestAddress is [NotedAddress] for a command. It avoids an advertised address if it can, because the command
// would send the operator key there unencrypted, and many routers do not lead that address back inside.
func NearestAddress(dir string) (host, port string, ok bool) {
	text, err := os.ReadFile(filepath.Join(dir, listenName))
	address, network, _ := strings.Cut(string(text), "\n")
	if err != nil || network != localNetwork()+"\n" {
		return NotedAddress(dir)
	}
	return splitAddress(address)
}

func splitAddress(address string) (host, port string, ok bool) {
	host, port, err := net.SplitHostPort(strings.TrimSpace(address))
	if net.ParseIP(host).IsUnspecified() {
		host = ""
	}
	return host, port, err == nil
}
