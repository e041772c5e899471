package runtime

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

// hostCalls returns all that a guest can ask of its node. The paths are those of the node's HTTP interface, so that
// package client works in a guest, but only the calls of apps get there.
func (i *instance) hostCalls() http.Handler {
	routes := i.r.cfg.Messaging.Routes()
	if i.onTrial {
		routes = i.guard.Routes(routes)
	}
	messaging := guestAPI(routes, i.v.Spec.principal())
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if service, ok := i.r.cfg.Registry.Named(r.Host); ok {
			i.call(w, r, service)
		} else if strings.HasPrefix(r.URL.Path, "/-/call/-/") { // sandboxes know the node as the service "-"
			http.StripPrefix("/-/call", messaging).ServeHTTP(w, r)
		} else if rest, ok := strings.CutPrefix(r.URL.EscapedPath(), "/-/call/"); ok {
			service, path, _ := strings.Cut(rest, "/")
			r.URL.RawPath = "/" + path
			r.URL.Path, _ = url.PathUnescape(r.URL.RawPath) // EscapedPath is valid
			i.call(w, r, service)
		} else {
			messaging.ServeHTTP(w, r)
		}
	})
}

func (i *instance) call(w http.ResponseWriter, r *http.Request, service string) {
	if i.onTrial {
		if err := i.guard.CheckCall(r, service); err != nil {
			route.WriteProblem(w, err)
			return
		}
	}
	depth, _ := strconv.Atoi(r.Header.Get(api.DepthHeader))
	pass := func(w http.ResponseWriter, r *http.Request) { i.pass(w, r, service, max(0, depth)+1) }
	switch {
	case depth >= maxDepth:
		http.Error(w, fmt.Sprintf("calls are nested beyond the depth limit of %d", maxDepth), http.StatusLoopDetected)
	case r.Header[api.ReplyToHeader] != nil:
		route.WriteProblem(w, i.r.cfg.Messaging.CallLater(w, r, i.v.Spec.principal(), pass))
	case !i.traffic.add(0, 1):
		http.Error(w, fmt.Sprintf("the instance waits for %d calls, which is the limit", maxOutgoing), http.StatusLoopDetected)
	default:
		defer i.traffic.add(0, -1)
		pass(w, r)
	}
}

// pass hands a guest's call to the gateway. An app is for users, so its gate gets the call like that of any program.
func (i *instance) pass(w http.ResponseWriter, r *http.Request, service string, depth int) {
	if _, isApp := i.r.Apps()[service]; !isApp {
		i.r.cfg.Registry.CallFrom(w, r, i.v.Spec.Name, service, depth)
		return
	}
	r.Host, r.RemoteAddr = service+".service.erwik", "" // a guest has no address, least of all a proxy's
	i.r.cfg.Entrance.ServeHTTP(w, r)
}
