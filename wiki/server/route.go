package server

import (
	"cmp"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/limit"
)

// Action serves one method of a route. If it returns an error, it must not have answered:
// the error becomes a problem or a page.
type Action func(w http.ResponseWriter, r *http.Request) error

// EventsPath is the stream of live events.
const EventsPath = APIPrefix + "v1/events"

// ChangesPath is the stream of pages that changed.
const ChangesPath = APIPrefix + "v1/changes"

// APIPrefix begins the addresses whose errors are problem+json.
const APIPrefix = "/-/api/"

// Dispatch returns the handler of one path, whose routes differ in their method. It refuses requests from other sites,
// enforces the permission of the method's route, runs its handler, and answers errors.
func (h *RouteHost) Dispatch(routes ...route.Route) http.Handler {
	actions := map[string]Action{}
	var readLimiter *limit.Requests
	for _, row := range routes {
		actions[row.Method] = h.enforce(row)
		if takesForms(row) {
			actions[row.Method] = h.keepingResult(actions[row.Method])
		}
		if row.Method == http.MethodGet {
			actions[http.MethodHead] = actions[row.Method]
			readLimiter = h.Limits.forReading(row.Limit)
		}
	}
	if show := actions[http.MethodGet]; show != nil && slices.ContainsFunc(routes, takesForms) {
		actions[http.MethodGet] = h.orResult(show)
	}
	path := routes[0].Path
	methods := slices.Sorted(maps.Keys(actions))
	if actions[http.MethodOptions] == nil {
		methods = append(methods, http.MethodOptions)
	}
	allow := strings.Join(methods, ", ")
	count := h.Metrics.Route(routeLabel(path))
	stream := path == EventsPath || path == ChangesPath
	return http.HandlerFunc(func(plain http.ResponseWriter, r *http.Request) {
		begin := time.Now()
		w := &recorder{ResponseWriter: plain, request: r, memory: h.answers, client: limit.Client(r)}
		r = limit.WatchBody(w, r)
		defer limit.LeaveBody(r)
		defer w.releaseMemory()
		run := actions[r.Method]
		err := cmp.Or(h.front.checkOrigin(r), h.Guard.checkBearer(r))
		if r.Method == http.MethodOptions {
			w.Header().Set("Allow", allow)
		}
		switch {
		case r.Method == http.MethodOptions && run == nil:
			w.WriteHeader(http.StatusNoContent)
		case run == nil:
			err = errMethod(r.Method, allow)
		case err != nil:
		case strings.Contains(r.URL.RawQuery, "%") && badEscape(r) != "":
			err = api.BadRequest("query", "%.200q has a %% that is not followed by two hex digits", badEscape(r))
		case strings.HasPrefix(r.URL.Path, APIPrefix) && strings.HasSuffix(r.URL.Path, "/") && strings.Trim(mux.Vars(r)["path"], "/") != "":
			ToBarePath(w, r)
		default:
			err = h.serve(w, r, readLimiter, run)
		}
		if err != nil {
			h.fail(w, r, err)
		}
		took := time.Since(begin)
		if stream {
			took = 0
		}
		count.Done(r.Method, cmp.Or(w.code, http.StatusOK), took)
	})
}

// badEscape returns the malformed part of a query, or "". url.Values drops malformed pairs
// silently, so such a request is refused. The rest may hold a secret, and must not reach the log.
func badEscape(r *http.Request) string {
	_, err := url.ParseQuery(r.URL.RawQuery)
	escape, _ := errors.AsType[url.EscapeError](err)
	return string(escape)
}

// ToBarePath sends a client to the same address without the slashes at its end.
func ToBarePath(w http.ResponseWriter, r *http.Request) {
	bare := url.URL{Path: strings.TrimRight(r.URL.Path, "/"), RawQuery: r.URL.RawQuery}
	w.Header().Set("Location", bare.String())
	w.WriteHeader(http.StatusPermanentRedirect)
}

// serve runs an action once there is a slot for it. A reader holds one of limiter, which may be nil, until the
// answer begins. A save waits for a slot after its body has arrived. If all slots are
// taken, programs are refused before their body is read.
func (s *Server) serve(w *recorder, r *http.Request, limiter *limit.Requests, run Action) error {
	if !route.Reads(r.Method) {
		program := r.Method != http.MethodPost || IsForPrograms(r.URL.Path) // forms are read first, so that the answer can show their text
		if program && s.Limits.Saves.Full() {
			return s.Limits.Saves.Refuse(limit.ErrBusy)
		}
		return run(w, r)
	}
	if limiter == nil {
		return run(w, r)
	}
	if isCostly(r) {
		limiter = s.Limits.Costly
	}
	leave, err := limiter.Enter(r.Context(), s.ClientOf(r))
	if err != nil {
		return err
	}
	w.leave = leave
	defer w.releaseSlot()
	return run(w, r)
}

// isCostly reports whether a request for a page costs more than a view.
func isCostly(r *http.Request) bool {
	if r.URL.RawQuery == "" {
		return false
	}
	query := r.URL.Query()
	return query.Has("history") || query.Has("diff") || query.Has("blame") || query.Has("rev") || query.Has("print")
}

// variable is a part of a route with its pattern.
var variable = regexp.MustCompile(`\{(\w+):[^}]*\}`)

// routeLabel is a route's template without its patterns: {path} for {path:.+}.
func routeLabel(path string) string {
	return variable.ReplaceAllString(path, "{$1}")
}

// IsForPrograms reports whether an address is only for programs.
func IsForPrograms(path string) bool {
	switch path { // the gossip interface; its neighbors are pages
	case "/registry/list", "/registry/get_ip", "/registry/perform_update", "/registry/register_instance", "/registry/register_all", "/register/register_instance":
		return true
	case "/-/mcp":
		return true
	}
	return strings.HasPrefix(path, APIPrefix) || route.IsDrive(path)
}

// fail answers with an error, as a problem for programs and a page for people.
func (s *Server) fail(w http.ResponseWriter, r *http.Request, err error) {
	err = s.nameBackups(err)
	if IsForPrograms(r.URL.Path) || WantsFileProblem(r) {
		s.failJSON(w, r, err)
		return
	}
	s.ShowError(w, r, err)
}

// WantsFileProblem reports whether an error below /-/files/ is for a program: no form
// sends these methods, and a browser does not ask for JSON.
func WantsFileProblem(r *http.Request) bool {
	return strings.HasPrefix(r.URL.Path, FilesPath) &&
		(r.Method == http.MethodPut || r.Method == http.MethodDelete || strings.Contains(r.Header.Get("Accept"), "json"))
}
