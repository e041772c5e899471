package main

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/quorum"
	"github.com/erwik/erwik/services"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/wiki"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/gitmain"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/metrics"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

func (a *app) serveCommand() *cobra.Command {
	var s settings
	c := &cobra.Command{
		Use: "serve", Short: "Serve the wiki, and join a mesh", Args: cobra.NoArgs,
		Example: `  erwik serve --data wiki
  erwik serve --listen 127.0.0.1:0 --data wiki --name e2 --join e1:8000 --token erw1.…
  ERWIK_SECRET=… erwik serve --join e1:8000`,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := s.fill(c, a.getenv); err != nil {
				return err
			}
			return a.serve(c.Context(), &s)
		},
	}
	s.flags(c.Flags())
	return c
}

// node holds the parts of a running node.
type node struct {
	store    *storage.Store
	member   *cluster.Node
	quorum   *quorum.Quorum
	services *services.Services
	dns      *services.DNS // nil without --dns
	main     *gitmain.Main
	port     *cluster.Port
	feed     *server.Feed
	wiki     *wiki.Handler
	server   *http.Server
	// folders are kept equal to the wiki.
	folders []*folder.Folder
	log     *slog.Logger
	dataDir string
	// certEnds is the expiry time of the HTTPS certificate, or zero.
	certEnds time.Time
}

// memoryLimit is the soft memory limit in bytes. GOMEMLIMIT takes precedence.
const memoryLimit = 432 << 20

func (a *app) serve(ctx context.Context, s *settings) error {
	if a.getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(memoryLimit)
	}
	log, err := a.logger(s)
	if err != nil {
		return err
	}
	if s.weakSecret {
		log.Warn("the shared secret is short, and may be guessed; replace it on all nodes with one from: erwik token secret", "advised_bytes", advisedSecret)
	}
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT)
	defer signal.Stop(signals)
	var ready sync.Once
	for starts := 0; ; starts++ {
		again, err := a.serveOnce(ctx, s, log, signals, starts, &ready)
		if !again || err != nil {
			return err
		}
		log.Warn("restarting to repair the database")
	}
}

// repairEvery is the shortest time between two restarts for a repair.
const repairEvery = time.Minute

// serveOnce runs a node until it is stopped, or until its database needs a repair.
// The repair happens when the database is opened again.
func (a *app) serveOnce(ctx context.Context, s *settings, log *slog.Logger, signals chan os.Signal, starts int, readyOnce *sync.Once) (again bool, err error) {
	damaged := make(chan string, 1)
	begun := time.Now()
	n, addr, err := open(s, log, func(what string) { damaged <- what })
	if err != nil {
		return false, err
	}
	if s.dryRun {
		return false, errors.Join(a.tryFolders(ctx, n, s), n.close(s.drain))
	}
	if err := n.openFolders(s); err != nil {
		return false, errors.Join(err, n.close(s.drain))
	}
	if _, port, err := net.SplitHostPort(s.listen); err == nil && port == "0" {
		s.listen = addr.String() // keep the port after a repair
	}
	if err := noteAddress(s, addr); err != nil {
		log.Warn("cannot write the address file", "err", err)
	}
	onTerminal := terminal(a.stdout)
	if starts == 0 && onTerminal {
		fmt.Fprint(a.stdout, summary(s, browserAddress(addr)))
	} else if starts == 0 {
		fmt.Fprintf(a.stdout, "listening on http://%s\n", browserAddress(addr))
	}
	if tcp, ok := addr.(*net.TCPAddr); ok && !tcp.IP.IsLoopback() && s.editToken == "" {
		log.Warn("everybody who reaches this port can edit; restrict it with --edit-token-file")
	}
	failed := make(chan error, 1)
	go func() { failed <- n.server.Serve(n.port.HTTP()) }()
	ready := make(chan struct{})
	if !onTerminal {
		go a.announce(n, ready, readyOnce)
	}
	var repair <-chan time.Time
	for serving := true; serving; {
		select {
		case <-damaged:
			wait := time.Duration(0)
			if starts > 0 {
				wait = max(0, repairEvery-time.Since(begun))
			}
			repair = time.After(wait)
			continue
		case <-repair:
			again = true
		case <-signals:
		case <-ctx.Done():
		case err = <-failed:
		}
		serving = false
	}
	close(ready)
	if again {
		if err := n.close(s.drain); err != nil {
			log.Warn("shutdown before the repair was not clean", "err", err)
		}
		return true, nil
	}
	go func() {
		<-signals
		os.Exit(exitFailed) // a second signal exits immediately
	}()
	return false, errors.Join(err, n.close(s.drain))
}

