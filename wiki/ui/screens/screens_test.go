package screens

import (
	"io"
	"reflect"
	"testing"

	"github.com/erwik/erwik/wiki/web"
)

// withWebTypes lists the functions that make a screen of a type of package web.
func withWebTypes() []any {
	return []any{
		Page, Missing, Absent, Conflict, Edit, Delete, Confirm, NewPage,
		History, Diff, Blame, Folder, Tags, List, Recent, Deleted,
		Files, File, Nodes, Services, Service, ServiceTable, SearchForm, Login, Name,
		Error,
	}
}

// fill gives each pointer to a struct in a struct an empty value, as far as the layout.
func fill(value reflect.Value) {
	for field, inner := range value.Fields() {
		if field.Anonymous && inner.Kind() == reflect.Pointer {
			inner.Set(reflect.New(field.Type.Elem()))
			fill(inner.Elem())
		}
	}
}

// TestScreensFitTheirTemplates: each template exists, and finds its fields in the empty data of its screen.
func TestScreensFitTheirTemplates(t *testing.T) {
	writer, err := web.New("erwik")
	if err != nil {
		t.Fatal(err)
	}
	all := []Screen{Search{Chrome: &web.Chrome{}}, Rename{Chrome: &web.Chrome{}}, Upload{Chrome: &web.Chrome{}}}
	for _, show := range withWebTypes() {
		value := reflect.New(reflect.TypeOf(show).In(0).Elem())
		fill(value.Elem())
		all = append(all, reflect.ValueOf(show).Call([]reflect.Value{value})[0].Interface().(Screen))
	}
	for _, screen := range all {
		if err := Write(io.Discard, writer, screen); err != nil {
			t.Errorf("%s: %v", screen.templateName(), err)
		}
	}
}
