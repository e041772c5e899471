package cli

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/erwik/erwik/cmd/erwik/internal/credential"
)

func Author(getenv func(string) string) string {
	for _, name := range []string{"ERWIK_AUTHOR", "USER"} {
		if v := getenv(name); v != "" {
			return v
		}
	}
	return ""
}

// Env holds the environment and the common flags of all commands.
type Env struct {
	Version        string
	Getenv         func(string) string
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Node           string
	JSON           bool
	Credential     credential.Credential
	lagWarning     sync.Once
}

func DefaultData(getenv func(string) string) string {
	if d := getenv("XDG_DATA_HOME"); d != "" {
		return filepath.Join(d, "erwik")
	}
	if home := getenv("HOME"); home != "" {
		return filepath.Join(home, ".local", "share", "erwik")
	}
	return "erwik-data"
}

func HostName() string {
	name, err := os.Hostname()
	if err != nil || name == "" {
		return "node"
	}
	name, _, _ = strings.Cut(name, ".")
	return name[:min(len(name), 60)]
}
