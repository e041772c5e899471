//go:build linux

package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/route"
)

// operation is one method of a path in the OpenAPI document, which a node derives from its route table.
type operation struct {
	Parameters []struct {
		Name, In string
		Schema   struct{ Enum []string }
	}
	RequestBody struct {
		Content map[string]struct {
			Schema struct {
				Properties map[string]struct{ Type json.RawMessage }
			}
		}
	}
}

// routeCalls returns the calls of all routes that a node describes, in the order of their paths.
func routeCalls(w *sweepWiki) (calls []sweepCall, err error) {
	_, text, err := sendTo(w.address, w.key, http.MethodGet, "/-/openapi.json", "")
	if err != nil {
		return nil, err
	}
	var document struct {
		Paths map[string]map[string]operation
	}
	if err := json.Unmarshal(text, &document); err != nil {
		return nil, fmt.Errorf("read the description of the routes: %w", err)
	}
	for _, path := range slices.Sorted(maps.Keys(document.Paths)) {
		operations := document.Paths[path]
		for _, method := range slices.Sorted(maps.Keys(operations)) {
			for _, chosen := range operations[method].choices(strings.Replace(path, route.V1, "~", 1)) {
				calls = append(calls, operations[method].calls(strings.ToUpper(method), chosen)...)
			}
		}
	}
	return calls, nil
}

// choices returns a path once for each word that one of its variables allows.
func (o operation) choices(path string) (paths []string) {
	for _, p := range o.Parameters {
		for _, word := range p.Schema.Enum {
			paths = append(paths, strings.Replace(path, "{"+p.Name+"}", word, 1))
		}
	}
	if len(paths) == 0 {
		return []string{path}
	}
	return paths
}

// calls returns the call of a route with all parameters that have sample values. A GET has one call without a query,
// and one for each such parameter.
func (o operation) calls(method, path string) []sweepCall {
	source := method + " " + path
	values := sampleValues(method != http.MethodGet)
	line := source
	var pairs []string
	for _, p := range o.Parameters {
		if p.In == "path" {
			line = strings.Replace(line, "{"+p.Name+"}", cmp.Or(values[p.Name], p.Name), 1)
		} else if value, isKnown := values[p.Name]; isKnown {
			pairs = append(pairs, p.Name+"="+value)
		}
	}
	if method != http.MethodGet {
		return []sweepCall{{source: source, do: request(line + "?" + strings.Join(pairs, "&") + " " + o.body(values)), isChange: true}}
	}
	calls := []sweepCall{{source: source, do: request(line)}}
	for _, pair := range pairs {
		calls = append(calls, sweepCall{source: source, detail: "?" + pair, do: request(line + "?" + pair)})
	}
	return calls
}

// body returns a JSON request with each text field that has a sample value. Other bodies are a short text.
func (o operation) body(values map[string]string) string {
	if len(o.RequestBody.Content) == 0 {
		return ""
	}
	media, isJSON := o.RequestBody.Content["application/json"]
	if !isJSON {
		return "text=$N"
	}
	names := slices.Sorted(maps.Keys(media.Schema.Properties))
	isNoText := func(name string) bool { return string(media.Schema.Properties[name].Type) != `"string"` }
	return objectOf(slices.DeleteFunc(names, isNoText), values)
}
