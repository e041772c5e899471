package cli

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// hint returns what a user of the command line should do about the problem p, which the node has returned for a request
// with method and path. The node's own advice describes HTTP requests, so hint names a command or flag where it knows
// one, such as "add --yes", and otherwise returns the node's advice.
func (env *Env) hint(p *api.Problem, method, path string) string {
	isFile := strings.HasPrefix(path, FilePath(""))
	switch p.Code {
	case "no_page":
		return "see: erwik page ls"
	case "no_file":
		return "see: erwik file ls"
	case "no_revision":
		if isFile {
			return "see: erwik file log PATH"
		}
		return "see: erwik page log PATH"
	case "unknown_base":
		return p.Next + "; or replace the page: --base current"
	case "confirm", "readers_change":
		return "to go ahead, add --yes"
	case "conflict":
		heads := strings.Join(p.Heads, ",")
		if isFile && method == http.MethodDelete {
			return "to delete it anyway: --base " + heads
		}
		if isFile {
			return "to save it anyway: --base " + heads + "; or choose another name"
		}
		switch {
		case strings.HasSuffix(p.Next, api.NextOutOfSight):
			return p.Next
		case p.Yours == nil: // it was a delete
			return "see the current text: erwik page get PATH; to delete it anyway: --base " + heads
		case len(p.Versions) > 0:
			return fmt.Sprintf("the page has %d conflicting versions. Print them with erwik page get --json PATH, merge your text, and save with --yes --base %s", len(p.Versions), heads)
		case p.Current == nil:
			return "see: erwik page log PATH; to save your text under this name anyway: --base " + heads
		}
		return "merge your text with the output of erwik page get, and save with --base " + heads
	}
	return p.Next
}

// OrCreate returns err. If err says that the page or file name does not exist, its advice now also says how to create
// it with command, such as "erwik page put".
func OrCreate(err error, command, name string) error {
	var p *api.Problem
	if errors.As(err, &p) && (p.Code == "no_page" || p.Code == "no_file") { // hint has set p.Next to "see: COMMAND"
		p.Next = fmt.Sprintf("to create it: %s %s; to list all: %s", command, words.Quote(name), strings.TrimPrefix(p.Next, "see: "))
	}
	return err
}
