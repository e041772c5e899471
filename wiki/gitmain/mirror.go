package gitmain

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp"
	"github.com/go-git/go-git/v5/plumbing/transport"
	"github.com/go-git/go-git/v5/plumbing/transport/client"
	"github.com/go-git/go-git/v5/plumbing/transport/http"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/gitrepo"
)

const (
	// mirrorEvery is the shortest time between two pushes to a mirror, and mirrorRetry the longest
	// time between two attempts that fail.
	mirrorEvery = 5 * time.Second
	mirrorRetry = 10 * time.Minute
	// mirrorTime bounds one step of a push.
	mirrorTime = 30 * time.Minute
)

// Mirror pushes main to another repository after each change, until Close. The URL may hold a name and
// a password, or a token; no message shows them. SSH needs an agent. While hasClosedPages says so, a mirror that
// anybody can clone gets nothing.
func (m *Main) Mirror(url string, hasClosedPages func() (bool, error)) error {
	to, err := parseRemote(url)
	if err != nil {
		return err
	}
	to.hasClosedPages = hasClosedPages
	m.builder.use()
	m.mirrored.Store(to.address(), storage.Hash{})
	m.wg.Go(func() { m.mirror(to) })
	return nil
}

// remote is another repository. Its credentials are apart from its address, which go-git puts into errors.
type remote struct {
	endpoint *transport.Endpoint
	auth     transport.AuthMethod // nil for SSH, where go-git asks the agent

	hasClosedPages func() (bool, error)
}

func (r remote) address() string {
	public := *r.endpoint
	public.User = ""
	return public.String()
}

func parseRemote(url string) (remote, error) {
	endpoint, err := transport.NewEndpoint(url)
	// go-git takes a URL with a mistyped scheme, credentials included, for a path.
	user, _, hasUser := strings.Cut(url, "@")
	if err != nil || hasUser && strings.Contains(user, ":") && !strings.Contains(user, "://") {
		return remote{}, fmt.Errorf("mirror …%.200s: malformed URL; write https://NAME:TOKEN@HOST/PATH, with special characters of the token as %%XX",
			url[strings.LastIndexByte(url, '@')+1:])
	}
	to := remote{endpoint: endpoint}
	if endpoint.Protocol == "http" || endpoint.Protocol == "https" {
		if endpoint.User != "" || endpoint.Password != "" {
			to.auth = &http.BasicAuth{Username: endpoint.User, Password: endpoint.Password}
		}
		endpoint.User = ""
	}
	endpoint.Password = ""
	return to, nil
}

// MirrorErrors returns why mirrors do not get the changes, by their address.
func (m *Main) MirrorErrors() map[string]error {
	all := make(map[string]error)
	m.mirrors.Range(func(where, err any) bool {
		all[where.(string)] = err.(error)
		return true
	})
	return all
}

// OutdatedMirrors returns the addresses of the mirrors that may have commits which an erasure has taken from main.
func (m *Main) OutdatedMirrors() (all []string) {
	repo, err := m.Repo()
	m.mirrored.Range(func(where, tip any) bool {
		if err != nil || !repo.Has(tip.(storage.Hash)) {
			all = append(all, where.(string))
		}
		return true
	})
	slices.Sort(all)
	return all
}

// mirrorState is what the last push to a mirror has left.
type mirrorState struct {
	tip       storage.Hash
	wasClosed bool // the wiki had closed pages
	hasFailed bool
}

// awaitNews waits for a reason to push, or for Close, and reports whether the wiki has closed pages. A new rule is such
// a reason, so that doctor tells of a public mirror before the next edit.
func (m *Main) awaitNews(to remote, last mirrorState) (isClosed bool) {
	for m.ctx.Err() == nil {
		isClosed, _ = to.hasClosedPages() // the push asks again, and reports the error
		look, cancel := context.WithTimeout(m.ctx, mirrorEvery)
		hasNews := m.await(look, func() bool {
			repo, err := m.Repo()
			tip, _ := repo.Tip()
			return err == nil && (tip != last.tip || last.hasFailed || isClosed && !last.wasClosed && !tip.IsZero())
		})
		cancel()
		if hasNews {
			break
		}
	}
	return isClosed
}

