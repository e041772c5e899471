package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/api/nodeinfo"
	"github.com/erwik/erwik/internal/lib/gather"
	"github.com/erwik/erwik/internal/lib/h2c"
	"github.com/erwik/erwik/internal/lib/webserver"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/registry"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/node/doctor"
	"github.com/erwik/erwik/node/operator"
	"github.com/erwik/erwik/operate/carry"
	"github.com/erwik/erwik/operate/https"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki"
	"github.com/erwik/erwik/wiki/metrics"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/server"
)

// routes returns the routes that are mounted beside the wiki's.
func (n *Node) routes() []route.Route {
	return slices.Concat(
		n.statusRoutes(),
		n.operatorRoutes(),
		secretRoutes(n.cfg.SecretFiles),
		n.cfg.unlessHosted(n.runtime.Routes()),
		n.funding.guard(n.messagingRoutes()),
		n.accessWeb.Routes(),
		n.teamRoutes(),
		n.drive.Routes(),
		n.adminRoutes(),
		n.funding.guard(n.together.Routes()),
		n.uploadLimit.Routes(),
		n.arrangement.routes(),
		n.imports.Routes(),
		n.erasures.service.Routes(),
		n.carrier.host.Routes(),
		n.toll.Routes(n.runtime),
		n.cfg.unlessHosted(registry.Handlers{Registry: n.services, Payee: n.toll.OwnerOf}.Routes()),
	)
}

func (n *Node) operatorRoutes() []route.Route {
	operated := &operator.Node{
		Store: n.store, Member: n.member, Quorum: n.quorum, Main: n.main, Folders: n.folders,
		ShutOutVisitors: n.access.Rules.ShutOutVisitors, CarriedHolders: n.carrier.service.HoldersOfLost,
		EarlierBackups:      func() ([]string, error) { return earlierBackups(n.backups) },
		AdmittedName:        func(id storage.NodeID) string { return carry.AdmittedName(n.store, id) },
		MissingFilesWarning: n.missingFilesWarning,
		Renewals:            n.renewals, ListedName: uniqueNames{n.member}.NameOf, DescribedName: n.describedName,
		IsSecretUnknown: func(e storage.BanExposure) bool { return n.bans().IsSecretUnknown(e) },
		Restrictions:    n.access.Directory.Restrictions, ForgetWarning: n.forgetWarning, RevokeErasures: n.erasures.ledger.RevokeHeld,
	}
	return operated.Routes()
}

// wikiMesh implements [server.Mesh].
type wikiMesh struct {
	*cluster.Node
	cluster.Topology
}

// openWiki opens the pages, on which other features build. mountWiki adds those features to it.
func (n *Node) openWiki() (err error) {
	s := &n.cfg
	if err := dropOutdatedIndex(n.store, n.searchDir()); err != nil {
		return err
	}
	n.urls = openURLTable(n.facts(replicated.KindURLs))
	n.wiki, err = wiki.Open(server.Config{
		Store: n.store, SearchDir: n.searchDir(), DataDir: absolute(s.Data), Logger: n.log,
		CatalogDir: filepath.Join(s.Data, catalogName),
		Mesh:       wikiMesh{n.member, n.member.Topology()}, ReadRemote: n.member.ReadThrough, MeshEvents: n.feed,
		Site: s.Site, NodeName: s.Name, Version: s.Version, Commit: sourceCommit(),
		Names: s.names(n.certificate), URLs: s.URLs, Proxies: s.Proxies, Trusted: s.trusted(), Federates: s.Federates,
		EditToken: s.EditToken, Guesses: n.guesses, OperatorKey: n.operatorKey, Authority: n.access, Locate: n.services.Locate,
		Services: wikiServices{n.services, n}, SaveRemote: remotepage.Sender{Mesh: n.member}.Save, Owner: n.ownerNamed,
		BeforeIndexing: func() { n.store.Losses().LeaveTrace(n.searchDir()) },
		NodeInfo: nodeinfo.Source{
			Ready:       n.Ready,
			Copying:     n.member.Copying,
			Backlog:     n.member.Topology().Backlog,
			PublicURLs:  n.urls.All,
			Shortage:    n.member.Topology().Shortage,
			Uploads:     n.uploadLimit,
			Uploading:   &n.uploading,
			Brand:       n.brand.Current,
			HasApps:     n.hasApps,
			AwaitsChunk: n.awaitsChunk,

			ThumbnailDir: filepath.Join(s.Data, thumbnailsName),
			Documents:    n.newDocuments(),
		},
	})
	if err != nil {
		return err
	}
	n.closeWiki = n.onClose(func() error {
		n.wiki.Close()
		return nil
	})
	return nil
}

