package operatecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/errno"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/node"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/wiki/server"
)

func (a app) backupCommand() *cobra.Command {
	var options server.BackupOptions
	var strict bool
	c := a.AddNodeFlags(credential.Operator, &cobra.Command{
		Use: "backup FILE", Short: "Copy the whole node to one file, while it runs", Args: cobra.ExactArgs(1),
		Long: `Copy the whole node to one file: pages, history, attachments, accounts, objects,
deployed services, kept messages, members and keys, as of one moment. People can go on
saving. The volumes of other hosts are included only with --volumes. If the file lacks
something that the node should have, the command names that, keeps the file, and fails.

The file contains the private key of the node, so only its owner can read it. This needs
the operator key, so run it on the machine of the node, with --data. It also works while
the node is stopped. "erwik restore" makes a node from the file.`,
		RunE: func(c *cobra.Command, args []string) error {
			if info, err := os.Stat(args[0]); err == nil && !info.Mode().IsRegular() {
				return cli.Usage(fmt.Errorf("backup: %s is not a file; for standard output, use -", args[0]))
			}
			if args[0] == "-" && cli.IsTerminal(a.Stdout) {
				return cli.Usage(errors.New("backup: standard output is a terminal; name a file, or add a pipe"))
			}
			ctx, stop := cli.UntilSignal(c.Context())
			defer stop()
			data := cli.DataOf(c)
			defer a.PreserveOwner(data, cli.ExistingNode)()
			from, err := a.openBackup(ctx, c, data, options)
			if err != nil {
				return err
			}
			defer from.Close()
			return a.writeBackup(from, args[0], data, strict)
		},
	})
	c.Flags().BoolVar(&options.Messages, "messages", true, "include the kept messages that the node holds")
	c.Flags().BoolVar(&options.Volumes, "volumes", false, "also fetch the volumes that other hosts have")
	c.Flags().BoolVar(&strict, "strict", true, "exit with status 1 if the backup is incomplete; the file is kept")
	return c
}

// openBackup returns the stream of a new backup, which the caller must close. The stream comes from the running node,
// or from its data directory if the node is stopped.
//
// The flags and environment variables decide which is tried. With only a URL, only that node is asked. With only a
// directory, the directory is opened, and the node is asked if it holds the lock. With both or neither, the node is
// asked, and the directory is opened if nothing listens there. But a typed --node never falls back to ERWIK_DATA, which
// may belong to another node.
func (a app) openBackup(ctx context.Context, c *cobra.Command, data string, options server.BackupOptions) (io.ReadCloser, error) {
	named := c.Flags().Changed("data") || a.Getenv("ERWIK_DATA") != ""
	asked := a.NodeIsNamed(c)
	if named && !asked {
		from, err := openStopped(ctx, data, options)
		if !errors.Is(err, storage.ErrLocked) {
			return from, err
		}
	}
	if err := a.Authenticate(credential.Operator, c); err != nil {
		return nil, err
	}
	a.gatherBlobs(ctx, a.API())
	query := url.Values{"messages": {strconv.FormatBool(options.Messages)}, "volumes": {strconv.FormatBool(options.Volumes)}}
	request := apiclient.Request{Path: apiclient.Prefix + "backup", Query: query}
	response, err := a.API().Open(ctx, request)
	meansDirectory := !asked || c.Flags().Changed("data") || named && !c.Flags().Changed("node")
	if errno.IsRefused(err) && meansDirectory {
		from, stoppedErr := openStopped(ctx, data, options)
		if !errors.Is(stoppedErr, storage.ErrLocked) { // otherwise the node runs, at another address
			return from, stoppedErr
		}
	}
	if err != nil {
		return nil, err
	}
	return response.Body, nil
}

// stopped is the stream of a backup that is read directly from the data directory of a stopped node. A goroutine writes
// the backup of store into the pipe, and closes done when it ends.
type stopped struct {
	*io.PipeReader
	store *storage.Store
	done  chan struct{}
}

