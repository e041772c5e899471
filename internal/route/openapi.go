package route

import (
	"encoding"
	"encoding/json"
	"reflect"
	"regexp"
	"strings"
	"time"

	"github.com/invopop/jsonschema"

	"github.com/erwik/erwik/internal/authz"
)

// Document is an OpenAPI 3.1 document, to be encoded as JSON.
type Document struct {
	OpenAPI    string                          `json:"openapi"`
	Info       map[string]string               `json:"info"`
	Servers    []map[string]string             `json:"servers"`
	Paths      map[string]map[string]operation `json:"paths"`
	Components components                      `json:"components"`
	Security   []requirement                   `json:"security"`
}

type requirement map[string][]string

type components struct {
	Responses       map[string]message           `json:"responses"`
	SecuritySchemes map[string]map[string]string `json:"securitySchemes"`
}

type operation struct {
	Summary     string             `json:"summary"`
	Permission  authz.Permission   `json:"x-permission"`
	Parameters  []parameter        `json:"parameters,omitempty"`
	RequestBody *message           `json:"requestBody,omitempty"`
	Responses   map[string]message `json:"responses"`
	Security    []requirement      `json:"security,omitempty"`
}

type parameter struct {
	Name        string             `json:"name"`
	In          string             `json:"in"`
	Description string             `json:"description,omitempty"`
	Required    bool               `json:"required,omitempty"`
	Schema      *jsonschema.Schema `json:"schema"`
}

// message is a request body or a response.
type message struct {
	Ref         string           `json:"$ref,omitempty"`
	Description string           `json:"description,omitempty"`
	Required    bool             `json:"required,omitempty"`
	Content     map[string]media `json:"content,omitempty"`
}

type media struct {
	Schema *jsonschema.Schema `json:"schema,omitempty"`
}

var (
	// variable matches a path variable: its name, its pattern, and an extension that all values have.
	variable = regexp.MustCompile(`\{(\w+)(?::([^}]*?)(?:\\(\.\w+))?)?\}`)
	choices  = regexp.MustCompile(`^[a-z_|]+$`)
)

// Describe returns the document of some routes. Errors have the type Problem, tagged like a request,
// at the paths for which hasProblems is true.
func Describe[Problem any](version string, routes []Route, hasProblems func(path string) bool) *Document {
	problem := []Body{{MediaType: "application/problem+json", Type: reflect.TypeFor[Problem]()}}
	d := &Document{
		OpenAPI: "3.1.0", Info: map[string]string{"title": "erwik", "version": version}, Servers: []map[string]string{{"url": "/"}},
		Paths: make(map[string]map[string]operation), Security: []requirement{{}, {"token": {}}},
		Components: components{
			Responses: map[string]message{"Problem": {Description: "The reason, and what to do next (RFC 9457).", Content: content(problem, true)}},
			SecuritySchemes: map[string]map[string]string{
				"token": {"type": "http", "scheme": "bearer", "description": "The edit token, if the wiki has one, or the operator key."},
			},
		},
	}
	for _, r := range routes {
		if r.Summary == "" {
			continue
		}
		path := variable.ReplaceAllString(r.Path, "{$1}$3")
		if d.Paths[path] == nil {
			d.Paths[path] = make(map[string]operation)
		}
		d.Paths[path][strings.ToLower(r.Method)] = operationOf(r, hasProblems)
	}
	return d
}

// operationOf is no method, because each user of a Route would then compile the generic types of package jsonschema.
func operationOf(r Route, hasProblems func(path string) bool) operation {
	op := operation{Summary: r.Summary, Permission: r.Permission, Responses: map[string]message{
		"2XX":     {Description: "Success.", Content: content(r.Handler.Response, false)},
		"3XX":     {Description: "A redirect, or not modified."},
		"default": {Description: "A page with the reason."},
	}}
	example := r.Path
	for _, found := range variable.FindAllStringSubmatch(r.Path, -1) {
		schema := &jsonschema.Schema{Type: "string"}
		if choices.MatchString(found[2]) {
			for value := range strings.SplitSeq(found[2], "|") {
				schema.Enum, example = append(schema.Enum, value), strings.Replace(example, found[0], value, 1)
			}
		}
		op.Parameters = append(op.Parameters, parameter{Name: found[1], In: "path", Required: true, Schema: schema})
	}
	for _, p := range r.Query {
		op.Parameters = append(op.Parameters, parameter{Name: p.Name, In: "query", Description: p.Description, Schema: &jsonschema.Schema{Type: p.Type}})
	}
	if request := r.Handler.Request; len(request) > 0 {
		op.RequestBody = &message{Required: !request[0].Optional, Content: content(request, true)}
	}
	if hasProblems(example) {
		op.Responses["default"] = message{Ref: "#/components/responses/Problem"}
	}
	if r.Permission == authz.Operate || r.Permission == authz.Admin || r.Permission == authz.Share || r.Permission == authz.Account {
		op.Security = []requirement{{"token": {}}}
	}
	return op
}

// content returns schemas by media type. They allow unknown fields, which later versions may add.
func content(bodies []Body, requiredByTag bool) map[string]media {
	reflector := jsonschema.Reflector{
		Anonymous: true, DoNotReference: true, AllowAdditionalProperties: true, RequiredFromJSONSchemaTags: requiredByTag, Mapper: customEncoding,
	}
	all, alternatives := make(map[string]media), make(map[string][]*jsonschema.Schema)
	for _, body := range bodies {
		var schema *jsonschema.Schema
		if body.Type != nil {
			schema = reflector.ReflectFromType(body.Type)
			schema.Version = ""
			alternatives[body.MediaType] = append(alternatives[body.MediaType], schema)
		}
		if several := alternatives[body.MediaType]; len(several) > 1 {
			schema = &jsonschema.Schema{AnyOf: several}
		}
		all[body.MediaType] = media{schema}
	}
	return all
}

// customEncoding returns the schema of a type that encodes itself, or nil.
func customEncoding(t reflect.Type) *jsonschema.Schema {
	switch {
	case t == reflect.TypeFor[json.RawMessage]():
		return &jsonschema.Schema{Description: "Any JSON value."}
	case t != reflect.TypeFor[time.Time]() && t.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		return &jsonschema.Schema{Type: "string"}
	}
	return nil
}
