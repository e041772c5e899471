package servecmd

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

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/meshcmd"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/node"
)

func (a app) serveCommand() *cobra.Command {
	var s settings
	c := &cobra.Command{
		Use: "serve", Short: "Serve the wiki, and join a mesh", Args: cobra.NoArgs,
		Long: `Serve the wiki, and join a mesh. No flag is needed: the wiki is then at
http://127.0.0.1:8000. Other machines get in once you have become its admin, by the
link that this prints, and have invited people. --open admits everybody instead.

Each flag also has a variable, such as ERWIK_BACKUP_DIR for --backup-dir, and a key
in the file of --config. A flag overrides its variable, and that overrides the file.`,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := s.fill(c, a.Getenv); err != nil {
				return err
			}
			return a.serve(c.Context(), &s)
		},
	}
	s.flags(c.Flags())
	return c
}

// serve runs the node with the settings s until ctx ends, a signal arrives or the node fails. It first sets up what
// outlives a restart of the node within this process: the log, the signals, and the tuning of the garbage collector,
// unless GOMEMLIMIT or GOGC override that.
func (a app) serve(ctx context.Context, s *settings) error {
	var limit int64
	if a.Getenv("GOMEMLIMIT") == "" {
		limit = s.MemoryLimit()
		debug.SetMemoryLimit(limit)
	}
	if a.Getenv("GOGC") == "" {
		tuned, stop := context.WithCancel(ctx)
		var tuner sync.WaitGroup
		tuner.Go(func() { AdaptCollector(tuned, limit) })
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
	defer a.PreserveOwner(s.Data, cli.ExistingNode)()
	if s.JoinCarried != "" {
		if err := meshcmd.JoinCarried(ctx, a.Env, s.Config, s.tokenFile); err != nil {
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

// raiseProcsAfterErasures raises GOMAXPROCS for a while whenever content is permanently erased from the history of the
// node n. An erasure makes the node rebuild the git branch main and the search index, and saves would otherwise wait
// behind that work. The returned function ends the watch, and waits for its goroutine.
func raiseProcsAfterErasures(ctx context.Context, n *node.Node) (stop func()) {
	erased := make(chan struct{}, 1)
	unwatch := n.Store().WatchErased(func() {
		select {
		case erased <- struct{}{}:
		default:
		}
	})
	running := task.NewGroup(ctx)
	running.Go(func(ctx context.Context) { RaiseProcs(ctx, erased) })
	return func() {
		unwatch()
		running.Close()
	}
}

// repairEvery is the shortest time between two restarts that repair a damaged database, so that a failing disk does not
// keep the node restarting.
const repairEvery = time.Minute

// spaceEvery is how often a node that started on a full disk looks for space.
const spaceEvery = time.Second

// serveOnce starts the node with the settings s, runs it, and closes it.
//
// The result again is true if the caller must restart the node, which is the only way to reopen its database: to repair
// damage, or because a disk that was full at the start has space now. Otherwise the node has ended for good, by a
// signal, by ctx or with err. The starts argument is the number of earlier runs in this process. Only the first start
// prints the address, and readyOnce keeps the line "ready" from being repeated.
func (a app) serveOnce(ctx context.Context, s *settings, log *slog.Logger, signals chan os.Signal, starts int, readyOnce *sync.Once) (again bool, err error) {
	damaged := make(chan string, 1)
	begun := time.Now()
	s.Version, s.Logger, s.Fatal = a.Version, log, exitOnDiskFailure(log)
	s.Damaged = func(what string) { damaged <- what }
	n, err := node.Start(s.Config)
	if errors.Is(err, node.ErrJoinNeedsToken) {
		return false, cli.Usage(err)
	}
	if err != nil {
		return false, err
	}
	if a.Getenv("GOMAXPROCS") == "" {
		defer raiseProcsAfterErasures(ctx, n)()
	}
	if s.DryRun {
		if err = n.TryFolders(ctx, a.Stdout); err == nil {
			fmt.Fprintln(a.Stdout, "nothing was changed (--dry-run)")
		}
		return false, errors.Join(err, n.Close())
	}
	addr := n.Addr()
	if _, port, err := net.SplitHostPort(s.Listen); err == nil && port == "0" {
		s.Listen = addr.String() // keep the port after a repair
	}
	onTerminal := cli.IsTerminal(a.Stdout)
	if starts == 0 && onTerminal {
		fmt.Fprint(a.Stdout, summary(s, browserAddress(addr), n.LacksTopRule()))
	} else if starts == 0 {
		fmt.Fprintf(a.Stdout, "listening on http://%s\n", browserAddress(addr))
	}
	if !onTerminal && n.LacksTopRule() {
		log.Info("/ has no access rule", "open_to", admitted(s, true))
	}
	a.offerSetup(n, s, log, onTerminal)
	// systemd does not wait for a join: an absent peer must not hold up the boot.
	if _, err := daemon.SdNotify(true, daemon.SdNotifyReady); err != nil {
		log.Warn("systemd was not told that the node has started", "err", err)
	}
	ready := make(chan struct{})
	if onTerminal {
		progress := task.NewGroup(ctx)
		progress.Go(func(ctx context.Context) { a.showCopies(ctx, n, starts == 0 && len(s.Join) > 0) })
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
		os.Exit(cli.ExitFailed) // a second signal exits immediately
	}()
	return false, errors.Join(err, n.Close())
}

// logger returns the log that --log-level and --log-format in s ask for. It writes to standard error, and limits
// repeated lines.
func (a app) logger(s *settings) (*slog.Logger, error) {
	var level slog.Level
	if err := level.UnmarshalText([]byte(s.logLevel)); err != nil {
		return nil, cli.Usage(fmt.Errorf("--log-level %q: use debug, info, warn or error", s.logLevel))
	}
	opts := &slog.HandlerOptions{Level: level}
	switch s.logFormat {
	case "text":
		return slog.New(LimitLog(slog.NewTextHandler(a.Stderr, opts))), nil
	case "json":
		return slog.New(LimitLog(slog.NewJSONHandler(a.Stderr, opts))), nil
	}
	return nil, cli.Usage(fmt.Errorf("--log-format %q: use text or json", s.logFormat))
}

// exitOnDiskFailure returns the function that a node calls when its disk has failed. The function logs the error, and
// ends the process at once, because the node could no longer keep what it acknowledges.
func exitOnDiskFailure(log *slog.Logger) func(error) {
	return func(err error) {
		log.Error("disk failed", "err", err)
		os.Exit(cli.ExitFailed)
	}
}
