package admin

import (
	"fmt"
	"net"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/route"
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
	Address    string
	Restart    *restart // nil unless the node listens only on loopback
	ChangesURL bool     // Restart replaces a --url that leads to loopback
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
	if ip.IsLoopback() || ip.IsUnspecified() {
		host, err = os.Hostname()
	}
	j.Address = net.JoinHostPort(host, port)
	if !ip.IsLoopback() {
		return j, err
	}
	changed := []Flag{{"listen", ":" + port}}
	j.ChangesURL = isLoopbackAt(m.URL, port)
	if j.ChangesURL {
		changed = append(changed, Flag{"url", route.Outside(j.Address).Better(m.URL)})
	}
	j.Restart = new(m.Launch.with(changed...))
	return j, err
}

// isLoopbackAt reports whether link leads to port on loopback. Another port belongs to a proxy or a tunnel.
func isLoopbackAt(link, port string) bool {
	address, err := url.Parse(link)
	return err == nil && address.Port() == port && route.IsLoopback(link)
}

// localCommand matches the commands that findings only ever advise for their own node. Others, such as backup, token and
// ban, may be meant for another node, where this node's directory would be wrong.
var localCommand = regexp.MustCompile(`erwik (?:repair|network (?:forget|recover|unban)|erase (?:deleted|file)|user add)(?: \S+)*? --data DIR\b`)

// withData returns f with the data directory in the commands that are for this node. A farm does not show its paths.
func (m Machine) withData(f api.Finding) api.Finding {
	if m.Hosted {
		return f
	}
	fill := strings.NewReplacer("--data DIR", "--data "+words.Quote(m.Data)).Replace
	if f.Level == api.LevelOK { // it asks nothing of other nodes
		f.Text = fill(f.Text)
	} else {
		f.Text = localCommand.ReplaceAllStringFunc(f.Text, fill)
	}
	f.Do = localCommand.ReplaceAllStringFunc(f.Do, fill)
	return f
}
