package servecmd

import (
	"errors"
	"os"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/helpcmd"
	"github.com/erwik/erwik/internal/lib/filesize"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services/runtime"
)

// flags registers the flags of "erwik serve" in f, bound to the fields of s. They are grouped and ordered as the help
// shows them.
func (s *settings) flags(f *pflag.FlagSet) {
	helpcmd.AddFlagGroup(f, "Flags for every wiki", s.wikiFlags)
	helpcmd.AddFlagGroup(f, "Flags for HTTPS and proxies", s.httpsFlags)
	helpcmd.AddFlagGroup(f, "Flags for backups", s.backupFlags)
	helpcmd.AddFlagGroup(f, "Flags for a mesh of several nodes", s.meshFlags)
	helpcmd.AddFlagGroup(f, "Flags for synced folders and git", s.copyFlags)
	helpcmd.AddFlagGroup(f, "Flags for mail", s.mailFlags)
	helpcmd.AddFlagGroup(f, "Flags for single sign-on", s.signOnFlags)
	helpcmd.AddFlagGroup(f, "Flags for logs and limits", s.processFlags)
	helpcmd.AddFlagGroup(f, "Flags for hosting services", s.hostFlags)
	helpcmd.AddFlagGroup(f, "Flags for finding services, and for messages", s.registryFlags)
}

func (s *settings) wikiFlags(f *pflag.FlagSet) {
	f.StringVar(&s.Data, "data", "", "data directory of this node (default: "+cli.DefaultData(os.Getenv)+")")
	f.StringVar(&s.Listen, "listen", ":8000", "address on which browsers and other nodes reach this node; port 0 picks a free port")
	f.StringVar(&s.Site, "site", "", "name of the wiki at this node; it wins over the name that admins choose")
	f.StringArrayVar(&s.URLs, "url", nil, "public URL of the wiki, such as https://wiki.example; repeatable")
	f.BoolVar(&s.Open, "open", false, "while / has no access rule, admit everybody who reaches this node, not only users and this machine")
	f.StringVar(&s.editTokenFile, "edit-token-file", "", "file with the edit token, a shared password with which people read and edit without accounts")
	f.Func("max-file", "largest attachment that may be uploaded to this node, as a `size` such as 500MiB; those of other nodes still arrive (default 2GiB)", s.setMaxFile)
	f.BoolVar(&s.private, "private", true, "keep pages of other sites from reading this wiki in a reader's browser; Federated Wiki needs --private=false")
	f.StringVar(&s.config, "config", "", "TOML file with settings; its keys are the names of these flags")
}

func (s *settings) httpsFlags(f *pflag.FlagSet) {
	f.BoolVar(&s.ACME.Enabled, "acme", false, "obtain and renew a certificate for each https --url; accepts the terms of the certificate authority")
	f.StringVar(&s.ACME.Email, "acme-email", "", "e-mail address that --acme gives to the certificate authority")
	f.StringVar(&s.ACME.Directory, "acme-directory", "", "URL of the certificate authority for --acme (default: Let's Encrypt)")
	f.StringVar(&s.TLSCert, "tls-cert", "", "file with your own certificate for HTTPS; reloaded when it changes")
	f.StringVar(&s.TLSKey, "tls-key", "", "file with the private key of --tls-cert")
	f.StringArrayVar(&s.Proxies, "proxy", nil, "IP address of a trusted proxy, whose X-Forwarded headers are used; repeatable")
}

func (s *settings) backupFlags(f *pflag.FlagSet) {
	f.StringVar(&s.Backups.Dir, "backup-dir", "", "write scheduled backups to this directory")
	f.DurationVar(&s.Backups.Every, "backup-every", 24*time.Hour, "time between two backups to --backup-dir")
	f.IntVar(&s.Backups.Keep, "backup-keep", 7, "number of backups that stay in --backup-dir")
	f.BoolVar(&s.Backups.Messages, "backup-messages", true, "include the kept messages of services in scheduled backups")
	f.BoolVar(&s.Backups.Volumes, "backup-volumes", false, "also fetch the volumes of other hosts for the backups to --backup-dir")
}

