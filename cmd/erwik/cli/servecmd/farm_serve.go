package servecmd

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/net/netutil"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/farm"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

type farmSettings struct {
	farm.Config
	listen, ledger, tokenFile string
	proxies                   []string
	private                   bool // the opposite of Federates
}

func (a app) farmServe() *cobra.Command {
	var s farmSettings
	c := &cobra.Command{Use: "serve", Short: "Serve all wikis, by their host names", Args: cobra.NoArgs}
	f := c.Flags()
	f.StringVar(&s.listen, "listen", ":8000", "address to listen on; port 0 picks a free port")
	f.DurationVar(&s.Idle, "idle", time.Minute, "time without requests after which a wiki stops")
	f.IntVar(&s.Awake, "awake", 12, "wikis that run at once, besides those with a mesh")
	f.StringArrayVar(&s.proxies, "proxy", nil, "address of a trusted proxy, which names client and scheme; repeatable")
	f.BoolVar(&s.Open, "open", false, "admit everybody to the wikis that have no access rule for / (ERWIK_OPEN)")
	f.BoolVar(&s.private, "private", true, "keep pages of other sites from reading the wikis in a reader's browser; Federated Wiki needs --private=false")
	f.BoolVar(&s.SearchDocuments, "search-documents", true, "let the wikis search inside attached documents; turn it off with --search-documents=false")
	f.StringVar(&s.ledger, "ledger", "", "URL of the node at which owners pay for their wikis")
	f.StringVar(&s.tokenFile, "ledger-token-file", "", "file with an admin's token for that node (default: ERWIK_EDIT_TOKEN)")
	f.DurationVar(&s.Billing.Every, "bill-every", 10*time.Minute, "time between two bills")
	f.Uint32Var(&s.Billing.StoragePrice, "storage-price", 10, "credits per GiB and day")
	f.Uint32Var(&s.Billing.TrafficPrice, "traffic-price", 10, "credits per GiB")
	return a.onFarm(c, func(dir farm.Dir, _ string) error {
		if open := a.Getenv("ERWIK_OPEN"); open != "" && !f.Changed("open") {
			if err := cli.SetFlag(f.Lookup("open"), "ERWIK_OPEN", []string{open}); err != nil {
				return err
			}
		}
		s.Federates = !s.private
		s.Dir, s.Log, s.Logger = dir, cli.Verbatim(a.Stderr), slog.New(slog.NewTextHandler(a.Stderr, nil))
		if err := s.complete(c.Context(), strings.TrimSpace(a.Getenv("ERWIK_EDIT_TOKEN"))); err != nil {
			return err
		}
		return a.serveFarm(c.Context(), &s)
	})
}

// complete validates the flags of "farm serve", which hosts many wikis on one machine, and derives the remaining
// settings. If --ledger names a node that bills for the hosting, complete also checks the billing setup against that
// node. It authenticates with the content of --ledger-token-file, or else with token.
func (s *farmSettings) complete(ctx context.Context, token string) (err error) {
	if s.Idle <= 0 || s.Awake <= 0 || s.Billing.Every <= 0 {
		return cli.Usage(errors.New("--idle, --awake and --bill-every must be above 0"))
	}
	for _, text := range s.proxies {
		proxy, err := netip.ParseAddr(text)
		if err != nil {
			return cli.Usage(fmt.Errorf("--proxy %q: want an IP address", text))
		}
		s.Proxies = append(s.Proxies, proxy.Unmap())
	}
	if s.Program, err = os.Executable(); err != nil || s.ledger == "" {
		return err
	}
	if s.tokenFile != "" {
		if token, err = cli.ReadTextFile(s.tokenFile); err != nil {
			return fmt.Errorf("--ledger-token-file: %w", err)
		}
	}
	s.Billing.Ledger = &apiclient.Client{URL: s.ledger, Key: strings.TrimSpace(token)}
	return s.Billing.Check(ctx)
}

// farmConnections is the most client connections that a farm keeps open at once. Further ones wait to be accepted.
const farmConnections = 4096

// serveFarm runs a farm, an HTTP server that hosts many wikis under their own host names, until ctx ends or a signal
// arrives. It then stops accepting connections, and lets the wikis finish their requests.
func (a app) serveFarm(ctx context.Context, s *farmSettings) error {
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	listener, err := net.Listen("tcp", s.listen)
	if err != nil {
		return fmt.Errorf("%w. Choose another address with --listen", err)
	}
	f, err := farm.Open(s.Config)
	if err != nil {
		return errors.Join(err, listener.Close())
	}
	web := &http.Server{
		Handler: f, ReadHeaderTimeout: 5 * time.Second, IdleTimeout: 30 * time.Second, MaxHeaderBytes: 12 << 10,
		ErrorLog: slog.NewLogLogger(s.Logger.Handler(), slog.LevelDebug),
	}
	fmt.Fprintf(a.Stdout, "listening on http://%s\n", browserAddress(listener.Addr()))
	defer context.AfterFunc(ctx, func() { listener.Close() })()
	if err = web.Serve(netutil.LimitListener(listener, farmConnections)); ctx.Err() != nil {
		err = nil
	}
	err = errors.Join(err, f.Close()) // the wikis finish their requests
	flush, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	web.Shutdown(flush) // slower clients are cut off
	return err
}

// wikiSettings returns the node settings for one of the many wikis that "erwik farm" hosts: the defaults of "erwik
// serve", with the host name, data directory, quota and peers from job. Environment variables and configuration files
// are ignored.
func wikiSettings(job farm.Job) *settings {
	s := &settings{}
	s.flags(pflag.NewFlagSet("", pflag.ContinueOnError))
	s.Name, _, _ = strings.Cut(job.Host, ".")
	s.Data, s.Listen = job.Data, cmp.Or(job.MeshListen, "127.0.0.1:0")
	s.Join = api.Map(strings.Fields(job.Join), withDefaultPort)
	s.Token, s.logLevel, s.logHost = job.Token, "warn", job.Host
	s.SearchDocuments, s.Open, s.Federates = job.SearchDocuments, job.Open, job.Federates
	s.InFarm(job.Host, job.Secret, uint64(job.Quota))
	return s
}

// FarmWiki is the main function of the child process that "erwik farm" starts for each wiki it hosts, and returns its
// exit status. It reads a [farm.Job] from standard input, and serves until that input ends, so the child stops even if
// its parent is killed. version is the version of the program.
func FarmWiki(version string) int {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // the shutdown must outlive the farm's pipes
	var job farm.Job
	err := json.NewDecoder(os.Stdin).Decode(&job)
	if err == nil {
		ctx, stop := context.WithCancel(context.Background())
		go func() {
			io.Copy(io.Discard, os.Stdin)
			stop()
		}()
		env := &cli.Env{Version: version, Getenv: os.Getenv, Stdout: os.Stdout, Stderr: os.Stderr}
		err = app{env}.serve(ctx, wikiSettings(job))
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "erwik: %s: %v\n", job.Host, err)
		return cli.ExitFailed
	}
	return cli.ExitOK
}
