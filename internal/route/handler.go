package route

import (
	"html/template"
	"net/http"
	"reflect"
)

// Func serves a request. If it returns an error, it must not have responded.
type Func func(Call) error

// Handler is a function, and the alternative forms of its request and success bodies.
// [JSON], [Returns], [NoContent] and [HTML] derive them from a function's signature.
type Handler struct {
	Request, Response []Body
	Serve             Func
}

// Body is a form of a request or response body.
//
// Type must not be recursive. A request's field is required if tagged `jsonschema:"required"`, and a
// response's unless it may be omitted. A field that can be null needs `jsonschema:"nullable"`.
type Body struct {
	MediaType string
	Type      reflect.Type // nil: no schema
	Optional  bool         // a request may have no body
}

// Of declares a JSON body.
func Of[T any]() []Body { return []Body{{MediaType: "application/json", Type: reflect.TypeFor[T]()}} }

// Media declares bodies without a schema.
func Media(types ...string) (bodies []Body) {
	for _, t := range types {
		bodies = append(bodies, Body{MediaType: t})
	}
	return bodies
}

// Accepts declares the request body of a handler that reads it itself.
func (h Handler) Accepts(request []Body) Handler {
	h.Request = request
	return h
}

// OnSuccess returns a handler of [JSON], [Returns] or [NoContent] that calls fn between its work and its response.
func (h Handler) OnSuccess(fn func(Call)) Handler {
	serve := h.Serve
	h.Serve = func(c Call) error {
		c.onSuccess = fn
		return serve(c)
	}
	return h
}

// JSON decodes the request body, refusing unknown fields, and responds with the result.
func JSON[Request, Response any](serve func(Call, Request) (Response, error)) Handler {
	return Returns(func(c Call) (response Response, err error) {
		var request Request
		if err := c.Host.ReadJSON(c.W, c.R, &request); err != nil {
			return response, err
		}
		return serve(c, request)
	}).Accepts(Of[Request]())
}

// Returns responds with the result as JSON.
func Returns[Response any](serve func(Call) (Response, error)) Handler {
	return Handler{Response: Of[Response](), Serve: func(c Call) error {
		response, err := serve(c)
		if err != nil {
			return err
		}
		c.succeed()
		return c.Host.WriteJSON(c.W, c.R, http.StatusOK, response)
	}}
}

// NoContent responds with status 204.
func NoContent(serve Func) Handler {
	return Handler{Serve: func(c Call) error {
		err := serve(c)
		if err == nil {
			c.succeed()
			c.W.WriteHeader(http.StatusNoContent)
		}
		return err
	}}
}

// Page is content for the wiki's page layout.
type Page struct {
	Title string        // also the heading
	Body  template.HTML // not escaped again; inline scripts and styles are blocked
	// Status is that of the response; 0 means 200.
	Status int
	// Bare leaves out the layout, for a script that inserts Body into a page.
	Bare bool
}

// HTML responds with the result inside the page layout.
func HTML(serve func(Call) (Page, error)) Handler {
	return Handler{Response: Media("text/html"), Serve: func(c Call) error {
		page, err := serve(c)
		if err != nil {
			return err
		}
		return c.Host.WritePage(c.W, c.R, page)
	}}
}