// summary returns what people need to know about a node that has just started.
func summary(s *settings, address string) string {
	editors := "everybody who reaches it; to require a token, add --edit-token-file FILE"
	if s.editToken != "" {
		editors = "people with the edit token"
	}
	return fmt.Sprintf("Your wiki:   http://%s\nData:        %s\nCan edit:    %s\nAdd a node:  erwik token --data %s\n",
		address, s.data, editors, quoted(s.data))
}

// announce prints the "ready" line.
func (a *app) announce(n *node, stop <-chan struct{}, once *sync.Once) {
	poll := time.NewTicker(20 * time.Millisecond)
	defer poll.Stop()
	for {
		if ready, _ := n.member.Ready(); ready {
			once.Do(func() {
				fmt.Fprintf(a.stdout, "ready node=%s name=%s digest=%s\n", n.store.Node(), n.store.Name(), n.store.Stats().Digest)
			})
			return
		}
		select {
		case <-poll.C:
		case <-stop:
			return
		}
	}
}

// open opens the store, the mesh, the port and the wiki.
func open(s *settings, log *slog.Logger, damaged func(what string)) (n *node, addr net.Addr, err error) {
	token, err := s.joinToken()
	if err != nil {
		return nil, nil, err
	}
	https, err := s.https()
	if err != nil {
		return nil, nil, err
	}
	listener, err := net.Listen("tcp", s.listen)
	if err != nil {
		do := "Choose"
		if errors.Is(err, syscall.EADDRINUSE) {
			do = "Stop the program that uses it, or choose"
		}
		return nil, nil, fmt.Errorf("listen on %s: %w. %s another address with --listen", s.listen, err, do)
	}
	defer func() {
		if err != nil {
			listener.Close()
		}
	}()
	n = &node{log: log, feed: server.NewFeed()}
	n.store, err = storage.Open(storage.Config{Dir: s.data, Name: s.name, Logger: log, Damaged: damaged, Fatal: func(err error) {
		log.Error("disk failed", "err", err)
		os.Exit(exitFailed)
	}})
	if err != nil {
		return nil, nil, explainData(s.data, err)
	}
	if err := s.checkJoin(n.store); err != nil {
		return nil, nil, errors.Join(err, n.store.Close())
	}
	addr = listener.Addr()
	n.member, err = cluster.Open(cluster.Config{
		Store: n.store, Dir: s.data, Name: s.name, Version: programVersion(), MergeRules: merge.RulesVersion, Listen: addr.String(), Advertise: s.advertise,
		Secret: s.secret, Join: s.join, Token: token, Logger: log, Dial: s.dial, PageName: pageName,
		Publish: func(i *cluster.Item) { n.feed.Publish(i) }, Watched: func() bool { return n.feed.Readers() > 0 },
	})
	if err != nil {
		return nil, nil, errors.Join(err, n.store.Close())
	}
	key, err := operatorKey(s.data)
	if err != nil {
		n.member.Close()
		return nil, nil, errors.Join(err, n.store.Close())
	}
	if https != nil && https.Certificates[0].Leaf != nil {
		n.certEnds = https.Certificates[0].Leaf.NotAfter
	}
	n.port = cluster.OpenPort(listener, n.member, cluster.PortConfig{HTTPS: https, From: s.connectionsFrom, Trusted: s.trusted(), Logger: log})
	if err := n.openServices(s); err != nil {
		return nil, nil, errors.Join(err, n.port.Close())
	}
	if n.wiki, err = n.handler(s, https, key); err != nil {
		return nil, nil, errors.Join(err, n.port.Close())
	}
	if err := n.openGit(s); err != nil {
		return nil, nil, errors.Join(err, n.port.Close())
	}
	n.server = newServer(n.wiki, log)
	n.server.RegisterOnShutdown(n.services.EndWaits)
	return n, addr, nil
}

// explainData adds a solution to errors of the data directory.
func explainData(dir string, err error) error {
	var path *os.PathError
	switch {
	case !errors.Is(err, storage.ErrLocked):
		return err
	case errors.Is(err, syscall.ENOTDIR):
		return fmt.Errorf("data directory %s: not a directory; choose another with --data", dir)
	case errors.As(err, &path):
		return fmt.Errorf("lock data directory %s: %w; choose another with --data", dir, path)
	}
	return fmt.Errorf("data directory %s: in use by another erwik; stop it, or choose another with --data", dir)
}

// Limits of HTTP requests.
const (
	headerTime  = 5 * time.Second // for the whole header
	idleTime    = 2 * time.Minute // between two requests of a connection
	maxHeader   = 16 << 10        // bytes of the header
	headerSlack = 4 << 10         // net/http allows this much more
)

