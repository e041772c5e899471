package screens

import (
	"reflect"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/web"
)

// withReleasedData lists the functions that make a screen of a released type.
func withReleasedData() []any {
	return []any{
		Page, Missing, Absent, Conflict, Edit, Delete, shownBy[*web.Move]("move"), Confirm, NewPage,
		History, Diff, Blame, Folder, Search, Tags, List, Recent, Deleted,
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

// TestReleasedDataIsEnough: a program that gives a template the bare released type gets the same page.
func TestReleasedDataIsEnough(t *testing.T) {
	writer, err := web.New("erwik")
	if err != nil {
		t.Fatal(err)
	}
	for _, show := range withReleasedData() {
		value := reflect.New(reflect.TypeOf(show).In(0).Elem())
		fill(value.Elem())
		screen := reflect.ValueOf(show).Call([]reflect.Value{value})[0].Interface().(Screen)
		released := value.Interface().(web.Content)
		var ours, theirs strings.Builder
		ourError := Write(&ours, writer, screen)
		theirError := writer.Write(&theirs, screen.templateName(), released)
		if ourError != nil || theirError != nil || ours.String() != theirs.String() {
			t.Errorf("%s gives %d bytes and %v; its released data %d bytes and %v", screen.templateName(), ours.Len(), ourError, theirs.Len(), theirError)
		}
	}
}

// TestScreensHideNoField: a template would get the screen's value in place of the released one.
func TestScreensHideNoField(t *testing.T) {
	for _, screen := range []Screen{
		ConflictWithProposal{}, Upload{}, RemarkedFile{}, MissingWithFolder{}, DeletedWithFolders{}, FormattedDiff{},
	} {
		outer := reflect.TypeOf(screen)
		released := outer.Field(0).Type.Elem()
		for field := range outer.Fields() {
			if _, hidden := released.FieldByName(field.Name); hidden {
				t.Errorf("%s hides the field %s of %s", outer, field.Name, released)
			}
		}
	}
}
