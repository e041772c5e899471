package wiki_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestOpenAPI: the description has all routes but those that lead nowhere.
func TestOpenAPI(t *testing.T) {
	w := newWorld(t, withRegistry)
	answer := w.get("/-/openapi.json")
	wantStatus(t, answer, 200)
	described := decode(t, answer)
	paths := described["paths"].(fields)
	count := 0
	for _, path := range paths {
		count -= len(path.(fields))
	}
	for _, route := range w.handler.Routes() {
		if route.Summary == "" {
			if w.get(sample(route.Path)).Code != 404 {
				t.Errorf("%s has no summary", route.Path)
			}
			continue
		}
		count++
		if !regexp.MustCompile(`^[A-Z][^.]*(\.\w+[^.]*)*\.$`).MatchString(route.Summary) {
			t.Errorf("%s: %q is no sentence", route.Path, route.Summary)
		}
	}
	if count != 0 {
		t.Errorf("%d methods are missing", count)
	}
	route := paths["/-/api/v1/pages/{path}"].(fields)
	if route["get"].(fields)["parameters"].([]any)[0].(fields)["name"] != "path" || route["delete"] == nil {
		t.Errorf("pages/{path}: %v", route)
	}
	schema := route["put"].(fields)["requestBody"].(fields)["content"].(fields)["application/json"].(fields)["schema"].(fields)
	for _, name := range []string{"text", "summary", "author", "base"} {
		if schema["properties"].(fields)[name] == nil {
			t.Errorf("no field %q in %v", name, schema)
		}
	}
	if !slices.Equal(schema["required"].([]any), []any{"text"}) {
		t.Errorf("required: %v", schema["required"])
	}
	if !strings.Contains(answer.Body.String(), `"enum":["list","get_ip"`) || paths["/{page}.json"] == nil {
		t.Error("patterns of routes are not described")
	}
}
