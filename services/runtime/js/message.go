package js

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/dop251/goja"
	"golang.org/x/net/http/httpguts"
)

// message is a request or response that a script has made.
type message struct {
	status int
	header http.Header
	body   []byte
}

// messageObject returns {headers, body}. A body that is not UTF-8 becomes an ArrayBuffer, so that no byte is lost.
func (in *invocation) messageObject(header http.Header, body []byte) *goja.Object {
	object, headers := in.vm.NewObject(), in.vm.NewObject()
	for name, values := range header {
		headers.Set(strings.ToLower(name), strings.Join(values, ", "))
	}
	object.Set("headers", headers)
	if utf8.Valid(body) {
		object.Set("body", string(body))
	} else {
		object.Set("body", in.vm.NewArrayBuffer(body))
	}
	return object
}

func (in *invocation) requestObject(body []byte) *goja.Object {
	object, query := in.messageObject(in.request.Header, body), in.vm.NewObject()
	for name, values := range parseQuery(in.request.URL.RawQuery) {
		query.Set(name, values[0])
	}
	object.Set("method", in.request.Method)
	object.Set("path", in.request.URL.Path)
	object.Set("query", query)
	object.Set("url", in.request.URL.RequestURI())
	return object
}

var escapeOrLiteral = regexp.MustCompile(`%[[:xdigit:]]{2}|[%;]`)

// parseQuery takes semicolons and stray percent signs literally, as browsers do. Package url drops such parameters.
func parseQuery(raw string) url.Values {
	return (&url.URL{RawQuery: escapeLiterals(raw)}).Query()
}

func escapeLiterals(raw string) string { return escapeSingles(escapeOrLiteral, raw) }

// escapeSingles escapes those matches of a pattern that are one character.
func escapeSingles(pattern *regexp.Regexp, raw string) string {
	return pattern.ReplaceAllStringFunc(raw, func(match string) string {
		if len(match) == 1 {
			return url.QueryEscape(match)
		}
		return match
	})
}

// response reads what handle has returned.
func (in *invocation) response(result goja.Value) (message, error) {
	if goja.IsString(result) {
		return message{status: http.StatusOK, body: []byte(result.String())}, nil
	}
	object, ok := result.(*goja.Object)
	if !ok || len(object.Keys()) == 0 {
		return message{}, fmt.Errorf("handle returned %s; want a string or {status, headers, body}", result.String())
	}
	m, err := in.message(object, "status")
	m.status = http.StatusOK
	if status := object.Get("status"); !absent(status) {
		if m.status = int(status.ToInteger()); m.status < 200 || m.status > 599 {
			return m, fmt.Errorf("handle returned the status %s; want 200 to 599", status.String())
		}
	}
	return m, err
}

// outgoing reads the arguments of call.
func (in *invocation) outgoing(service, path, options goja.Value) (*http.Request, error) {
	if !goja.IsString(service) || service.String() == "" {
		return nil, errors.New("the first argument must name a service")
	}
	method, target, object := http.MethodGet, "/"+url.PathEscape(service.String())+"/", in.vm.NewObject()
	if !absent(path) {
		target += strings.ReplaceAll(strings.TrimPrefix(path.String(), "/"), " ", "%20")
	}
	if !absent(options) {
		object = options.ToObject(in.vm)
	}
	if value := object.Get("method"); !absent(value) {
		method = strings.ToUpper(value.String())
	}
	m, err := in.message(object, "method")
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequest(method, target, bytes.NewReader(m.body))
	if err == nil {
		r.Header = m.header
	}
	return r, err
}

// message reads the headers and the body of an object, which may have one other field.
func (in *invocation) message(object *goja.Object, other string) (m message, err error) {
	for _, key := range object.Keys() {
		if key != "headers" && key != "body" && key != other {
			return m, fmt.Errorf("unknown field %q; want {%s, headers, body}", key, other)
		}
	}
	if m.header, err = in.header(object.Get("headers")); err != nil {
		return m, err
	}
	body := object.Get("body")
	structured, isObject := body.(*goja.Object)
	switch {
	case absent(body):
	case !isObject:
		m.body = []byte(body.String())
	case body.ExportType() == reflect.TypeFor[goja.ArrayBuffer]() || body.ExportType() == reflect.TypeFor[[]byte]():
		err = in.vm.ExportTo(body, &m.body)
		m.header.Set("Content-Type", cmp.Or(m.header.Get("Content-Type"), "application/octet-stream"))
	default:
		m.body, err = structured.MarshalJSON()
		m.header.Set("Content-Type", cmp.Or(m.header.Get("Content-Type"), "application/json"))
	}
	return m, err
}

func (in *invocation) header(value goja.Value) (http.Header, error) {
	header := make(http.Header)
	if absent(value) {
		return header, nil
	}
	object := value.ToObject(in.vm)
	for _, name := range object.Keys() {
		values := []string{object.Get(name).String()}
		if list, ok := object.Get(name).(*goja.Object); ok {
			if err := in.vm.ExportTo(list, &values); err != nil {
				return nil, fmt.Errorf("header %q: want a string, or an array of strings", name)
			}
		}
		for _, text := range values {
			if !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(text) {
				return nil, fmt.Errorf("header %q has a character that HTTP forbids", name)
			}
			header.Add(name, text)
		}
	}
	return header, nil
}
