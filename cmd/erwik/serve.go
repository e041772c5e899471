package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"runtime/debug"
	"sync"
	"syscall"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/internal/doctor"
	"github.com/erwik/erwik/cmd/erwik/internal/node"
	"github.com/erwik/erwik/cmd/erwik/internal/tuning"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
)

func (a *app) serveCommand() *cobra.Command {
	var s settings
	c := &cobra.Command{
		Use: "serve", Short: "Serve the wiki, and join a mesh", Args: cobra.NoArgs,
		Long: `Serve the wiki, and join a mesh. No flag is needed: the wiki is then at
http://127.0.0.1:8000.

Each flag also has a variable, such as ERWIK_BACKUP_DIR for --backup-dir, and a key
in the file of --config. A flag overrides its variable, and that overrides the file.`,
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

func (a *app) serve(ctx context.Context, s *settings) error {
	var limit int64
	if a.getenv("GOMEMLIMIT") == "" {
		limit = s.MemoryLimit()
		debug.SetMemoryLimit(limit)
	}
	if a.getenv("GOGC") == "" {
		tuned, stop := context.WithCancel(ctx)
		var tuner sync.WaitGroup
		tuner.Go(func() { tuning.AdaptCollector(tuned, limit) })
		defer tuner.Wait()
		defer stop()
	}
	log, err := a.logger(s)
	if err != nil {
		return err
	}
	if s.logHost != "" {
		log = log.With("host", s.logHost)
	}
	if s.weakSecret {
		log.Warn("the shared secret is short, and may be guessed; replace it on all nodes with one from: erwik token secret", "advised_bytes", advisedSecret)
	}
	logLacks(ctx, log)
	defer a.preserveOwner(s.Data, existingNode)()
	if s.JoinCarried != "" {
		if err := a.joinCarried(ctx, s.Config, s.tokenFile); err != nil {
			return fmt.Errorf("--join-carried: %w", err)
		}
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
	}
}

// logLacks says once what this binary was built without.
func logLacks(ctx context.Context, log *slog.Logger) {
	if !log.Enabled(ctx, slog.LevelInfo) { // the wikis of a farm start often, and need not look
		return
	}
	for _, lack := range doctor.BinaryFindings() {
		log.Info(lack.Text, "do", lack.Do)
	}
}

// raiseProcsAfterErasures keeps saves quick while main and the search index are made again, until stop is called.
func raiseProcsAfterErasures(ctx context.Context, n *node.Node) (stop func()) {
	erased := make(chan struct{}, 1)
	unwatch := n.Store().WatchErased(func() {
		select {
		case erased <- struct{}{}:
		default:
		}
	})
	running := task.NewGroup(ctx)
	running.Go(func(ctx context.Context) { tuning.RaiseProcs(ctx, erased) })
	return func() {
		unwatch()
		running.Close()
	}
}

// repairEvery is the shortest time between two restarts for a repair.
const repairEvery = time.Minute

// spaceEvery is how often a node that started on a full disk looks for space.
const spaceEvery = time.Second

// serveOnce runs a node until it is stopped, or until its database must be opened again: for a repair,
// or because a disk that was full at the start has space.
func (a *app) serveOnce(ctx context.Context, s *settings, log *slog.Logger, signals chan os.Signal, starts int, readyOnce *sync.Once) (again bool, err error) {
	damaged := make(chan string, 1)
	begun := time.Now()
	s.Version, s.Logger, s.Fatal = a.version, log, exitOnDiskFailure(log)
	s.Damaged = func(what string) { damaged <- what }
	n, err := node.Start(s.Config)
	if errors.Is(err, node.ErrJoinNeedsToken) {
		return false, wrongUsage(err)
	}
	if err != nil {
		return false, err
	}
	if a.getenv("GOMAXPROCS") == "" {
		defer raiseProcsAfterErasures(ctx, n)()
	}
	if s.DryRun {
		if err = n.TryFolders(ctx, a.stdout); err == nil {
			fmt.Fprintln(a.stdout, "nothing was changed (--dry-run)")
		}
		return false, errors.Join(err, n.Close())
	}
	addr := n.Addr()
	if _, port, err := net.SplitHostPort(s.Listen); err == nil && port == "0" {
		s.Listen = addr.String() // keep the port after a repair
	}
	onTerminal := terminal(a.stdout)
	if starts == 0 && onTerminal {
		fmt.Fprint(a.stdout, summary(s, browserAddress(addr), n.OpenToEdits()))
	} else if starts == 0 {
		fmt.Fprintf(a.stdout, "listening on http://%s\n", browserAddress(addr))
	}
	a.offerSetup(n, s, log, onTerminal)
	if servesOthers(s, addr) && n.OpenToEdits() {
		log.Warn("everybody who reaches this port can edit; restrict it with erwik access set, or --edit-token-file")
	}
	// systemd does not wait for a join: an absent peer must not hold up the boot.
	if _, err := daemon.SdNotify(true, daemon.SdNotifyReady); err != nil {
		log.Warn("systemd was not told that the node has started", "err", err)
	}
	ready := make(chan struct{})
	if onTerminal {
		progress := task.NewGroup(ctx)
		progress.Go(func(ctx context.Context) { a.showCopies(ctx, n.Member().Copying) })
		defer progress.Close()
	} else {
		go a.announce(n, ready, readyOnce)
	}
	var repair <-chan time.Time
	var space <-chan time.Time
	if readOnly, _ := n.Store().ReadOnly(); readOnly {
		space = time.Tick(spaceEvery)
	}
	for serving := true; serving; {
		select {
		case <-space:
			_, again = n.Store().ReadOnly()
			if !again {
				continue
			}
			log.Warn("the disk has space again; restarting to take saves")
		case <-damaged:
			wait := time.Duration(0)
			if starts > 0 {
				wait = max(0, repairEvery-time.Since(begun))
			}
			repair = time.After(wait)
			continue
		case <-repair:
			log.Warn("restarting to repair the database")
			again = true
		case <-signals:
		case <-ctx.Done():
		case err = <-n.Failed():
		}
		serving = false
	}
	close(ready)
	if again {
		if err := n.Close(); err != nil {
			log.Warn("shutdown before the restart was not clean", "err", err)
		}
		return true, nil
	}
	go func() {
		<-signals
		os.Exit(exitFailed) // a second signal exits immediately
	}()
	return false, errors.Join(err, n.Close())
}

// servesOthers reports whether people at other machines are meant to reach a node, directly or through a proxy.
func servesOthers(s *settings, listener net.Addr) bool {
	if tcp, ok := listener.(*net.TCPAddr); ok && !tcp.IP.IsLoopback() {
		return true
	}
	return len(s.Proxies) > 0 || len(s.URLs) > 0 || s.Accounts.OIDC.Issuer != ""
}

// summary returns what people need to know about a node that has just started.
func summary(s *settings, address string, open bool) string {
	editors := "everybody who reaches it; to require a token, add --edit-token-file FILE"
	if s.EditToken != "" {
		editors = "people with the edit token"
	} else if !open {
		editors = "as the rules say: erwik access ls"
	}
	return fmt.Sprintf("Your wiki:   http://%s\nData:        %s\nCan edit:    %s\nAdd a node:  erwik token --data %s\n",
		address, s.Data, editors, words.Quote(s.Data))
}

// offerSetup prints the link that creates the first admin, if the wiki needs one. It works only until the node stops.
// Scripts read stdout, so without a terminal it goes to the log. That of a farm is shared by all its wikis.
func (a *app) offerSetup(n *node.Node, s *settings, log *slog.Logger, onTerminal bool) {
	if s.logHost != "" {
		return
	}
	link, err := n.SetupLink("http://"+browserAddress(n.Addr()), !onTerminal)
	switch {
	case err != nil:
		log.Warn("make the link for the first admin", "err", err)
	case link == "":
	case onTerminal:
		fmt.Fprintf(a.stdout, "\nTo become the admin, close the wiki and invite people, open this link within a day:\n%s\n", link)
	default:
		log.Info("to become the admin, close the wiki and invite people, open this link within a day", "link", link)
	}
}

// announce prints the "ready" line.
func (a *app) announce(n *node.Node, stop <-chan struct{}, once *sync.Once) {
	poll := time.NewTicker(20 * time.Millisecond)
	defer poll.Stop()
	for {
		if ready, _ := n.Ready(); ready {
			once.Do(func() {
				fmt.Fprintf(a.stdout, "ready node=%s name=%s digest=%s\n", n.Store().Node(), n.Store().Name(), n.Store().Stats().Digest)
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

func (a *app) logger(s *settings) (*slog.Logger, error) {
	var level slog.Level
	if err := level.UnmarshalText([]byte(s.logLevel)); err != nil {
		return nil, wrongUsage(fmt.Errorf("--log-level %q: use debug, info, warn or error", s.logLevel))
	}
	opts := &slog.HandlerOptions{Level: level}
	switch s.logFormat {
	case "text":
		return slog.New(tuning.LimitLog(slog.NewTextHandler(a.stderr, opts))), nil
	case "json":
		return slog.New(tuning.LimitLog(slog.NewJSONHandler(a.stderr, opts))), nil
	}
	return nil, wrongUsage(fmt.Errorf("--log-format %q: use text or json", s.logFormat))
}

func exitOnDiskFailure(log *slog.Logger) func(error) {
	return func(err error) {
		log.Error("disk failed", "err", err)
		os.Exit(exitFailed)
	}
}
