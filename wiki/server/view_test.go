package server_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/server"
)

// TestViewLacksOnlyWhatIsWithheld fails for a new field of the server, until For names it or this test does.
func TestViewLacksOnlyWhatIsWithheld(t *testing.T) {
	store, err := storage.Open(storage.Config{Dir: t.TempDir(), Name: "e1"})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	whole, err := server.New(server.Config{Store: store, Version: "test", Private: true, Team: true})
	if err != nil {
		t.Fatal(err)
	}
	defer whole.Close()
	for _, value := range reflect.ValueOf(whole).Elem().Fields() {
		if value.Kind() == reflect.Func && value.IsNil() {
			value.Set(reflect.MakeFunc(value.Type(), func([]reflect.Value) []reflect.Value { panic("it is only compared") }))
		}
	}

	reader := authz.Principal{Accounts: true, Reads: authz.NewScope(map[string]bool{"HR": false})}
	var empty []string
	for field, value := range reflect.ValueOf(whole.For(reader)).Elem().Fields() {
		if value.IsZero() {
			empty = append(empty, field.Name)
		}
	}
	// Readers is nil in a wiki without an authority.
	want := []string{"Search", "Services", "Registry", "Readers"}
	if !slices.Equal(empty, want) {
		t.Errorf("the view lacks %v, want %v", empty, want)
	}
}
