package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/BurntSushi/toml"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/storage"
)

// settings are the settings of serve.
type settings struct {
	listen, advertise, data, name, site string
	tlsCert, tlsKey                     string
	join                                []string
	token, tokenFile                    string
	secret, secretFile                  string
	weakSecret                          bool // shorter than advisedSecret
	editTokenFile, editToken            string
	logFormat, logLevel                 string
	drain                               time.Duration
	config                              string
	connectionsFrom                     int
	proxies, urls                       []string
	folders, mirrors, serviceNets       []string
	dns                                 string
	private                             bool
	registryPeers                       []string
	gossipInterval                      time.Duration
	gossipFanOut                        int
	dryRun                              bool
	author                              string // of edits in the folders

	dial func(ctx context.Context, address string) (net.Conn, error) // nil means TCP
}

func (s *settings) flags(f *pflag.FlagSet) {
	f.StringVar(&s.listen, "listen", ":8000", "address to listen on; port 0 picks a free port")
	f.StringVar(&s.advertise, "advertise", "", "HOST:PORT at which other nodes reach this one (default: detected)")
	f.StringVar(&s.data, "data", "", "data directory (default: "+defaultData(os.Getenv)+")")
	f.StringVar(&s.name, "name", "", "name of this node (default: name of the machine)")
	f.StringVar(&s.site, "site", "", "name of the wiki")
	f.StringArrayVar(&s.join, "join", nil, "HOST:PORT of a node to join; repeatable; harmless after the join")
	f.StringVar(&s.token, "token", "", "join token that \"erwik token\" printed on the other node")
	f.StringVar(&s.tokenFile, "token-file", "", "file with the join token; hides it from the process list")
	f.StringVar(&s.secretFile, "secret-file", "", "file with the secret that all nodes share (or set ERWIK_SECRET)")
	f.StringVar(&s.tlsCert, "tls-cert", "", "certificate for HTTPS")
	f.StringVar(&s.tlsKey, "tls-key", "", "private key of the certificate")
	f.StringVar(&s.editTokenFile, "edit-token-file", "", "file with the edit token; without one, everybody can edit")
	f.StringVar(&s.logFormat, "log-format", "text", "text or json")
	f.StringVar(&s.logLevel, "log-level", "info", "debug, info, warn or error")
	f.DurationVar(&s.drain, "drain", 10*time.Second, "time to finish requests after SIGTERM")
	f.IntVar(&s.connectionsFrom, "connections-from", cluster.DefaultConnectionsFrom, "open connections for each client address, without those of the mesh; 0 = no limit")
	f.StringArrayVar(&s.proxies, "proxy", nil, "address of a trusted proxy, whose X-Forwarded headers are used; repeatable")
	f.StringArrayVar(&s.urls, "url", nil, "public URL of the wiki, such as https://wiki.example; repeatable")
	f.StringArrayVar(&s.folders, "folder", nil, "DIR or DIR=Prefix: keep a folder and the wiki equal, in both directions; repeatable")
	f.BoolVar(&s.private, "private", false, "keep pages of other sites, such as Federated Wiki, from reading this wiki in a reader's browser")
	f.StringVar(&s.dns, "dns", "", "answer DNS queries for services and nodes on this address, such as :8053")
	f.StringArrayVar(&s.serviceNets, "service-net", nil, "network in which instances of services may be, such as 10.0.0.0/24, besides the machine that registers them; repeatable")
	f.StringArrayVar(&s.registryPeers, "registry-peer", nil, "HOST:PORT of a program outside the mesh, with which this node exchanges lists of services; repeatable")
	f.DurationVar(&s.gossipInterval, "gossip-interval", 5*time.Second, "time between two exchanges with such programs")
	f.IntVar(&s.gossipFanOut, "gossip-fanout", 2, "how many of them get it each time")
	f.StringArrayVar(&s.mirrors, "mirror", nil, "URL of a git repository that gets every change of the wiki; repeatable")
	f.BoolVar(&s.dryRun, "dry-run", false, "only print what --folder would change at first")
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
	if s.data == "" {
		s.data = defaultData(getenv)
	}
	if s.name == "" {
		s.name = hostName()
	}
	if s.author = author(getenv); s.author == "" {
		if u, err := user.Current(); err == nil {
			s.author = u.Username
		}
	}
	if err := s.check(); err != nil {
		return usageError{err}
	}
	return s.secrets(getenv, file)
}

