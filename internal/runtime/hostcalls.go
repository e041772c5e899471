package runtime

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// hostCalls returns all that a guest can ask of its node. The paths are those of the node's HTTP interface, so that
// package client works in a guest, but no request ever gets there.
func (i *instance) hostCalls() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if service, ok := i.r.cfg.Registry.Named(r.Host); ok {
			i.call(w, r, service)
		} else if rest, ok := strings.CutPrefix(r.URL.EscapedPath(), "/-/call/"); ok {
			service, path, _ := strings.Cut(rest, "/")
			r.URL.RawPath = "/" + path
			r.URL.Path, _ = url.PathUnescape(r.URL.RawPath) // EscapedPath is valid
			i.call(w, r, service)
		} else {
			http.Error(w, "a guest can only call services: $ERWIK_NODE/-/call/NAME/PATH", http.StatusForbidden)
		}
	})
}

func (i *instance) call(w http.ResponseWriter, r *http.Request, service string) {
	depth, _ := strconv.Atoi(r.Header.Get(api.DepthHeader))
	switch {
	case depth >= maxDepth:
		http.Error(w, fmt.Sprintf("calls are nested beyond the depth limit of %d", maxDepth), http.StatusLoopDetected)
	case !i.traffic.add(0, 1):
		http.Error(w, fmt.Sprintf("the instance waits for %d calls, which is the limit", maxOutgoing), http.StatusLoopDetected)
	default:
		defer i.traffic.add(0, -1)
		i.r.cfg.Registry.CallFrom(w, r, i.v.Spec.Name, service, max(0, depth)+1)
	}
}
