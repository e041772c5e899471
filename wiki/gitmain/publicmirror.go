package gitmain

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/go-git/go-git/v5/plumbing/transport"
	"github.com/go-git/go-git/v5/plumbing/transport/client"
)

// Git cannot leave pages out. So while a rule keeps readers from any page, only mirrors that need a login get pushes.

// ErrPublicMirror is among the [Main.MirrorErrors] for a mirror that has stopped for that reason.
var ErrPublicMirror = errors.New("anybody can clone it, and the wiki has closed pages")

// probeTime bounds the question whether a mirror can be cloned without a login.
const probeTime = 15 * time.Second

// checkMirror fails unless the mirror may get all pages. Call it after choosing the commits, which follow their rules.
func (m *Main) checkMirror(ctx context.Context, to remote) error {
	isClosed, err := to.hasClosedPages()
	if err != nil {
		return fmt.Errorf("it is unknown whether the wiki has closed pages: %w", err)
	}
	entrance := publicEntrance(to.endpoint)
	if !isClosed || entrance == nil {
		return nil
	}
	isPublic, err := listsWithoutLogin(ctx, entrance)
	switch {
	case isPublic, err != nil && errors.Is(m.MirrorErrors()[to.address()], ErrPublicMirror):
		return ErrPublicMirror
	case err != nil && to.endpoint.Protocol != "ssh": // many hosts of SSH have no web server for git
		return fmt.Errorf("the wiki has closed pages, and it is unknown whether anybody can clone it: %w", err)
	}
	return nil
}

// publicEntrance returns where a stranger would clone a mirror, or nil for a folder. Hosts such as GitHub and GitLab
// serve the repository of an SSH address by HTTPS, under the same path.
func publicEntrance(mirror *transport.Endpoint) *transport.Endpoint {
	switch mirror.Protocol {
	case "file":
		return nil
	case "ssh":
		return &transport.Endpoint{Protocol: "https", Host: mirror.Host, Path: mirror.Path}
	}
	return mirror // parseRemote has taken the credentials out
}

// listsWithoutLogin reports whether a repository shows its branches to anybody, which is how a clone begins.
func listsWithoutLogin(ctx context.Context, at *transport.Endpoint) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	protocol, err := client.NewClient(at)
	if err != nil {
		return false, err
	}
	session, err := protocol.NewUploadPackSession(at, nil)
	if err != nil {
		return false, err
	}
	defer session.Close()
	_, err = session.AdvertisedReferencesContext(ctx)
	switch {
	case err == nil, errors.Is(err, transport.ErrEmptyRemoteRepository):
		return true, nil
	case errors.Is(err, transport.ErrAuthenticationRequired), errors.Is(err, transport.ErrAuthorizationFailed),
		errors.Is(err, transport.ErrRepositoryNotFound): // some hosts hide that a private one exists
		return false, nil
	}
	return false, err
}