func (n *Node) mountWiki() error {
	intercept := n.accessWeb.Personal.AtFirstUse(n.interceptor(), n.log)
	return n.wiki.Mount(server.Features{
		Routes: n.routes(), Intercept: n.accessWeb.KeepingLogins(intercept), LoginPage: n.accessWeb.LoginPage,
		Guests: n.guests, HasSession: n.together.HasSession, ClaimOn: n.team.claims.On,
		Git: n.gitStatus, Folders: n.folderStatus, Backup: n.writeBackup, Sources: []metrics.Source{n.samples},
		BackupsOnDisk: n.backupsOnDisk,
		Team:          true, LineBreaks: n.team.settings.LineBreaks, Credits: n.toll.CreditsEnabled,
		Order: n.arrangement.order.Current, Created: n.team.watches.WatchCreated,
	})
}

func (n *Node) announceURLs() error { return n.urls.Announce(n.cfg.URLs) }

func (n *Node) serveRemoteSaves() error {
	receiver := remotepage.NewReceiver(n.wiki.Server, n.store)
	n.onClose(receiver.Close)
	return n.member.HandleStream(remotepage.SaveStream, receiver.Serve)
}

// Ready reports whether the node may be used, and otherwise why not.
func (n *Node) Ready() (ready bool, reason string) {
	ready, err := n.member.Ready()
	if n.store.Losses().Now().Access {
		return false, "accounts, access rules, bans or erasures may be lost"
	}
	if ready && n.access.Directory.Waiting() {
		return false, "copying the access rules"
	}
	if ready && n.restore.lasts() {
		return false, "restored, and catching up with its mesh"
	}
	if err != nil {
		return ready, err.Error()
	}
	return ready, "joining"
}

// diagnose asks all parts. Only if it is thorough do they check themselves first.
func (n *Node) diagnose(ctx context.Context, thorough bool) *doctor.Diagnosis {
	if thorough {
		checkParts(ctx, n.parts())
	}
	examined := doctor.Node{
		Store: n.store, Member: n.member, Quorum: n.quorum, Main: n.main, Git: n.gitStatus(), Folders: n.folderStatus(),
		DataDir: n.cfg.Data, Version: n.cfg.Version,
		ClockAhead: n.clocks.Ahead, ForgetWarning: n.forgetWarning, NameOf: func(id storage.NodeID) string { return n.describedName(id) },
		DialSelf: n.cfg.dialSelf, Ready: n.Ready, Brief: !thorough, Backup: bestBackup(n.backups),
	}
	d := examined.Diagnose(ctx)
	for _, p := range n.parts() {
		if p.findings != nil {
			d.Add(p.name, p.findings()...)
		}
	}
	if thorough { // it looks at all pages, and has only notes
		d.Add("caches", n.wiki.Catalog.Findings()...)
	}
	return d
}

