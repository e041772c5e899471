package node

import (
	"cmp"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/erwik/erwik/storage/datadir"
)

// addressName is the file in the data directory with the address that other nodes
// dial.
const addressName = "address"

// noteAddress writes this file for commands that know only the data directory.
func (n *Node) noteAddress() error {
	if err := datadir.WriteFile(nil, n.cfg.Data, addressName, []byte(cmp.Or(n.cfg.Advertise, n.Addr().String())+"\n")); err != nil {
		n.log.Warn("cannot write the address file", "err", err)
	}
	return nil
}

// NotedAddress returns where the node with the data directory dir listens. The host is empty
// if it listens on all addresses of the machine. It returns false if the node has never run.
func NotedAddress(dir string) (host, port string, ok bool) {
	text, err := os.ReadFile(filepath.Join(dir, addressName))
	if err != nil {
		return "", "", false
	}
	host, port, err = net.SplitHostPort(strings.TrimSpace(string(text)))
	if net.ParseIP(host).IsUnspecified() {
		host = ""
	}
	return host, port, err == nil
}
