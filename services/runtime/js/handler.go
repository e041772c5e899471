package js

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dop251/goja"

	"github.com/erwik/erwik/internal/lib/textfile"
	"github.com/erwik/erwik/services/runtime/js/inspect"
)

// maxBody bounds a body that a function receives, in bytes.
const maxBody = 8 << 20

// Host is all that a function can reach.
type Host struct {
	Env     map[string]string
	Timeout time.Duration
	Log     io.Writer
	// AllowHosts are what fetch may reach besides services: names in lower case, each with an optional port.
	AllowHosts []string
	// Trial says what a script names that the driver lacks.
	Trial bool
	// Call sends a request for /SERVICE/PATH on behalf of the one being served.
	Call func(parent, r *http.Request) (*http.Response, error)
	// Stuck is told of a script that runs on after its timeout. Only the end of the process stops it.
	Stuck func(error)
}

// overtime is how long an interrupted script may take to return. Built-in functions, such as the match of a regular
// expression, never notice the interruption.
const overtime = 2 * time.Second

// watch calls Stuck unless the returned timer is stopped in time.
func (h *Host) watch() *time.Timer {
	return time.AfterFunc(h.Timeout+overtime, func() {
		h.Stuck(fmt.Errorf("a call exceeded the timeout of %s, and could not be interrupted", h.Timeout))
	})
}

type handler struct {
	Host
	script  script
	web     []*goja.Program // nil if the script does not need it
	outside http.RoundTripper
}

// NewHandler serves the function of a script. It evaluates the script once, to find its mistakes.
func NewHandler(source string, host Host) (http.Handler, error) {
	h := &handler{Host: host, outside: newOutside()}
	source = string(textfile.Unchecked([]byte(source))) // compile checks it, and allows NUL in a string
	var needs inspect.Needs
	if h.Trial || strings.Contains(source, "export") {
		needs = inspect.Script(source)
	}
	err := h.compile(source, needs.Module)
	if err == nil {
		err = h.evaluate()
	}
	if !h.Trial || len(needs.Lacking) == 0 {
		return h, err
	}
	if err != nil {
		return nil, fmt.Errorf("%w\n%s", err, lacking(needs.Lacking))
	}
	// The script may catch the failure, or never get to that code.
	fmt.Fprintln(h.Log, "warning: the script loads, but calls may fail:", lacking(needs.Lacking))
	return h, nil
}

// evaluate runs the top level of the script.
func (h *handler) evaluate() error {
	ctx, cancel := context.WithTimeout(context.Background(), h.Timeout)
	defer cancel()
	defer h.watch().Stop()
	trial := &invocation{handler: h, request: new(http.Request).WithContext(ctx)}
	err := withVM(ctx, func(l *loop) error {
		return try(l.vm, func() error {
			_, err := trial.load(l)
			return err
		})
	})
	if ctx.Err() != nil {
		err = fmt.Errorf("the script's top level exceeded the timeout of %s", h.Timeout)
	}
	return err
}

func (h *handler) compile(source string, isModule bool) (err error) {
	if isModule {
		if source, err = withoutExports(source); err != nil {
			return err
		}
	}
	if h.script, err = compile(source, isModule); err == nil {
		h.web, err = compileWeb(source)
	}
	return err
}

// lacking says that the driver lacks these things, and what to do about them.
func lacking(names []string) string {
	text := "the js driver lacks " + strings.Join(names, ", ") + "."
	if strings.Contains(text, "import of") {
		text += " Bundle the imports into index.js, with --build."
	}
	if slices.Contains(names, "process") {
		text += " For process.env.NAME, write env.NAME."
	}
	if slices.Contains(names, "module") || slices.Contains(names, "exports") {
		text += " For module.exports, write export default."
	}
	return text + "\nTo run a server on Node.js instead, add --driver process --command 'node FILE'"
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := readBody(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusRequestEntityTooLarge)
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), h.Timeout)
	defer cancel()
	in := &invocation{handler: h, request: r.WithContext(ctx)}
	var response message
	watchdog := h.watch()
	err = withVM(ctx, func(l *loop) (err error) {
		response, err = in.serve(l, body)
		return err
	})
	watchdog.Stop()
	switch {
	case ctx.Err() != nil:
		http.Error(w, "the call exceeded the timeout of "+h.Timeout.String(), http.StatusGatewayTimeout)
	case err != nil:
		fmt.Fprintf(h.Log, "%s %s: %v\n", r.Method, r.URL.EscapedPath(), err)
		http.Error(w, "the function failed; erwik logs shows why", http.StatusInternalServerError)
	default:
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		maps.Copy(w.Header(), response.header)
		w.Header().Set("Content-Length", strconv.Itoa(len(response.body)))
		w.WriteHeader(response.status)
		w.Write(response.body)
	}
}

