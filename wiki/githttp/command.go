package githttp

import (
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

// listReferences answers ls-refs.
func listReferences(p pktWriter, tip format.Hash, args []string) {
	for _, name := range []string{"HEAD", branch} {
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
