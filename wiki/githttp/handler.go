package githttp

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/klauspost/compress/gzip"

	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/wiki/gitrepo"
)

// Path is the address of the repository.
const Path = "/wiki.git"

const (
	branch = "refs/heads/main"
	agent  = "erwik"
	// maxFetch is the largest fetch request, in bytes.
	maxFetch = 4 << 20
)

const (
	uploadPack  = "git-upload-pack"
	receivePack = "git-receive-pack"
)

// Config connects a Handler to the branch.
type Config struct {
	// Repo returns the repository, or an error if git can't be served now.
	Repo func() (*gitrepo.Repo, error)
	// Refresh waits a moment, so that a fetch also brings the saves of the last second. Git shows its error.
	Refresh func(ctx context.Context) error
	// Build waits until the repository has what this node knows of main. Refresh includes that. It may be nil.
	Build func(ctx context.Context) error
	// Progress describes what Build waits for. It may be nil.
	Progress func() Progress
	// Warning returns a line that git prints in each fetch, or "". It may be nil.
	Warning func() string
	// Enter bounds the packs that are sent at the same time.
	Enter func(r *http.Request) (leave func(), err error)
}

// Handler answers git clients.
type Handler struct{ Config }

// References answers GET /wiki.git/info/refs, the first request of each client.
func (h *Handler) References(w http.ResponseWriter, r *http.Request) {
	service := r.FormValue("service")
	if service != uploadPack && service != receivePack {
		http.Error(w, "This address is for git 1.6.6 or newer: git clone http://"+r.Host+Path, http.StatusForbidden)
		return
	}
	respond(w, service+"-advertisement", func(p pktWriter) error {
		building, err := h.awaitReferences(w, r, p, service)
		if err != nil {
			return err
		}
		if service == uploadPack && isV2(r) {
			advertiseCommands(p, building)
			return nil
		}
		repo, err := h.Repo()
		if err != nil {
			return err
		}
		advertise(p, repo, service)
		return nil
	})
}

// advertise lists the references in protocol 0.
func advertise(p pktWriter, repo *gitrepo.Repo, service string) {
	abilities := "report-status delete-refs side-band-64k quiet atomic ofs-delta no-thin object-format=sha1 agent=" + agent
	names := []string{branch}
	if service == uploadPack {
		abilities = "multi_ack thin-pack side-band-64k ofs-delta shallow deepen-since deepen-not deepen-relative " +
			"no-progress multi_ack_detailed no-done symref=HEAD:" + branch + " object-format=sha1 agent=" + agent
		names = []string{"HEAD", branch}
	}
	tip, _ := repo.Tip()
	if tip.IsZero() {
		names = []string{"capabilities^{}"}
	}
	for i, name := range names {
		if i == 0 {
			p.line("%s %s\x00%s\n", tip, name, abilities)
		} else {
			p.line("%s %s\n", tip, name)
		}
	}
	p.flush()
}

// Fetch answers POST /wiki.git/git-upload-pack.
func (h *Handler) Fetch(w http.ResponseWriter, r *http.Request) {
	body, err := plain(r, maxFetch)
	var request []byte
	if err == nil {
		request, err = io.ReadAll(io.LimitReader(body, maxFetch+1))
	}
	if err == nil && len(request) > maxFetch {
		err = fmt.Errorf("the request has more than %d bytes", maxFetch)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	respond(w, uploadPack+"-result", func(p pktWriter) error {
		if isV2(r) {
			return h.answerCommand(w, r, p, request)
		}
		if err := h.build(r.Context()); err != nil {
			return err
		}
		return h.fetch(r, p, func(f *fetcher) error {
			f.in = readerOf(request)
			return f.v0()
		})
	})
}

func readerOf(request []byte) pktReader { return pktReader{bufio.NewReader(bytes.NewReader(request))} }

// answerCommand answers a request of protocol 2.
func (h *Handler) answerCommand(w http.ResponseWriter, r *http.Request, p pktWriter, request []byte) error {
	c, err := readCommand(readerOf(request))
	if err != nil {
		return err
	}
	switch c.name {
	case "":
		return nil
	case "ls-refs":
		tip, err := h.awaitTip(r.Context())
		if err != nil {
			return err
		}
		listReferences(p, tip, h.warningFor(r), c.args)
		return nil
	case "fetch":
		if err := h.awaitObjects(r.Context(), w, c); err != nil {
			return err
		}
		built := h.progressLine(c, "") // with the pack, because git 2.39 drops a whole line before it
		return h.fetch(r, p, func(f *fetcher) error {
			f.warning = strings.TrimSpace(built + "\n" + f.warning)
			return f.v2(c.args)
		})
	}
	return fmt.Errorf("unknown command %q", c.name)
}

// fetch waits for its turn, and then calls answer, which it may do twice.
func (h *Handler) fetch(r *http.Request, p pktWriter, answer func(*fetcher) error) error {
	leave, err := h.Enter(r)
	if err != nil {
		return errors.New("too many clients fetch at this moment; try again soon")
	}
	defer leave()
	warning := "" // the same in each attempt
	if h.Warning != nil {
		warning = h.Warning()
	}
	inPack := false
	err = h.surviveRebuild(r.Context(), p, func(repo *gitrepo.Repo, out pktWriter) error {
		f := &fetcher{repo: repo, out: out, warning: warning}
		err := answer(f)
		inPack = inPack || f.inPack
		return err
	})
	if err != nil && inPack { // there, git would take a line with ERR for an unknown band, and hide the cause
		fmt.Fprintln(band{p, bandError}, err)
		return nil
	}
	return err
}

// Push makes a commit the newest one of main. The pack has the objects that the repository lacks. report shows a line
// to the person who pushes. An error is shown by git.
type Push func(ctx context.Context, tip format.Hash, pack io.Reader, report func(line string)) error

// Receive answers POST /wiki.git/git-receive-pack. push acts with the rights of the sender.
func (h *Handler) Receive(w http.ResponseWriter, r *http.Request, push Push) {
	body, err := plain(r, 0)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	respond(w, receivePack+"-result", func(p pktWriter) error {
		return h.receive(r.Context(), push, pktReader{bufio.NewReaderSize(body, 64<<10)}, p, http.NewResponseController(w))
	})
}

// plain returns the body of a request without its compression. A limit of 0 leaves it to the reader.
func plain(r *http.Request, limit int64) (io.Reader, error) {
	if r.Header.Get("Content-Encoding") != "gzip" {
		return r.Body, nil
	}
	z, err := gzip.NewReader(r.Body)
	if err != nil || limit == 0 {
		return z, err
	}
	return io.LimitReader(z, limit+1), nil
}

// IsPush reports whether a request for the references begins a push.
func IsPush(r *http.Request) bool { return r.URL.Query().Get("service") == receivePack }

func isV2(r *http.Request) bool {
	return slices.Contains(strings.Split(r.Header.Get("Git-Protocol"), ":"), "version=2")
}

// respond answers in pkt-lines. An error is shown by git.
func respond(w http.ResponseWriter, kind string, write func(pktWriter) error) {
	w.Header().Set("Content-Type", "application/x-"+kind)
	w.Header().Set("Cache-Control", "no-cache")
	p := pktWriter{bufio.NewWriterSize(w, 64<<10)}
	if err := write(p); err != nil {
		p.line("ERR %s\n", err)
	}
	p.Flush() // an error means that the client has gone
}