func newServer(handler http.Handler, log *slog.Logger) *http.Server {
	return &http.Server{
		Handler: handler, ReadHeaderTimeout: headerTime, IdleTimeout: idleTime, MaxHeaderBytes: maxHeader - headerSlack,
		ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelDebug),
	}
}

func (n *node) handler(s *settings, https *tls.Config, key string) (*wiki.Handler, error) {
	return wiki.NewHandler(server.Config{
		Store: n.store, Mesh: n.member, ReadRemote: n.member.ReadThrough, MeshEvents: n.feed, Site: s.site, NodeName: s.name, Version: programVersion(),
		EditToken: s.editToken, Names: s.names(https), URLs: s.urls, Proxies: s.proxies, Trusted: s.trusted(), OperatorKey: key, Logger: n.log,
		SearchDir: filepath.Join(s.data, "search"), DataDir: absolute(s.data),
		Ready: func() (bool, string) {
			ready, err := n.member.Ready()
			if err != nil {
				return ready, err.Error()
			}
			return ready, "joining"
		},
		Git: n.gitStatus, Services: n.services, Private: s.private, Commit: sourceCommit(), Sources: []metrics.Source{n.samples}, Doctor: n.diagnose, Folders: n.folderStatus,
		OperatorCalls: map[string]server.OperatorCall{
			"folder/confirm":  n.onFolders((*folder.Folder).Confirm),
			"folder/restore":  n.onFolders((*folder.Folder).Restore),
			"network/ban":     n.onBan,
			"network/unban":   onNode(n.member.Unban),
			"network/recover": n.onRecover,
			"network/forget":  onNode(n.onForget),
		},
	})
}

// close finishes the running requests, then closes the port, the mesh and the store.
func (n *node) close(drain time.Duration) error {
	for _, f := range n.folders {
		if err := f.Close(); err != nil {
			n.log.Warn("close the folder", "err", err)
		}
	}
	n.wiki.Close()
	ctx, cancel := context.WithTimeout(context.Background(), drain)
	defer cancel()
	err := n.server.Shutdown(ctx)
	if err != nil {
		err = fmt.Errorf("shutdown: requests still running after %s: %w", drain, errors.Join(err, n.server.Close()))
	}
	err = errors.Join(err, n.main.Close(), n.quorum.Close())
	if n.dns != nil {
		err = errors.Join(err, n.dns.Close())
	}
	n.services.Close()
	n.member.Close()
	return errors.Join(err, n.port.Close(), n.store.Close())
}

// pageName returns the name of a page or file for events, or "".
func pageName(path string) string {
	name, ok := page.ShownPath(path)
	if !ok {
		return ""
	}
	return name
}

func (s *settings) https() (*tls.Config, error) {
	if s.tlsCert == "" && s.tlsKey == "" {
		return nil, nil
	}
	cert, err := tls.LoadX509KeyPair(s.tlsCert, s.tlsKey)
	if err != nil {
		return nil, fmt.Errorf("read HTTPS certificate: %w", err)
	}
	return &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{cert}, NextProtos: []string{"http/1.1"}}, nil
}

func (a *app) logger(s *settings) (*slog.Logger, error) {
	var level slog.Level
	if err := level.UnmarshalText([]byte(s.logLevel)); err != nil {
		return nil, usageError{fmt.Errorf("--log-level %q: use debug, info, warn or error", s.logLevel)}
	}
	opts := &slog.HandlerOptions{Level: level}
	switch s.logFormat {
	case "text":
		return slog.New(slog.NewTextHandler(a.stderr, opts)), nil
	case "json":
		return slog.New(slog.NewJSONHandler(a.stderr, opts)), nil
	}
	return nil, usageError{fmt.Errorf("--log-format %q: use text or json", s.logFormat)}
}

// operatorKey reads the operator key, or creates it.
func operatorKey(dir string) (string, error) {
	key, err := readOperatorKey(dir)
	if !errors.Is(err, os.ErrNotExist) {
		return key, err
	}
	key = rand.Text() + rand.Text()
	if err := datadir.WriteFile(nil, dir, datadir.OperatorKeyName, []byte(key+"\n")); err != nil {
		return "", fmt.Errorf("create operator key: %w", err)
	}
	return key, nil
}

func readOperatorKey(dir string) (string, error) {
	path := filepath.Join(dir, datadir.OperatorKeyName)
	text, err := os.ReadFile(path)
	if err != nil {
		return "", fmt.Errorf("read operator key: %w", err)
	}
	key := strings.TrimSpace(string(text))
	if len(key) < 32 {
		return "", fmt.Errorf("operator key %s: damaged; delete the file, and the node creates a new one", path)
	}
	return key, nil
}
