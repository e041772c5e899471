package agent

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"net/http/httptest"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/mdblock"
	"github.com/erwik/erwik/internal/route"
)

// maxMessage has room for the longest page, escaped.
const maxMessage = 8 << 20

// ServeStream serves one client on a pair of streams, until in ends.
func ServeStream(ctx context.Context, node *apiclient.Client, blocks mdblock.Reader, version string, in io.Reader, out io.Writer) error {
	return newTools(node, blocks, version, nil).Run(ctx, &mcp.IOTransport{Reader: io.NopCloser(in), Writer: unclosed{out}, MaxLineLength: maxMessage})
}

type unclosed struct{ io.Writer }

func (unclosed) Close() error { return nil }

// Routes returns the endpoint /-/mcp, whose tools call wiki. It keeps no sessions, so any node takes any request.
func Routes(wiki http.Handler, blocks mdblock.Reader, version string) []route.Route {
	schemas := mcp.NewSchemaCache()
	// The wiki has checked the host name, and knows those of proxies.
	options := &mcp.StreamableHTTPOptions{Stateless: true, JSONResponse: true, DisableLocalhostProtection: true, MaxRequestBodyBytes: maxMessage}
	serve := func(c route.Call) error {
		if origin := c.R.Header.Get("Origin"); origin != "" && origin != c.Origin() {
			return api.Refuse(http.StatusForbidden, "cross_origin", "send no Origin", "the request comes from another site")
		}
		direct := inProcess{wiki, c.R, c.Principal().Locality == authz.Local}
		if p := c.Host.Principal(direct.request(c.Context(), c.R)); !p.Can(authz.ReadSome) {
			return p.Deny("read this wiki")
		}
		body, err := c.Body(maxMessage) // within the node's limits of memory
		if err != nil {
			return err
		}
		c.R.Body = io.NopCloser(bytes.NewReader(body))
		t := newTools(&apiclient.Client{URL: c.Origin(), HTTP: &http.Client{Transport: direct}}, blocks, version, schemas)
		mcp.NewStreamableHTTPHandler(func(*http.Request) *mcp.Server { return t.Server }, options).ServeHTTP(c.W, c.R)
		return nil
	}
	return []route.Route{{
		Method: "POST", Path: "/-/mcp", Permission: authz.ReadSome, Summary: "Speaks the Model Context Protocol. It ignores cookies.",
		Handler: route.Handler{Serve: serve, Request: route.Media("application/json"), Response: route.Media("application/json")},
	}}
}

// inProcess passes requests to the wiki on behalf of a caller.
type inProcess struct {
	wiki    http.Handler
	caller  *http.Request
	isLocal bool // the caller is at the node's machine
}

// request returns r with the caller's address and token, and with nothing else that identifies anybody.
func (t inProcess) request(ctx context.Context, r *http.Request) *http.Request {
	r = r.Clone(ctx)
	r.RemoteAddr = t.caller.RemoteAddr
	r.Header = http.Header{"Content-Type": r.Header["Content-Type"], "Authorization": t.caller.Header["Authorization"]}
	if !t.isLocal { // without its own headers, the request of a proxy would pass for local
		r.Header.Set("Via", "1.1 mcp")
	}
	return r
}

func (t inProcess) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	t.wiki.ServeHTTP(w, t.request(r.Context(), r))
	return w.Result(), nil
}
