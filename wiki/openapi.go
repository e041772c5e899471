package wiki

import (
	"net/http"
	"reflect"
	"regexp"
	"strings"

	"github.com/erwik/erwik/wiki/api"
	"github.com/erwik/erwik/wiki/server"
)

const openAPIPath = "/-/openapi.json"

// object is a JSON object of the description.
type object = map[string]any

// describeRoutes serves the description of all routes.
func (h *Handler) describeRoutes(w http.ResponseWriter, r *http.Request) error {
	return server.AnswerJSON(w, r, http.StatusOK, h.openAPI)
}

// parameter matches a variable of a route: its name, its pattern, and an ending that all its
// values have.
var parameter = regexp.MustCompile(`\{(\w+)(?::([^}]*?)(?:\\(\.\w+))?)?\}`)

// describe returns the OpenAPI 3.1 document of a table of routes.
func describe(version string, table []row) object {
	bodies := map[string]any{
		"PUT pages/{path}": api.PutBody{}, "POST move": api.MoveBody{}, "POST revert": api.RevertBody{}, "POST restore": api.RestoreBody{},
	}
	paths := object{}
	for _, row := range table {
		if row.Summary == "" {
			continue
		}
		path := parameter.ReplaceAllString(row.Path, "{$1}$3")
		route, _ := paths[path].(object) // two rows can differ in their patterns alone
		if route == nil {
			route = object{}
			paths[path] = route
		}
		var parameters []object
		example := path
		for _, found := range parameter.FindAllStringSubmatch(row.Path, -1) {
			schema := object{"type": "string"}
			if strings.Trim(found[2], "abcdefghijklmnopqrstuvwxyz_|") == "" && found[2] != "" {
				values := strings.Split(found[2], "|")
				schema["enum"], example = values, strings.Replace(example, "{"+found[1]+"}", values[0], 1)
			}
			parameters = append(parameters, object{"name": found[1], "in": "path", "required": true, "schema": schema})
		}
		for method := range row.Methods {
			answers := object{"2XX": object{"description": "It worked."}, "default": object{"description": "A page with the reason."}}
			if server.IsForPrograms(example) || strings.HasPrefix(path, server.FilesPath) {
				answers["default"] = object{"$ref": "#/components/responses/Problem"}
			}
			operation := object{"summary": row.Summary, "responses": answers}
			if parameters != nil {
				operation["parameters"] = parameters
			}
			if body := bodies[method+" "+strings.TrimPrefix(path, server.APIPrefix+"v1/")]; body != nil {
				operation["requestBody"] = object{"required": true, "content": object{"application/json": object{"schema": schemaOf(reflect.TypeOf(body))}}}
			}
			route[strings.ToLower(method)] = operation
		}
	}
	problem := object{"application/problem+json": object{"schema": schemaOf(reflect.TypeFor[server.Problem]())}}
	return object{
		"openapi": "3.1.0", "info": object{"title": "erwik", "version": version}, "servers": []object{{"url": "/"}}, "paths": paths,
		"components": object{
			"responses":       object{"Problem": object{"description": "The reason, and what to do next (RFC 9457).", "content": problem}},
			"securitySchemes": object{"token": object{"type": "http", "scheme": "bearer", "description": "The edit token, if the wiki has one, or the operator key."}},
		},
		"security": []object{{}, {"token": []string{}}},
	}
}

// schemaOf returns the JSON Schema of a type. Fields without omitempty are required.
func schemaOf(t reflect.Type) object {
	switch t.Kind() {
	case reflect.Pointer:
		return schemaOf(t.Elem())
	case reflect.Bool:
		return object{"type": "boolean"}
	case reflect.Int:
		return object{"type": "integer"}
	case reflect.Slice:
		return object{"type": "array", "items": schemaOf(t.Elem())}
	case reflect.Struct:
		fields, required := object{}, []string{}
		for _, f := range reflect.VisibleFields(t) {
			name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
			if name == "" || len(f.Index) > 1 {
				continue
			}
			if fields[name] = schemaOf(f.Type); options != "omitempty" {
				required = append(required, name)
			}
		}
		return object{"type": "object", "properties": fields, "required": required}
	}
	return object{"type": "string"}
}
