package githttp

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/erwik/erwik/storage/format"
)

// A node may need many minutes to build main. Git shows progress only in the response to a fetch, and sends that only
// once it knows the tip. So in protocol 2, a client is told the tip that main will have, and its fetch waits. Other
// requests wait for the references, where git can show nothing.

// Progress describes a build of main.
type Progress struct {
	Done, Total uint64
	// Tip is the commit that the build is going to reach, or zero if that is not certain.
	Tip format.Hash
}

const (
	// tickEvery is how often a waiting request looks at the build.
	tickEvery = 2 * time.Second
	// keepAliveEvery is well below the minute of silence after which proxies usually give up.
	keepAliveEvery = 24 * time.Second
)

// watch runs wait, and calls tick meanwhile. If that returns true, it cancels wait and returns nil.
func watch(ctx context.Context, wait func(context.Context) error, tick func() (enough bool)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ended := make(chan error)
	go func() { ended <- wait(ctx) }()
	ticker := time.NewTicker(tickEvery)
	defer ticker.Stop()
	for {
		select {
		case err := <-ended:
			return err
		case <-ticker.C:
			if tick() {
				cancel()
				<-ended
				return nil
			}
		}
	}
}

func (h *Handler) build(ctx context.Context) error {
	if h.Build == nil {
		return nil
	}
	return h.Build(ctx)
}

func (h *Handler) progress() Progress {
	if h.Progress == nil {
		return Progress{}
	}
	return h.Progress()
}

// awaitReferences waits until a client can be told the tip, and writes the preamble of the advertisement. building
// means that main has yet to reach that tip.
func (h *Handler) awaitReferences(w http.ResponseWriter, r *http.Request, p pktWriter, service string) (building bool, err error) {
	wait := h.Refresh
	if service == receivePack {
		wait = h.build
	}
	line := "# service=" + service + "\n"
	preamble := fmt.Sprintf("%04x%s0000", len(line)+4, line)
	began, sent := time.Now(), 0
	err = watch(r.Context(), wait, func() bool {
		// Not all clients skip further lines here, so the bytes of the preamble itself keep the connection alive.
		if due := int(time.Since(began) / keepAliveEvery); sent < min(due, len(preamble)) {
			send(w, preamble[sent:sent+1])
			sent++
		}
		building = service == uploadPack && isV2(r) && !h.progress().Tip.IsZero()
		return building
	})
	if err == nil && !building {
		_, err = h.Repo()
	}
	if err == nil || sent > 0 {
		p.WriteString(preamble[sent:])
	}
	return building, err
}

// awaitTip returns the tip that main has, or the one that a long build is going to reach.
func (h *Handler) awaitTip(ctx context.Context) (tip format.Hash, err error) {
	err = watch(ctx, h.build, func() bool {
		tip = h.progress().Tip
		return !tip.IsZero()
	})
	if err != nil || !tip.IsZero() {
		return tip, err
	}
	repo, err := h.Repo()
	if err == nil {
		tip, _ = repo.Tip()
	}
	return tip, err
}

// awaitObjects waits for the build before a fetch, and shows its progress to a client that can take it.
func (h *Handler) awaitObjects(ctx context.Context, w http.ResponseWriter, c command) error {
	if !c.has(sidebandAll) {
		return h.build(ctx)
	}
	return watch(ctx, h.build, func() bool {
		text := h.progressLine(c, "\r") // an empty one keeps the connection alive
		send(w, fmt.Sprintf("%04x%c%s", len(text)+5, bandProgress, text))
		return false
	})
}

// progressLine returns "" unless the client has waited for a build, and wants to see that.
func (h *Handler) progressLine(c command, end string) string {
	if !c.has(sidebandAll) || c.has("no-progress") {
		return ""
	}
	p := h.progress()
	return fmt.Sprintf("Building the history for git: %3d%% (%d/%d)%s", 100*p.Done/max(p.Total, 1), p.Done, p.Total, end)
}

// send writes past all buffers, those of nginx too. An error means that the client has gone, which ends the wait.
func send(w http.ResponseWriter, text string) {
	w.Header().Set("X-Accel-Buffering", "no")
	io.WriteString(w, text)
	http.NewResponseController(w).Flush()
}