// check refuses invalid settings.
func (s *settings) check() error {
	if _, port, err := net.SplitHostPort(s.listen); err != nil || !isPort(port) && port != "0" {
		return fmt.Errorf("--listen %q: want HOST:PORT or :PORT; port 0 picks a free port", s.listen)
	}
	if storage.CheckIdentText(s.name) != nil {
		return fmt.Errorf("--name %q: want at most %d bytes of UTF-8 without control characters, < or >, and no space at either end", s.name, storage.MaxIdent)
	}
	if s.advertise != "" && !canBeDialed(s.advertise) {
		return fmt.Errorf("--advertise %q: want HOST:PORT at which other nodes reach this one", s.advertise)
	}
	for _, address := range s.join {
		if !canBeDialed(address) {
			return fmt.Errorf("--join %q: want HOST:PORT of a node, such as e1:8000", address)
		}
	}
	if err := s.checkToken(); err != nil {
		return err
	}
	if s.tlsCert != "" && s.tlsKey == "" {
		return errors.New("--tls-cert needs --tls-key, the private key of the certificate")
	}
	if s.tlsKey != "" && s.tlsCert == "" {
		return errors.New("--tls-key needs --tls-cert, the certificate")
	}
	if s.drain < 0 {
		return fmt.Errorf("--drain %s: want 0 or more", s.drain)
	}
	if s.connectionsFrom < 0 {
		return fmt.Errorf("--connections-from %d: want a number, or 0 for no limit", s.connectionsFrom)
	}
	if s.dryRun && len(s.folders) == 0 {
		return errors.New("--dry-run needs --folder")
	}
	if _, err := s.sharedFolders(); err != nil {
		return err
	}
	for _, p := range s.proxies {
		if net.ParseIP(p) == nil {
			return fmt.Errorf("--proxy %q: want an IP address", p)
		}
	}
	for _, public := range s.urls {
		if u, err := url.Parse(public); err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
			return fmt.Errorf("--url %q: want a URL such as https://wiki.example", public)
		}
	}
	return s.checkServices()
}

// checkToken refuses an invalid join token. Otherwise the node would use it as a
// secret, and never join.
func (s *settings) checkToken() error {
	if s.token == "" {
		return nil
	}
	if token, err := cluster.ParseToken(s.token); err != nil || token.Node == (storage.NodeID{}) {
		return errors.New("--token: not a join token; copy the whole line that \"erwik token\" printed (erw1.…). For a secret, use --secret-file or ERWIK_SECRET")
	}
	return nil
}

// names returns the host names under which this node serves pages.
func (s *settings) names(https *tls.Config) []string {
	names := []string{s.name}
	if host, err := os.Hostname(); err == nil {
		short, _, _ := strings.Cut(host, ".")
		names = append(names, host, short, short+".local")
	}
	if host, _, err := net.SplitHostPort(s.advertise); err == nil {
		names = append(names, host)
	}
	if https != nil && https.Certificates[0].Leaf != nil {
		names = append(names, https.Certificates[0].Leaf.DNSNames...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// canBeDialed reports whether address has the form HOST:PORT.
func canBeDialed(address string) bool {
	host, port, err := net.SplitHostPort(address)
	return err == nil && host != "" && !strings.ContainsAny(host, " /") && isPort(port)
}

// isPort reports whether text is a port number or a port name.
func isPort(text string) bool {
	n, err := net.LookupPort("tcp", text)
	return err == nil && n > 0
}

// trusted returns whether an address belongs to the machine itself or to a proxy.
func (s *settings) trusted() func(host string) bool {
	proxies := make(map[string]bool)
	for _, p := range s.proxies {
		proxies[net.ParseIP(p).String()] = true
	}
	return func(host string) bool {
		if cluster.Loopback(host) {
			return true
		}
		if len(proxies) == 0 {
			return false
		}
		ip := net.ParseIP(host)
		return ip != nil && proxies[ip.String()]
	}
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
