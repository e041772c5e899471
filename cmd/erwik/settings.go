package main

import (
	"fmt"
	"net"
	"os"
	"os/user"
	"path/filepath"
	"strings"
	"time"

	"github.com/BurntSushi/toml"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cmd/erwik/internal/node"
	"github.com/erwik/erwik/internal/compute/runtime"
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

func (s *settings) flags(f *pflag.FlagSet) {
	f.StringVar(&s.Listen, "listen", ":8000", "address to listen on; port 0 picks a free port")
	f.StringVar(&s.Advertise, "advertise", "", "HOST:PORT at which other nodes reach this one (default: detected)")
	f.StringVar(&s.Data, "data", "", "data directory (default: "+defaultData(os.Getenv)+")")
	f.StringVar(&s.Name, "name", "", "name of this node (default: name of the machine)")
	f.StringVar(&s.Site, "site", "", "name of the wiki, as readers see it; for where this node stands, see --mesh-site")
	f.StringVar(&s.MeshSite, "mesh-site", "",
		"where this node stands, such as an office; one link joins two sites. The wiki's name is --site (default: inferred)")
	f.StringArrayVar(&s.Join, "join", nil, "HOST:PORT of a node to join; repeatable; harmless after the join")
	f.StringVar(&s.JoinCarried, "join-carried", "", "join without a network, by the stick in this folder and the code of \"erwik carry --invite\"; harmless after the join")
	f.StringVar(&s.Token, "token", "", "join token that \"erwik token\" printed on the other node")
	f.StringVar(&s.tokenFile, "token-file", "", "file with the join token, or the code for --join-carried; hides it from the process list")
	f.StringVar(&s.secretFile, "secret-file", "", "file with the secret that all nodes share (or set ERWIK_SECRET)")
	f.StringVar(&s.TLSCert, "tls-cert", "", "certificate for HTTPS; reloaded when it changes")
	f.StringVar(&s.TLSKey, "tls-key", "", "private key of the certificate")
	f.BoolVar(&s.ACME.Enabled, "acme", false, "obtain and renew a certificate for each https --url; accepts the terms of the authority")
	f.StringVar(&s.ACME.Directory, "acme-directory", "", "URL of the ACME authority (default: Let's Encrypt)")
	f.StringVar(&s.ACME.Email, "acme-email", "", "contact address for the ACME authority")
	f.StringVar(&s.Backups.Dir, "backup-dir", "", "write scheduled backups to this directory")
	f.DurationVar(&s.Backups.Every, "backup-every", 24*time.Hour, "time between two scheduled backups")
	f.IntVar(&s.Backups.Keep, "backup-keep", 7, "how many scheduled backups stay")
	f.BoolVar(&s.Backups.Messages, "backup-messages", false, "include kept messages in scheduled backups")
	f.StringVar(&s.editTokenFile, "edit-token-file", "", "file with the edit token; without one, everybody can edit")
	s.accountFlags(f)
	s.mailFlags(f)
	f.StringVar(&s.logFormat, "log-format", "text", "text or json")
	f.StringVar(&s.logLevel, "log-level", "info", "debug, info, warn or error")
	f.DurationVar(&s.Drain, "drain", 10*time.Second, "time to finish requests after SIGTERM")
	f.IntVar(&s.ConnectionsFrom, "connections-from", cluster.DefaultConnectionsFrom, "open connections for each client address, without those of the mesh; 0 = no limit")
	f.StringArrayVar(&s.Proxies, "proxy", nil, "address of a trusted proxy, whose X-Forwarded headers are used; repeatable")
	f.StringArrayVar(&s.URLs, "url", nil, "public URL of the wiki, such as https://wiki.example; repeatable")
	f.StringArrayVar(&s.Folders, "folder", nil, "DIR or DIR=Prefix: sync a folder with the wiki in both directions; repeatable")
	f.BoolVar(&s.Private, "private", false, "keep pages of other sites, such as Federated Wiki, from reading this wiki in a reader's browser")
	f.StringVar(&s.DNS, "dns", "", "answer DNS queries for services and nodes on this address, such as :8053")
	f.StringArrayVar(&s.ServiceNets, "service-net", nil, "network in which instances of services may be, such as 10.0.0.0/24, besides the machine that registers them; repeatable")
	f.StringArrayVar(&s.RegistryPeers, "registry-peer", nil, "HOST:PORT of a program outside the mesh, with which this node exchanges lists of services; repeatable")
	f.DurationVar(&s.GossipInterval, "gossip-interval", 5*time.Second, "time between two exchanges with such programs")
	f.IntVar(&s.GossipFanOut, "gossip-fanout", 2, "how many of them get it each time")
	f.StringSliceVar(&s.Runtime, "runtime", nil, "drivers with which this node hosts services: wasm, js, and for trusted code process, container")
	f.IntVar(&s.Capacity, "capacity", runtime.DefaultCapacity, "sum of the costs of the services that this node hosts")
	f.StringArrayVar(&s.Labels, "label", nil, "KEY=VALUE that services can prefer; repeatable")
	f.IntVar(&s.HostCost, "host-cost", 0, "hosts with a lower cost get instances first")
	f.StringVar(&s.RuntimeCache, "runtime-cache", "", "directory for the caches of compilers (default: in the data directory)")
	f.StringVar(&s.NATS, "nats", "", "accept NATS clients on this address, such as 127.0.0.1:4222")
	f.StringVar(&s.NATSUpstream, "nats-upstream", "", "URL of a NATS cluster's leaf node port, to which this node attaches")
	f.StringArrayVar(&s.Mirrors, "mirror", nil, "URL of a git repository that gets every change of the wiki; repeatable")
	f.BoolVar(&s.DryRun, "dry-run", false, "only print what --folder would change at first")
	f.StringVar(&s.config, "config", "", "TOML file with settings; the keys are the names of the flags")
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
				return usageError{fmt.Errorf("%s: unknown key %q; use the names of the flags", s.config, key)}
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
	for _, name := range []string{"backup-every", "backup-keep", "backup-messages"} {
		if f := c.Flags().Lookup(name); s.Backups.Dir == "" && (f.Changed || f.Value.String() != f.DefValue) {
			return usageError{fmt.Errorf("--%s needs --backup-dir", name)}
		}
	}
	if err := s.Check(); err != nil {
		return usageError{err}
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
		return usageError{fmt.Errorf("%s: want one value, not a list", origin)}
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
			return usageError{fmt.Errorf("%s: want text or a number", origin)}
		}
	}
	return setFlag(f, origin, texts)
}

func setFlag(f *pflag.Flag, origin string, values []string) error {
	for _, v := range values {
		if err := f.Value.Set(v); err != nil {
			return usageError{fmt.Errorf("%s: %w", origin, err)}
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
