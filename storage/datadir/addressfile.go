// This file keeps the addresses of a node in its data directory. A node writes them at each start, so that
// a command which is given only --data DIR can find the node, and can tell a new node where to join.

package datadir

import (
	"cmp"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
)

const (
	// AddressName is the file in the data directory with the address that other nodes dial.
	AddressName = "address"
	// ListenName is a second file, which only a node with --advertise has. Its two lines are the address on which the
	// node listens, and the result of localNetwork.
	ListenName = "listen"
)

// WriteAddresses records in the data directory dir that its node listens on listener. advertised is the value of --advertise,
// or "" without that flag. Write tries both files even if the first one fails.
func WriteAddresses(dir, advertised string, listener net.Addr) error {
	address := cmp.Or(advertised, listener.String())
	err := WriteFile(nil, dir, AddressName, []byte(address+"\n"))
	if advertised == "" {
		return errors.Join(err, os.RemoveAll(filepath.Join(dir, ListenName)))
	}
	lines := listener.String() + "\n" + localNetwork() + "\n"
	return errors.Join(err, WriteFile(nil, dir, ListenName, []byte(lines)))
}

// localNetwork returns a text that is equal for processes with the same loopback interface. A container may share a
// data directory with another container, or with its host, although 127.0.0.1 leads elsewhere for them.
func localNetwork() string {
	host, _ := os.Hostname()                         // without one, the namespace decides
	namespace, _ := os.Readlink("/proc/self/ns/net") // only Linux has these
	return host + " " + namespace
}

// AdvertisedAddress returns where other nodes reach the node with the data directory dir. The host is empty
// if it listens on all addresses of the machine. It returns false if the node has never run.
func AdvertisedAddress(dir string) (host, port string, ok bool) {
	text, err := os.ReadFile(filepath.Join(dir, AddressName))
	if err != nil {
		return "", "", false
	}
	return splitAddress(string(text))
}

// NearestAddress returns the address at which a command should ask the node with the data directory dir: the listening address
// if both share a loopback interface, and otherwise [AdvertisedAddress]. Many routers do not lead an
// advertised address back inside, and a command sends the operator key there only within a private network.
func NearestAddress(dir string) (host, port string, ok bool) {
	text, err := os.ReadFile(filepath.Join(dir, ListenName))
	address, network, _ := strings.Cut(string(text), "\n")
	if err != nil || network != localNetwork()+"\n" {
		return AdvertisedAddress(dir)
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
