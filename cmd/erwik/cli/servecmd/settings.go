package servecmd

import (
	"fmt"
	"net"
	"net/netip"
	"os/user"
	"strings"

	"github.com/BurntSushi/toml"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/node"
)

// settings holds all that "erwik serve" is told: the configuration of the node, the files from which settings and
// secrets are read, and the options of the log.
type settings struct {
	node.Config
	config                               string
	tokenFile, secretFile, editTokenFile string
	oidcSecretFile, smtpPasswordFile     string
	private                              bool // the opposite of Federates
	weakSecret                           bool // shorter than advisedSecret
	logFormat, logLevel                  string
	logHost                              string // tells the wikis of a farm apart
}

// fill completes s after the command line of c has been parsed. A flag that was not typed takes its value from its
// ERWIK_ variable in getenv, or else from the configuration file. fill then applies the defaults, checks the result,
// and reads the secrets. An unknown key in the file is an error, so that no misspelled setting goes unnoticed.
func (s *settings) fill(c *cobra.Command, getenv func(string) string) error {
	if s.config == "" {
		s.config = getenv("ERWIK_CONFIG")
	}
	file := map[string]any{}
	if s.config != "" {
		text, err := cli.ReadTextFile(s.config)
		if err == nil {
			_, err = toml.Decode(text, &file)
		}
		if err != nil {
			return fmt.Errorf("read settings: %w", err)
		}
		for key := range file {
			if f := c.LocalFlags().Lookup(key); (f == nil || key == "config") && key != "secret" {
				return cli.Usage(fmt.Errorf("%s: unknown key %q; use the names of the flags", s.config, key))
			}
		}
	}
	var failed error
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if f.Changed || failed != nil {
			return
		}
		name := "ERWIK_" + strings.ToUpper(strings.ReplaceAll(f.Name, "-", "_"))
		if v := getenv(name); v != "" {
			failed = cli.SetFlag(f, name, strings.FieldsFunc(v, func(r rune) bool {
				return cli.Repeatable(f) && (r == ',' || r == ' ' && f.Name != "folder")
			}))
		} else if v, found := file[f.Name]; found {
			failed = cli.SetFromFile(f, s.config+": "+f.Name, v)
		}
	})
	if failed != nil {
		return failed
	}
	if s.Data == "" {
		s.Data = cli.DefaultData(getenv)
	}
	if s.Name == "" {
		s.Name = cli.HostName()
	}
	if s.Author = cli.Author(getenv); s.Author == "" {
		if u, err := user.Current(); err == nil {
			s.Author = u.Username
		}
	}
	for _, name := range []string{"backup-every", "backup-keep", "backup-volumes"} {
		if f := c.Flags().Lookup(name); s.Backups.Dir == "" && (f.Changed || f.Value.String() != f.DefValue) {
			return cli.Usage(fmt.Errorf("--%s needs --backup-dir", name))
		}
	}
	s.Join = api.Map(s.Join, withDefaultPort)
	s.Federates = !s.private
	if err := s.Check(); err != nil {
		return cli.Usage(err)
	}
	s.SecretFiles = s.secretFiles()
	s.Launch = s.launch(c.Flags(), getenv)
	return s.secrets(getenv, file)
}

// defaultPort is where a node listens without --listen.
const defaultPort = "8000"

// withDefaultPort completes an address of --join that is only a host. Anything else stays as it was typed, also a lone
// number, which is meant as a port.
func withDefaultPort(address string) string {
	if ip, err := netip.ParseAddr(strings.Trim(address, "[]")); err == nil {
		return net.JoinHostPort(ip.String(), defaultPort)
	}
	if strings.ContainsAny(address, ":/[] ") || strings.Trim(address, "0123456789") == "" {
		return address
	}
	return net.JoinHostPort(address, defaultPort)
}
