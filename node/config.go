package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/node/admin"
	"github.com/erwik/erwik/operate/backup"
	"github.com/erwik/erwik/operate/https"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/notify"
)

// Config configures a node. Most fields are flags of erwik serve, and errors name those flags.
// Listen, Data and Name are required.
type Config struct {
	Listen, Advertise string
	Data              string // the data directory
	Name, Site        string
	FileSpace         *int64 // bytes of files from which on the node fetches none ahead; nil: no bound
	MaxFile           int64  // bytes of the largest upload; 0: only the limit of all nodes
	MeshSite          string // where the node stands; Site is the name of the wiki
	Version           string
	Drain             time.Duration // how long Close waits for requests

	Join          []string
	Token, Secret string
	JoinCarried   string // the folder of an invitation, which the caller has taken with [Offline]

	TLSCert, TLSKey string
	ACME            https.ACME
	EditToken       string
	ConnectionsFrom int
	Proxies, URLs   []string
	Open            bool // admit everybody where no rule says otherwise
	Federates       bool // --private=false
	Accounts        Accounts
	Mail            notify.Mail
	NoWebhooks      bool

	Folders []string // each DIR or DIR=Prefix
	Author  string   // of edits in the folders
	DryRun  bool     // neither sync folders nor serve HTTP; see [Node.TryFolders]
	Mirrors []string
	// SecretFiles are the files from which settings and secrets were read. They never enter the wiki.
	SecretFiles []string
	Backups     backup.Plan

	DNS            string
	ServiceNets    []string
	RegistryPeers  []string
	GossipInterval time.Duration
	GossipFanOut   int

	Runtime            []string // drivers; the program's main must hand child.Argument to guest.Main
	LogServices        bool
	RuntimeCache       string
	Capacity, HostCost int
	Labels             []string // each KEY=VALUE

	NATS, NATSUpstream string

	// SearchDocuments needs a program whose main runs the child process of package extract.
	SearchDocuments bool

	// Launch is how the operator has started the node, for the commands that admins are shown.
	Launch admin.Launch

	// Logger: nil logs nothing.
	Logger *slog.Logger
	// Dial connects to other nodes. Nil means TCP.
	Dial func(ctx context.Context, address string) (net.Conn, error)
	// OpenListener opens the address in Listen, on the network that Dial reaches. Nil means TCP.
	OpenListener func(address string) (net.Listener, error)
	// Damaged and Fatal are as in [storage.Config]. Damaged is not called for damage that [Start] repairs.
	Damaged func(what string)
	Fatal   func(error)

	hosting      hosting
	capabilities []string      // for tests of other releases; nil means those of this one
	clockError   time.Duration // for tests: what the node adds when it compares clocks
	keepSessions time.Duration // for tests: how long an editing session without writers lasts; 0 means a day
}

// Check refuses invalid settings.
func (s *Config) Check() error {
	if _, port, err := net.SplitHostPort(s.Listen); err != nil || !isPort(port) && port != "0" {
		return fmt.Errorf("--listen %q: want HOST:PORT or :PORT; port 0 picks a free port", s.Listen)
	}
	if err := cmp.Or(s.checkAccounts(), s.checkMail()); err != nil {
		return err
	}
	if storage.CheckIdentText(s.Name) != nil {
		return fmt.Errorf("--name %q: want at most %d bytes of UTF-8 without control characters, < or >, and no space at either end", s.Name, storage.MaxIdent)
	}
	if err := api.CheckSiteName(s.MeshSite); err != nil && s.MeshSite != "" {
		return fmt.Errorf("--mesh-site %q: %w", s.MeshSite, err)
	}
	if s.Advertise != "" && !canBeDialed(s.Advertise) {
		return fmt.Errorf("--advertise %q: want HOST:PORT at which other nodes reach this one", s.Advertise)
	}
	for _, address := range s.Join {
		if !canBeDialed(address) {
			return fmt.Errorf("--join %q: want HOST:PORT of a node, such as e1:8000", address)
		}
	}
	if s.JoinCarried != "" && (s.Token != "" || s.DryRun) {
		return errors.New("--join-carried goes with neither --token nor --dry-run; it reads the code from the terminal, or from --token-file")
	}
	if err := s.CheckToken(); err != nil {
		return err
	}
	if s.Drain < 0 {
		return fmt.Errorf("--drain %s: want 0 or more", s.Drain)
	}
	if s.ConnectionsFrom < 0 {
		return fmt.Errorf("--connections-from %d: want a number, or 0 for no limit", s.ConnectionsFrom)
	}
	if s.DryRun && len(s.Folders) == 0 {
		return errors.New("--dry-run needs --folder")
	}
	if _, err := s.sharedFolders(); err != nil {
		return err
	}
	for _, p := range s.Proxies {
		if net.ParseIP(p) == nil {
			return fmt.Errorf("--proxy %q: want an IP address", p)
		}
	}
	for _, public := range s.URLs {
		if u, err := url.Parse(public); err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
			return fmt.Errorf("--url %q: want a URL such as https://wiki.example", public)
		}
	}
	return cmp.Or(s.checkHTTPS(), s.checkBackups(), s.checkServices(), s.checkMessaging())
}

