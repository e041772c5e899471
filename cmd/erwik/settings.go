package main

import (
	"fmt"
	"net"
	"os"
	"os/user"
	"path/filepath"
	"strings"

	"github.com/BurntSushi/toml"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/erwik/erwik/cmd/erwik/internal/node"
)

// settings are the settings of serve: those of the node, and where they come from.
type settings struct {
	node.Config
	config                               string
	tokenFile, secretFile, editTokenFile string
	oidcSecretFile, smtpPasswordFile     string
	weakSecret                           bool // shorter than advisedSecret
	logFormat, logLevel                  string
	logHost                              string // tells the wikis of a farm apart
}

// fill sets all flags that the command line does not set, from the environment and
// the file.
func (s *settings) fill(c *cobra.Command, getenv func(string) string) error {
	if s.config == "" {
		s.config = getenv("ERWIK_CONFIG")
	}
	file := map[string]any{}
	if s.config != "" {
		text, err := readTextFile(s.config)
		if err == nil {
			_, err = toml.Decode(text, &file)
		}
		if err != nil {
			return fmt.Errorf("read settings: %w", err)
		}
		for key := range file {
			if f := c.Flags().Lookup(key); (f == nil || key == "config") && key != "secret" {
				return wrongUsage(fmt.Errorf("%s: unknown key %q; use the names of the flags", s.config, key))
			}
		}
	}
	var failed error
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Changed || failed != nil {
			return
		}
		name := "ERWIK_" + strings.ToUpper(strings.ReplaceAll(f.Name, "-", "_"))
		if v := getenv(name); v != "" {
			failed = setFlag(f, name, strings.FieldsFunc(v, func(r rune) bool {
				return repeatable(f) && (r == ',' || r == ' ' && f.Name != "folder")
			}))
		} else if v, found := file[f.Name]; found {
			failed = setFromFile(f, s.config+": "+f.Name, v)
		}
	})
	if failed != nil {
		return failed
	}
	if s.Data == "" {
		s.Data = defaultData(getenv)
	}
	if s.Name == "" {
		s.Name = hostName()
	}
	if s.Author = author(getenv); s.Author == "" {
		if u, err := user.Current(); err == nil {
			s.Author = u.Username
		}
	}
	for _, name := range []string{"backup-every", "backup-keep", "backup-messages", "backup-volumes"} {
		if f := c.Flags().Lookup(name); s.Backups.Dir == "" && (f.Changed || f.Value.String() != f.DefValue) {
			return wrongUsage(fmt.Errorf("--%s needs --backup-dir", name))
		}
	}
	if err := s.Check(); err != nil {
		return wrongUsage(err)
	}
	s.SecretFiles = s.secretFiles()
	return s.secrets(getenv, file)
}

// repeatable reports whether a flag takes several values.
func repeatable(f *pflag.Flag) bool {
	_, several := f.Value.(pflag.SliceValue)
	return several
}

// setFromFile sets a flag to a value of the TOML file.
func setFromFile(f *pflag.Flag, origin string, v any) error {
	list, isList := v.([]any)
	if isList && !repeatable(f) {
		return wrongUsage(fmt.Errorf("%s: want one value, not a list", origin))
	}
	if !isList {
		list = []any{v}
	}
	texts := make([]string, len(list))
	for i, item := range list {
		switch item.(type) {
		case string, bool, int64, float64:
			texts[i] = fmt.Sprint(item)
		default:
			return wrongUsage(fmt.Errorf("%s: want text or a number", origin))
		}
	}
	return setFlag(f, origin, texts)
}

func setFlag(f *pflag.Flag, origin string, values []string) error {
	for _, v := range values {
		if err := f.Value.Set(v); err != nil {
			return wrongUsage(fmt.Errorf("%s: %w", origin, err))
		}
	}
	return nil
}

func defaultData(getenv func(string) string) string {
	if d := getenv("XDG_DATA_HOME"); d != "" {
		return filepath.Join(d, "erwik")
	}
	if home := getenv("HOME"); home != "" {
		return filepath.Join(home, ".local", "share", "erwik")
	}
	return "erwik-data"
}

func hostName() string {
	name, err := os.Hostname()
	if err != nil || name == "" {
		return "node"
	}
	name, _, _ = strings.Cut(name, ".")
	return name[:min(len(name), 60)]
}

// browserAddress returns the address in a form that a browser accepts.
func browserAddress(addr net.Addr) string {
	host, port, err := net.SplitHostPort(addr.String())
	if err != nil {
		return addr.String()
	}
	if ip := net.ParseIP(host); ip == nil || ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, port)
}
