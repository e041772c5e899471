package js

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/dop251/goja"
)

// maxBody bounds a body that a function receives, in bytes.
const maxBody = 8 << 20

// Host is all that a function can reach.
type Host struct {
	Env     map[string]string
	Timeout time.Duration
	Log     io.Writer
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
	script script
}

// NewHandler serves the function handle of a script. It evaluates the script once, to find its mistakes.
func NewHandler(source string, host Host) (http.Handler, error) {
	script, err := compile(source)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), host.Timeout)
	defer cancel()
	defer host.watch().Stop()
	trial := &invocation{Host: &host, request: new(http.Request).WithContext(ctx)}
	err = script.run(ctx, "handle", trial.bind, func(goja.Callable) error { return nil })
	if ctx.Err() != nil {
		err = fmt.Errorf("the script's top level exceeded the timeout of %s", host.Timeout)
	}
	return &handler{host, script}, err
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := readBody(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusRequestEntityTooLarge)
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), h.Timeout)
	defer cancel()
	in := &invocation{Host: &h.Host, request: r.WithContext(ctx)}
	var response message
	watchdog := h.watch()
	err = h.script.run(ctx, "handle", in.bind, func(handle goja.Callable) error {
		result, err := handle(goja.Undefined(), in.requestObject(body))
		if err == nil {
			response, err = in.response(result)
		}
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
	*Host
	request *http.Request
	vm      *goja.Runtime
}

// bind defines the globals.
func (in *invocation) bind(vm *goja.Runtime) {
	in.vm = vm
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
