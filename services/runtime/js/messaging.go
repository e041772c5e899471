package js

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/url"

	"github.com/dop251/goja"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

// publish implements publish(subject, data).
func (in *invocation) publish(c goja.FunctionCall) goja.Value {
	in.ask(http.MethodPost, "topics/"+in.segment(c, 0), c.Argument(1))
	return goja.Undefined()
}

// buckets implements the global kv. Its functions are made on use, because each call has a new VM.
type buckets struct{ *invocation }

func (buckets) Keys() []string              { return []string{"get", "put", "delete"} }
func (b buckets) Has(name string) bool      { return b.Get(name) != nil }
func (buckets) Set(string, goja.Value) bool { return false }
func (buckets) Delete(string) bool          { return false }

func (b buckets) Get(name string) goja.Value {
	switch name {
	case "get":
		return b.vm.ToValue(b.get)
	case "put":
		return b.vm.ToValue(b.put)
	case "delete":
		return b.vm.ToValue(b.remove)
	}
	return nil
}

func (b buckets) path(c goja.FunctionCall) string {
	return "kv/" + b.segment(c, 0) + "/" + b.segment(c, 1)
}

// get implements kv.get(bucket, key) and kv.get(uri).
func (b buckets) get(c goja.FunctionCall) goja.Value {
	path := "objects?uri=" + url.QueryEscape(c.Argument(0).String())
	if len(c.Arguments) > 1 {
		path = b.path(c)
	}
	if value, found := b.ask(http.MethodGet, path, goja.Undefined()); found {
		return b.messageObject(nil, value).Get("body")
	}
	return goja.Null()
}

// put implements kv.put(bucket, key, value, ttl), which returns the URI.
func (b buckets) put(c goja.FunctionCall) goja.Value {
	path := b.path(c)
	if ttl := c.Argument(3); !absent(ttl) {
		path += "?ttl=" + url.QueryEscape(ttl.String())
	}
	var key api.Key
	response, _ := b.ask(http.MethodPut, path, c.Argument(2))
	b.throw(json.Unmarshal(response, &key))
	return b.vm.ToValue(key.URI)
}

func (b buckets) remove(c goja.FunctionCall) goja.Value {
	_, found := b.ask(http.MethodDelete, b.path(c), goja.Undefined())
	return b.vm.ToValue(found)
}

func (in *invocation) segment(c goja.FunctionCall, i int) string {
	if _, isObject := c.Argument(i).(*goja.Object); isObject || absent(c.Argument(i)) {
		panic(in.vm.NewTypeError("argument %d must be a string", i+1))
	}
	return url.PathEscape(c.Argument(i).String())
}

// ask calls the node's API, and throws for any error but a missing key.
func (in *invocation) ask(method, path string, data goja.Value) (body []byte, found bool) {
	object := in.vm.NewObject()
	object.Set("body", data)
	m, err := in.message(object, "")
	in.throw(err)
	r, err := http.NewRequest(method, route.V1+path, bytes.NewReader(m.body))
	in.throw(err)
	response, err := in.Call(in.request, r)
	in.throw(err)
	defer response.Body.Close()
	body, err = readBody(response.Body)
	if in.throw(err); response.StatusCode/100 == 2 {
		return body, true
	}
	problem := api.Problem{Detail: response.Status}
	if json.Unmarshal(body, &problem); problem.Code != "no_key" {
		panic(in.vm.NewTypeError("%s; %s", problem.Detail, problem.Next))
	}
	return nil, false
}