func readBody(from io.Reader) ([]byte, error) {
	body, err := io.ReadAll(io.LimitReader(from, maxBody+1))
	if len(body) > maxBody {
		return nil, fmt.Errorf("a function takes bodies of at most %d MiB", maxBody>>20)
	}
	return body, err
}

// invocation is one call of a function.
type invocation struct {
	*handler
	request  *http.Request
	vm       *goja.Runtime
	loop     *loop
	adapter  *goja.Object // of web.js, or nil
	fetching int          // fetches that have not ended
}

// function calls a script's handler with the body of the request.
type function func(body []byte) (goja.Value, error)

// load evaluates the script, and finds its handler: handle, the default export, or the method fetch of that.
func (in *invocation) load(l *loop) (_ function, err error) {
	in.loop, in.vm = l, l.vm
	env := in.bind()
	if in.web != nil {
		if in.adapter, err = in.bindWeb(in.web); err != nil {
			return nil, err
		}
	}
	if _, err := in.vm.RunProgram(in.script.program); err != nil {
		return nil, err
	}
	exported := in.vm.Get(defaultExport)
	if absent(exported) {
		exported = in.vm.Get("handle")
	}
	if handle, ok := goja.AssertFunction(exported); ok {
		return func(body []byte) (goja.Value, error) { return handle(goja.Undefined(), in.requestObject(body)) }, nil
	}
	if object, ok := exported.(*goja.Object); ok && in.adapter != nil {
		if _, ok := goja.AssertFunction(object.Get("fetch")); ok {
			return func(body []byte) (goja.Value, error) { return in.adapt("serve", object, in.webRequest(body), env), nil }, nil
		}
	}
	return nil, errors.New("the script defines no function handle, and its default export is neither a function nor {fetch}")
}

func (in *invocation) serve(l *loop, body []byte) (response message, err error) {
	var result goja.Value
	err = try(l.vm, func() error {
		handle, err := in.load(l)
		if err == nil {
			result, err = handle(body)
		}
		return err
	})
	if err != nil {
		return response, err
	}
	if result, err = l.await(result); err != nil {
		return response, err
	}
	if in.fetching > 0 {
		fmt.Fprintf(in.Log, "%s %s: a fetch was cancelled, because the function has returned without awaiting it\n", in.request.Method, in.request.URL.EscapedPath())
	}
	err = try(l.vm, func() (err error) {
		if in.adapter != nil {
			result = in.adapt("plain", result)
		}
		response, err = in.response(result)
		return err
	})
	return response, err
}

// bind defines erwik's own globals, and returns env.
func (in *invocation) bind() *goja.Object {
	vm := in.vm
	env, console, log := vm.NewObject(), vm.NewObject(), vm.ToValue(in.log)
	for name, value := range in.Env {
		env.Set(name, value)
	}
	for _, level := range []string{"log", "debug", "info", "warn", "error"} {
		console.Set(level, log)
	}
	vm.Set("env", env)
	vm.Set("console", console)
	vm.Set("call", in.call)
	vm.Set("publish", in.publish)
	vm.Set("kv", vm.NewDynamicObject(buckets{in}))
	return env
}

func (in *invocation) log(c goja.FunctionCall) goja.Value {
	words := make([]string, len(c.Arguments))
	for i, argument := range c.Arguments {
		words[i] = argument.String()
		if object, ok := argument.(*goja.Object); ok && object.ClassName() != "Error" {
			if text, err := object.MarshalJSON(); err == nil {
				words[i] = string(text)
			}
		}
	}
	fmt.Fprintln(in.Log, strings.Join(words, " "))
	return goja.Undefined()
}

// call implements call(service, path, {method, headers, body}).
func (in *invocation) call(c goja.FunctionCall) goja.Value {
	r, err := in.outgoing(c.Argument(0), c.Argument(1), c.Argument(2))
	in.throw(err)
	response, err := in.Call(in.request, r)
	in.throw(err)
	defer response.Body.Close()
	body, err := readBody(response.Body)
	in.throw(err)
	result := in.messageObject(response.Header, body)
	result.Set("status", response.StatusCode)
	return result
}

// throw raises a plain exception. goja's GoError would hand the Go value to the script.
func (in *invocation) throw(err error) {
	if err != nil {
		panic(in.vm.NewTypeError("call: %s", err.Error()))
	}
}
