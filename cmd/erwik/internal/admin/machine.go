package admin

import (
	"fmt"
	"net"
	"os"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/words"
)

// Machine has what the commands for the operator must name.
type Machine struct {
	Launch    Launch
	Data      string // the absolute path of the data directory
	Listen    string // the address that is bound
	Advertise string // may be empty, as may URL
	URL       string
	Hosted    bool // by a farm, whose admins get no commands
}

// Launch is how the operator has started a node.
type Launch struct {
	File     string   // of --config, or empty
	Dir      string   // the working directory
	Flags    []Flag   // all that differ from their defaults
	Withheld []string // the names of further settings, whose values may be secrets
}

// Flag is a setting of erwik serve. Its name has no dashes before it.
type Flag struct{ Name, Value string }

// restart tells the operator how to change settings.
type restart struct {
	Launch
	Text string // lines for File, or else a command
}

// with returns how to start the node as before, but with the flags in changed.
func (l Launch) with(changed ...Flag) restart {
	var lines []string
	if l.File != "" {
		for _, f := range changed {
			lines = append(lines, fmt.Sprintf("%s = %q", f.Name, f.Value))
		}
		return restart{l, strings.Join(lines, "\n")}
	}
	kept := slices.DeleteFunc(slices.Clone(l.Flags), func(old Flag) bool {
		return slices.ContainsFunc(changed, func(f Flag) bool { return f.Name == old.Name })
	})
	lines = []string{"erwik serve"}
	if l.Dir != "" { // paths may be relative
		lines[0] = "cd " + words.Quote(l.Dir) + " && erwik serve"
	}
	for _, f := range append(kept, changed...) {
		lines = append(lines, "--"+f.Name+"="+words.Quote(f.Value))
	}
	return restart{l, strings.Join(lines, " \\\n  ")}
}

// joining is how another machine reaches the node.
type joining struct {
	Address string
	Restart *restart // nil unless the node listens only on loopback
}

// Joining returns the address for --join, and what must change before that works.
func (m Machine) Joining() (j joining, err error) {
	if m.Advertise != "" {
		return joining{Address: m.Advertise}, nil
	}
	host, port, err := net.SplitHostPort(m.Listen)
	if err != nil {
		return j, err
	}
	ip := net.ParseIP(host)
	if ip.IsLoopback() {
		j.Restart = new(m.Launch.with(Flag{"listen", ":" + port}))
	}
	if ip.IsLoopback() || ip.IsUnspecified() {
		host, err = os.Hostname()
	}
	j.Address = net.JoinHostPort(host, port)
	return j, err
}
