package githttp

import (
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage/format"
)

// sidebandAll is the feature by which progress can come before any part of the response to a fetch.
const sidebandAll = "sideband-all"

// command is a request of protocol 2.
type command struct {
	name string
	args []string
}

func (c command) has(arg string) bool { return slices.Contains(c.args, arg) }

func readCommand(in pktReader) (c command, err error) {
	for inArgs := false; ; {
		kind, line, err := in.next()
		switch {
		case err != nil:
			return c, err
		case kind == pktDelimiter:
			inArgs = true
		case kind != pktData:
			return c, nil
		case inArgs:
			c.args = append(c.args, line)
		default:
			if name, ok := strings.CutPrefix(line, "command="); ok {
				c.name = name
			}
		}
	}
}

// advertiseCommands lists the capabilities of protocol 2.
func advertiseCommands(p pktWriter, building bool) {
	fetch := "fetch=shallow"
	if building {
		fetch += " " + sidebandAll
	}
	for _, line := range []string{"version 2", "agent=" + agent, "ls-refs=unborn", fetch, "object-format=sha1"} {
		p.line("%s\n", line)
	}
	p.flush()
}

// warningFor returns the warning for the list of references. Only git itself is known to pass over an invalid name.
func (h *Handler) warningFor(r *http.Request) string {
	if h.Warning == nil || !strings.HasPrefix(r.UserAgent(), "git/") {
		return ""
	}
	return h.Warning()
}

// referenceFor returns a name that makes git print a warning. A client that has the tip asks for no pack, and the
// protocol has no other place for a message that does not end the fetch. But git quotes a branch whose name is invalid,
// here by its colon, and goes on without it. A plain space would end the name.
func referenceFor(warning string) string {
	return "refs/heads/" + strings.Join(strings.Fields(warning), "\u00a0")
}

// listReferences answers ls-refs.
func listReferences(p pktWriter, tip format.Hash, warning string, args []string) {
	names := []string{"HEAD", branch}
	if warning != "" && !tip.IsZero() {
		names = append(names, referenceFor(warning))
	}
	for _, name := range names {
		wanted, prefixes := false, 0
		for _, arg := range args {
			if prefix, ok := strings.CutPrefix(arg, "ref-prefix "); ok {
				prefixes++
				wanted = wanted || strings.HasPrefix(name, prefix)
			}
		}
		target := ""
		if name == "HEAD" {
			target = " symref-target:" + branch
		}
		switch {
		case prefixes > 0 && !wanted:
		case !tip.IsZero():
			if !slices.Contains(args, "symrefs") {
				target = ""
			}
			p.line("%s %s%s\n", tip, name, target)
		case name == "HEAD" && slices.Contains(args, "unborn"):
			p.line("unborn HEAD%s\n", target)
		}
	}
	p.flush()
}