func (s *settings) meshFlags(f *pflag.FlagSet) {
	f.StringVar(&s.Name, "name", "", "name of this node in the mesh (default: name of the machine)")
	f.StringArrayVar(&s.Join, "join", nil, "HOST:PORT of a node whose mesh this one joins; HOST alone means port 8000; repeatable; harmless after the join")
	f.StringVar(&s.Token, "token", "", "join token that \"erwik token\" printed on the node of --join")
	f.StringVar(&s.tokenFile, "token-file", "", "file with the join token, or the code for --join-carried; keeps it out of the process list")
	f.StringVar(&s.secretFile, "secret-file", "", "file with a secret that all nodes share, so that they need no join tokens (or set ERWIK_SECRET)")
	f.StringVar(&s.Advertise, "advertise", "", "HOST:PORT at which other nodes reach this one (default: detected)")
	f.StringVar(&s.MeshSite, "mesh-site", "", "site at which this node stands, such as an office; one link joins two sites. To name the wiki, use --site (default: inferred)")
	f.Func("file-space", "fetch attachments ahead only until they take this `size`, such as 2GiB or 0; readers get the others through a neighbor (default: what the disk can spare)", s.setFileSpace)
	f.StringVar(&s.JoinCarried, "join-carried", "", "join without a network, by the stick in this folder and the code of \"erwik carry --invite\"; harmless after the join")
	f.BoolVar(&s.Accounts.Merge, "merge-accounts", false, "allow a join although both wikis have accounts; the admins of each become admins of both")
}

// setFileSpace takes text as the value of --file-space. An empty one sets no bound.
func (s *settings) setFileSpace(text string) error {
	if text == "" {
		s.FileSpace = nil
		return nil
	}
	bytes := words.ParseSize(text)
	isZero := strings.TrimRight(strings.ToLower(text), " kmgib") == "0"
	if bytes == 0 && !isZero {
		return errors.New("want a size such as 500MiB or 2GiB, or 0")
	}
	s.FileSpace = &bytes
	return nil
}

// setMaxFile takes text as the value of --max-file. An empty one sets no bound.
func (s *settings) setMaxFile(text string) error {
	s.MaxFile = words.ParseSize(text)
	if text != "" && (s.MaxFile < 1<<20 || s.MaxFile > filesize.Max) {
		return errors.New("want a size from 1MiB to 2GiB")
	}
	return nil
}

func (s *settings) copyFlags(f *pflag.FlagSet) {
	f.StringArrayVar(&s.Folders, "folder", nil, "DIR or DIR=Prefix: sync a folder with the wiki in both directions; repeatable")
	f.BoolVar(&s.DryRun, "dry-run", false, "print what the first sync of --folder would change, and end")
	f.StringArrayVar(&s.Mirrors, "mirror", nil, "URL of a git repository that gets every change of the wiki; repeatable")
}

func (s *settings) mailFlags(f *pflag.FlagSet) {
	f.StringVar(&s.Mail.Server, "smtp", "", "mail server for notifications: smtp://USER@HOST:587 or smtps://USER@HOST:465")
	f.StringVar(&s.smtpPasswordFile, "smtp-password-file", "", "file with the password for the mail server of --smtp")
	f.StringVar(&s.Mail.From, "mail-from", "", "address from which the wiki sends mail, such as wiki@example.org")
}