// joins reports whether the node was told to join a wiki, and not to found one.
func (s *Config) joins() bool { return len(s.Join) > 0 || s.JoinCarried != "" }

// CheckToken refuses an invalid join token. Otherwise the node would use it as a
// secret, and never join.
func (s *Config) CheckToken() error {
	if s.Token == "" {
		return nil
	}
	if token, err := cluster.ParseToken(s.Token); err != nil || token.Node == (storage.NodeID{}) {
		return errors.New("--token: not a join token; copy the whole line that \"erwik token\" printed (erw1.…). For a secret, use --secret-file or ERWIK_SECRET")
	}
	return nil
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

// checkServices refuses invalid settings about services.
func (s *Config) checkServices() error {
	if _, port, err := net.SplitHostPort(s.DNS); s.DNS != "" && (err != nil || !isPort(port) && port != "0") {
		return fmt.Errorf("--dns %q: want HOST:PORT or :PORT, such as :8053", s.DNS)
	}
	for _, peer := range s.RegistryPeers {
		if !canBeDialed(peer) {
			return fmt.Errorf("--registry-peer %q: want HOST:PORT of a program", peer)
		}
	}
	if s.GossipFanOut < 1 {
		return fmt.Errorf("--gossip-fanout %d: want 1 or more", s.GossipFanOut)
	}
	if s.GossipInterval <= 0 {
		return fmt.Errorf("--gossip-interval %s: want more than 0", s.GossipInterval)
	}
	if _, err := s.offer(); err != nil {
		return err
	}
	_, err := s.serviceNetworks()
	return err
}

// serviceNetworks reads the values of --service-net.
func (s *Config) serviceNetworks() (nets []netip.Prefix, err error) {
	for _, text := range s.ServiceNets {
		net, err := netip.ParsePrefix(text)
		if address, addressErr := netip.ParseAddr(text); addressErr == nil {
			net, err = netip.PrefixFrom(address, address.BitLen()), nil
		}
		if err != nil {
			return nil, fmt.Errorf("--service-net %q: want a network such as 10.0.0.0/24", text)
		}
		nets = append(nets, net)
	}
	return nets, nil
}

// ErrJoinNeedsToken is the error of [Start] for a new node that is to join without proof.
var ErrJoinNeedsToken = errors.New("--join needs --token or a secret. Get a join token on the other node: erwik token --data DIR")

// joinToken returns the token for the join, or the shared secret. A node that has run before may
// have neither; see checkJoin.
func (s *Config) joinToken() (cluster.Token, error) {
	text := s.Token
	if text == "" {
		text = s.Secret
	}
	if len(s.Join) == 0 {
		return cluster.Token{}, nil
	}
	if text == "" {
		if _, err := storage.ReadNodeID(s.Data); err != nil {
			return cluster.Token{}, ErrJoinNeedsToken
		}
		return cluster.Token{}, nil
	}
	return cluster.ParseToken(text)
}

// checkJoin refuses --join without a token, unless the node is a member of a mesh already.
func (s *Config) checkJoin(store *storage.Store) error {
	if len(s.Join) > 0 && s.Token == "" && s.Secret == "" && len(store.Members())+len(store.FormerMembers()) == 1 {
		return ErrJoinNeedsToken
	}
	return nil
}