func (n *Node) serveHTTP() error {
	for _, f := range doctor.URLFindings(n.cfg.URLs) {
		n.log.Warn(f.Text, "do", f.Do)
	}
	var handler http.Handler = n.wiki
	if !n.cfg.hosted() { // the farm is the proxy, from any address
		handler = n.proxies.Watch(handler)
	}
	web := newServer(handler, n.log)
	web.RegisterOnShutdown(n.services.EndWaits)
	web.RegisterOnShutdown(n.carrier.endVisits)
	web.RegisterOnShutdown(n.together.EndStreams)
	if n.broker != nil {
		web.RegisterOnShutdown(n.broker.EndSubscriptions)
	}
	var serving sync.WaitGroup
	serving.Go(func() { n.failed <- web.Serve(h2c.Listener{Listener: n.port.HTTP()}) })
	n.onClose(func() error {
		defer serving.Wait()
		closeErr := errors.Join(n.closeFolders(), n.closeWiki()) // the wiki's event streams would hold up the shutdown
		ctx, cancel := context.WithTimeout(context.Background(), n.cfg.Drain)
		defer cancel()
		if err := web.Shutdown(ctx); err != nil {
			return fmt.Errorf("shutdown: requests still running after %s: %w", n.cfg.Drain, errors.Join(err, web.Close(), closeErr))
		}
		return closeErr
	})
	return nil
}

// Limits of HTTP requests.
const (
	headerTime  = 5 * time.Second // for the whole header
	idleTime    = 2 * time.Minute // between two requests of a connection
	maxHeader   = 16 << 10        // bytes of the header
	headerSlack = 4 << 10         // net/http allows this much more

	maxStreams = 100 // concurrent requests of an HTTP/2 connection
	maxFrame   = 16 << 10
	maxUnread  = 3 << 20 // bytes of their bodies that are on their way or wait for a handler; net/http wants less than 4 MiB
)

func newServer(handler http.Handler, log *slog.Logger) *http.Server {
	return &http.Server{
		Handler: https.PaceStreams(handler), ReadHeaderTimeout: headerTime, IdleTimeout: idleTime, MaxHeaderBytes: maxHeader - headerSlack,
		HTTP2: &http.HTTP2Config{
			MaxConcurrentStreams: maxStreams, MaxReadFrameSize: maxFrame, MaxReceiveBufferPerConnection: maxUnread,
			MaxReceiveBufferPerStream: maxUnread / 2, // fills 50 Mbit/s at 250 ms, and one waiting upload blocks no other
		},
		ErrorLog:  slog.NewLogLogger(log.Handler(), slog.LevelDebug),
		Protocols: h2c.ServerProtocols(),
		ConnContext: func(ctx context.Context, conn net.Conn) context.Context {
			return webserver.ConnContext(gather.ConnContext(ctx, conn), conn)
		},
	}
}

// names returns the host names under which this node serves pages.
func (s *Config) names(certificate *https.Keeper) []string {
	if s.hosted() {
		return []string{s.hosting.host}
	}
	names := []string{s.Name}
	if host, err := os.Hostname(); err == nil {
		short, _, _ := strings.Cut(host, ".")
		names = append(names, host, short, short+".local")
	}
	if host, _, err := net.SplitHostPort(s.Advertise); err == nil {
		names = append(names, host)
	}
	if certificate != nil {
		names = append(names, certificate.Names()...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// outside returns the host name of this machine, which is among the node's names, unless no other can reach its address.
func outside(address net.Addr) route.Outside {
	host, port, err := net.SplitHostPort(address.String())
	name, nameErr := os.Hostname()
	if err != nil || nameErr != nil || name == "localhost" || net.ParseIP(host).IsLoopback() {
		return ""
	}
	return route.Outside(net.JoinHostPort(name, port))
}

// absolute returns the absolute path of a file, quoted for a shell.
func absolute(path string) string { return words.Quote(fullPath(path)) }

// fullPath returns the absolute form of path, or path itself if the working directory is gone.
func fullPath(path string) string {
	if full, err := filepath.Abs(path); err == nil {
		return full
	}
	return path
}