func (m *Main) mirror(to remote) {
	var done mirrorState
	where := to.address()
	backoff := task.Backoff{First: 2 * mirrorEvery, Max: mirrorRetry}
	failures := 0
	for wait := mirrorEvery; ; {
		isClosed := m.awaitNews(to, done)
		if m.ctx.Err() != nil {
			return
		}
		repo, err := m.Repo()
		if err != nil {
			continue
		}
		m.mirrored.Store(where, storage.Hash{}) // a push may arrive although it fails
		if tip, err := m.pushTo(m.ctx, repo, to); err == nil {
			m.mirrors.Delete(where)
			m.mirrored.Store(where, tip)
			done, wait = mirrorState{tip: tip, wasClosed: isClosed}, mirrorEvery
			failures = 0
			m.log.Debug("git mirror", "to", where, "commit", tip.String())
		} else if m.ctx.Err() == nil {
			m.mirrors.Store(where, err)
			done.hasFailed = true
			failures++
			wait = backoff.After(failures)
			m.log.Warn("git mirror", "to", where, "err", err, "next_try", wait.String())
		}
		select {
		case <-time.After(wait):
		case <-m.ctx.Done():
			return
		}
	}
}

// pushTo brings main of another repository up to date, and returns its new tip. It pushes in steps, because go-git
// holds a whole pack in memory.
func (m *Main) pushTo(ctx context.Context, repo *gitrepo.Repo, to remote) (storage.Hash, error) {
	goal, _ := repo.Tip()
	for last := (storage.Hash{}); ; {
		tip, err := m.pushStep(ctx, repo, to)
		if err != nil || tip == goal || repo.Follows(tip, goal) {
			return tip, err
		}
		if tip == last {
			return tip, fmt.Errorf("it accepts commit %s, but its branch main does not move", tip)
		}
		last = tip
	}
}

// pushStep makes one push, and returns the new tip of the other repository.
func (m *Main) pushStep(ctx context.Context, repo *gitrepo.Repo, to remote) (tip storage.Hash, err error) {
	ctx, cancel := context.WithTimeout(ctx, mirrorTime)
	defer cancel()
	protocol, err := client.NewClient(to.endpoint)
	if err != nil {
		return tip, err
	}
	session, err := protocol.NewReceivePackSession(to.endpoint, to.auth)
	if err != nil {
		return tip, err
	}
	defer func() { err = errors.Join(err, session.Close()) }()
	refs, err := session.AdvertisedReferencesContext(ctx)
	if err != nil && !errors.Is(err, transport.ErrEmptyRemoteRepository) {
		return tip, err
	}
	request := packp.NewReferenceUpdateRequest()
	var old storage.Hash
	if refs != nil {
		request = packp.NewReferenceUpdateRequestFromCapabilities(refs.Capabilities)
		old = storage.Hash(refs.References[string(plumbing.Main)])
	}
	base, err := m.mirrorBase(ctx, repo, old)
	if err != nil {
		return tip, err
	}
	tip, pack, err := nextStep(repo, base, m.maxStep)
	if err != nil {
		return tip, err
	}
	if err := m.checkMirror(ctx, to); err != nil || pack == nil {
		return tip, err
	}
	out, in := io.Pipe()
	var writing sync.WaitGroup
	writing.Go(func() { in.CloseWithError(pack.Write(in, true)) })
	defer writing.Wait()
	defer out.Close() // ends the writer
	request.Commands = []*packp.Command{{Name: plumbing.Main, Old: plumbing.Hash(old), New: plumbing.Hash(tip)}}
	request.Packfile = out
	report, err := session.ReceivePack(ctx, request)
	if err == nil && report != nil {
		err = report.Error()
	}
	return tip, err
}

// mirrorBase returns the commit from which a mirror goes on: its tip, or zero if an erasure has dropped that.
func (m *Main) mirrorBase(ctx context.Context, repo *gitrepo.Repo, tip storage.Hash) (base storage.Hash, err error) {
	if tip.IsZero() || repo.Has(tip) {
		return tip, nil
	}
	dropped, err := m.eraser.mayOverwrite(ctx, repo, tip)
	own, _ := repo.Tip()
	switch {
	case err != nil || repo.Has(tip): // main has caught up
		return tip, err
	case !dropped:
		return base, fmt.Errorf("its branch main has commit %s, which this wiki does not have; push to an empty repository", tip)
	case own.IsZero():
		return base, errors.New("it still has what was erased, and no commit is left to replace that; save any page")
	}
	return base, nil
}

// nextStep returns a descendant of old whose pack has at most limit bytes, or else the first one. Without any,
// it returns old and no pack.
func nextStep(repo *gitrepo.Repo, old storage.Hash, limit int) (storage.Hash, *gitrepo.Pack, error) {
	for later := repo.Descendants(old); len(later) > 0; later = later[:len(later)/2] {
		tip := later[len(later)-1]
		pack, err := repo.Select(&gitrepo.Fetch{Wants: []storage.Hash{tip}, Haves: []storage.Hash{old}}, gitrepo.Cut{})
		if err == nil && len(later) > 1 {
			err = pack.Write(&boundedBuffer{limit: limit}, true)
		}
		if !errors.Is(err, storage.ErrTooLarge) {
			return tip, pack, err
		}
	}
	return old, nil, nil
}