func (s *settings) signOnFlags(f *pflag.FlagSet) {
	a := &s.Accounts
	f.StringVar(&a.OIDC.Issuer, "oidc-issuer", "", "URL of an OpenID provider for single sign-on")
	f.StringVar(&a.OIDC.ClientID, "oidc-client-id", "", "client ID of the wiki at the OpenID provider")
	f.StringVar(&s.oidcSecretFile, "oidc-secret-file", "", "file with the wiki's client secret at the OpenID provider; a public client has none")
	f.StringArrayVar(&a.OIDC.Scopes, "oidc-scope", nil, "scope to ask of the OpenID provider besides openid, profile and email, such as groups; repeatable")
	f.StringVar(&a.OIDC.GroupsClaim, "oidc-groups-claim", "groups", "OpenID claim that lists a user's groups, with dots for a nested one; '' reads no groups")
	f.StringVar(&a.AuthHeader, "auth-header", "", "header in which the --proxy names the logged-in user, such as Remote-User")
	f.StringVar(&a.GroupsHeader, "auth-groups-header", "", "header in which the --proxy lists the user's groups, with commas or bars")
	f.StringVar(&a.NameHeader, "auth-name-header", "", "header in which the --proxy gives the user's display name, such as Remote-Name")
	f.StringVar(&a.Role, "sso-role", "reader", "role of users who come by single sign-on for the first time")
	f.StringVar(&a.LogoutURL, "sso-logout-url", "", "URL at which a logout ends the session of the proxy, or of an OpenID provider that announces none")
}

func (s *settings) processFlags(f *pflag.FlagSet) {
	f.BoolVar(&s.SearchDocuments, "search-documents", true, "search inside attached PDF, office and text files; turn it off with --search-documents=false")
	f.StringVar(&s.logLevel, "log-level", "info", "lowest level that is logged: debug, info, warn or error")
	f.StringVar(&s.logFormat, "log-format", "text", "format of the log: text or json")
	f.DurationVar(&s.Drain, "drain", 10*time.Second, "time that running requests get to finish after SIGTERM")
	f.IntVar(&s.ConnectionsFrom, "connections-from", cluster.DefaultConnectionsFrom, "most open connections from one client address, without those of other nodes; 0 = no limit")
}

func (s *settings) hostFlags(f *pflag.FlagSet) {
	f.StringSliceVar(&s.Runtime, "runtime", nil, "drivers with which this node hosts services: wasm, js, and for trusted code process, container")
	f.IntVar(&s.Capacity, "capacity", runtime.DefaultCapacity, "most that the instances on this node may add up to, each by its \"erwik service run --cost\"")
	f.StringArrayVar(&s.Labels, "label", nil, "KEY=VALUE by which \"erwik service run --prefer\" can choose this node; repeatable")
	f.IntVar(&s.HostCost, "host-cost", 0, "cost of this node as a host; nodes with a lower one get instances of services first")
	f.BoolVar(&s.LogServices, "log-services", false, "also write the output of the services that run here to this node's log")
	f.StringVar(&s.RuntimeCache, "runtime-cache", "", "directory for the caches of the compilers that build services (default: in the data directory)")
}

func (s *settings) registryFlags(f *pflag.FlagSet) {
	f.StringVar(&s.DNS, "dns", "", "answer DNS queries for services and nodes on this address, such as :8053")
	f.StringArrayVar(&s.ServiceNets, "service-net", nil, "network in which instances of services may be, such as 10.0.0.0/24, besides the machine that registers them; repeatable")
	f.StringArrayVar(&s.RegistryPeers, "registry-peer", nil, "HOST:PORT of a program outside the mesh, with which this node exchanges lists of services; repeatable")
	f.DurationVar(&s.GossipInterval, "gossip-interval", 5*time.Second, "time between two exchanges with the programs of --registry-peer")
	f.IntVar(&s.GossipFanOut, "gossip-fanout", 2, "programs that get the list of services in each round: first those of --registry-peer, then those learned by gossip")
	f.StringVar(&s.NATS, "nats", "", "accept NATS clients on this address, such as 127.0.0.1:4222")
	f.StringVar(&s.NATSUpstream, "nats-upstream", "", "URL of a NATS cluster's leaf node port, to which this node attaches")
}