// openStopped opens the data directory of a stopped node, and returns the stream of its backup. The directory stays
// locked until the stream is closed. If a node is running there, the error matches [storage.ErrLocked].
func openStopped(ctx context.Context, data string, options server.BackupOptions) (io.ReadCloser, error) {
	// Open must not make a new node. But in a data directory with a bad key it finds out whether the node runs, and so
	// still has the key.
	if _, err := storage.ReadNodeID(data); err != nil && !datadir.Exists(data) {
		return nil, fmt.Errorf("backup: %w", err)
	}
	store, err := storage.Open(storage.Config{Dir: data})
	if err != nil {
		return nil, fmt.Errorf("backup: %w", err)
	}
	reader, writer := io.Pipe()
	s := &stopped{reader, store, make(chan struct{})}
	go func() {
		defer close(s.done)
		writer.CloseWithError(node.BackupStopped(ctx, store, data, writer, options))
	}()
	return s, nil
}

// Close closes the backup stream, waits for the goroutine that writes it, and then closes the store, which unlocks the
// data directory.
func (s *stopped) Close() error {
	err := s.PipeReader.Close()
	<-s.done
	return errors.Join(err, s.store.Close())
}

// writeBackup copies a backup stream to the named file, or to standard output for "-", and prints a summary. The stream
// is verified on the way, and the file appears only if it is complete. With strict, an incomplete backup is kept,
// but an error is returned. data is the node's directory.
func (a app) writeBackup(from io.Reader, file, data string, strict bool) error {
	begin := time.Now()
	bar := a.ByteProgress(-1, "copying")
	reader, writer := io.Pipe()
	var about storage.Backup
	go func() {
		found, err := storage.CheckBackup(io.TeeReader(from, io.MultiWriter(writer, bar)))
		about = found
		writer.CloseWithError(err) // the reader sees the end after this
	}()
	var size int64
	var err error
	report, place := a.Stdout, file
	if file == "-" {
		report, place = a.Stderr, "standard output"
		size, err = io.Copy(a.Stdout, reader)
	} else {
		size, err = cli.WriteAtomically(file, 0o600, watchRoom(reader, file, data))
	}
	reader.Close()
	bar.Finish()
	if err != nil {
		return fmt.Errorf("backup to %s: %w", place, err)
	}
	a.PrintNotes(lacks(about))
	var incomplete error
	if strict && about.Incomplete > about.Unfetched { // a small node's backup is whole without the files that it never holds
		incomplete = fmt.Errorf("backup to %s: it was written, but is incomplete", place)
	}
	seconds := time.Since(begin).Seconds()
	if a.JSON && file != "-" {
		return errors.Join(a.PrintJSON(backupOutput{Backup: about, Bytes: size, Seconds: seconds}), incomplete)
	}
	_, err = fmt.Fprintf(report, "copied %s of node %s to %s, %.1f MB in %.1f s\n%s",
		contents(about), nodeOf(about), place, float64(size)/1e6, seconds, endOfSummary(about))
	return errors.Join(err, incomplete)
}

// backupOutput is what "erwik backup --json" prints.
type backupOutput struct {
	Backup  storage.Backup `json:"backup"`
	Bytes   int64          `json:"bytes"`
	Seconds float64        `json:"seconds"`
}

// gatherBlobs asks the node to fetch the stored objects and service bundles that only other nodes hold, so that the
// backup that follows includes them. It warns of server errors and unavailable blobs, but never fails: an incomplete
// backup is better than none.
func (a app) gatherBlobs(ctx context.Context, client *apiclient.Client) {
	request := apiclient.Request{Method: http.MethodPost, Path: apiclient.Prefix + "blobs/gather"}
	got, _, err := apiclient.Do[api.GatheredBlobs](ctx, client, request)
	if problem, ok := errors.AsType[*api.Problem](err); ok && problem.Status >= 500 { // the request for the backup reports the others
		fmt.Fprintf(a.Stderr, "erwik: the backup may lack objects and deployed services: %v\n", err)
	} else if got.Missing > 0 {
		fmt.Fprintf(a.Stderr, "erwik: no reachable node has %s of objects or deployed services\n", words.Count(got.Missing, "blob"))
	}
}
