package cli

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/internal/apiclient"
)

// Env is the environment in which one command line runs. Commands use its streams and variables in place of package os,
// so a test can run them within its own process.
//
// All commands are built before the command line is parsed, and only one of them runs. So they share one Env, and Node,
// JSON, Yes and Credential have their final values only while a command runs, not while it is built.
type Env struct {
	Version string // of the program
	Getenv  func(string) string
	Stdin   io.Reader
	Stdout  io.Writer // for data
	Stderr  io.Writer // for messages, questions and progress

	Node       string                // the URL of the node that the command asks
	JSON       bool                  // --json is set
	Yes        bool                  // --yes is set; see [ExplainYes]
	Credential credential.Credential // what requests to the node carry

	Minimum apiclient.Minimum // for all clients of the command

	foundNode  string    // the URL that UseNodeOf has read from a data directory
	lagWarning sync.Once // see warnOfLag
}

// Author returns the default of --author, the name under which edits appear in the history: the variable ERWIK_AUTHOR,
// else USER, else "".
func Author(getenv func(string) string) string {
	for _, name := range []string{"ERWIK_AUTHOR", "USER"} {
		if v := getenv(name); v != "" {
			return v
		}
	}
	return ""
}

// DefaultData returns the data directory of a node that was given neither --data nor ERWIK_DATA: erwik below
// XDG_DATA_HOME, or below ~/.local/share. Without a home directory it is erwik-data in the working directory.
func DefaultData(getenv func(string) string) string {
	if d := getenv("XDG_DATA_HOME"); d != "" {
		return filepath.Join(d, "erwik")
	}
	if home := getenv("HOME"); home != "" {
		return filepath.Join(home, ".local", "share", "erwik")
	}
	return "erwik-data"
}

// HostName returns the name of this machine without its domain, cut to 60 bytes, or "node" if it has none. The default
// names of nodes and of service instances are made from it.
func HostName() string {
	name, err := os.Hostname()
	if err != nil || name == "" {
		return "node"
	}
	name, _, _ = strings.Cut(name, ".")
	return name[:min(len(name), 60)]
}
