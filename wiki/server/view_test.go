package server_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/server"
)

// TestViewLacksOnlyWhatIsWithheld fails for a new field of a view, until For fills it or this test names it.
func TestViewLacksOnlyWhatIsWithheld(t *testing.T) {
	store, err := storage.Open(storage.Config{Dir: t.TempDir(), Name: "e1"})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	whole, err := server.New(server.Config{Store: store, Services: listKeeper{lists: map[string]string{}}})
	if err != nil {
		t.Fatal(err)
	}
	defer whole.Close()
	whole.SetFeatures(server.Features{Folders: func() []folder.Status { return make([]folder.Status, 1) }})

	view := whole.For(authz.Principal{Accounts: true, Reads: authz.NewScope(map[string]bool{"HR": false})})
	var empty []string
	for field, value := range reflect.ValueOf(view).Elem().Fields() {
		if value.IsZero() {
			empty = append(empty, field.Name)
		}
	}
	// Readers is nil in a wiki without an authority.
	if want := []string{"Readers", "Services"}; !slices.Equal(empty, want) {
		t.Errorf("the view lacks %v, want %v", empty, want)
	}
	if got, all := len(view.Folders()), len(whole.Folders()); got != 0 || all != 1 {
		t.Errorf("the view has %d of %d folders, want 0 of 1", got, all)
	}
}

// TestSharedPartLeadsToNoPages fails for a new exported field of Shared, until somebody has decided that every handler
// may have it unfiltered.
func TestSharedPartLeadsToNoPages(t *testing.T) {
	allowed := strings.Fields(`Node NodeName Version NodeInfo Mesh NodeEvents OnMain Federates Markdown Metrics Limits Guard Log
		ShowError ReadRemote SaveRemote`)
	for field := range reflect.TypeFor[server.Shared]().Fields() {
		if field.IsExported() && !slices.Contains(allowed, field.Name) {
			t.Errorf("Shared has the field %s, want it in View or Server if it can reveal a page", field.Name)
		}
	}
	if _, found := reflect.TypeFor[*server.View]().MethodByName("For"); found {
		t.Error("a view has the method For, want no way to the view of another principal")
	}
}

func TestClaimsAreOnlyForReaders(t *testing.T) {
	store, err := storage.Open(storage.Config{Dir: t.TempDir(), Name: "e1"})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	whole, err := server.New(server.Config{Store: store})
	if err != nil {
		t.Fatal(err)
	}
	defer whole.Close()
	const name = "-/files/HR/Pay.xlsx"
	claim := api.Claim{File: name, Holder: "Ann", Node: "north"}
	whole.SetFeatures(server.Features{ClaimOn: func(string) (api.Claim, bool) { return claim, true }})
	for who, c := range map[string]struct {
		principal authz.Principal
		want      api.Claim
	}{
		"anybody, without accounts": {authz.Principal{}, claim},
		"a reader":                  {authz.Principal{Accounts: true}, claim},
		"an external reader":        {authz.Principal{Accounts: true, IsExternal: true}, api.Claim{File: name}},
		"somebody outside HR":       {authz.Principal{Accounts: true, Reads: authz.NewScope(map[string]bool{"": true, "HR": false})}, api.Claim{}},
	} {
		if got, isClaimed := whole.For(c.principal).ClaimOn(name); got != c.want || isClaimed != (c.want.File != "") {
			t.Errorf("%s: got %+v, %t; want %+v", who, got, isClaimed, c.want)
		}
	}
}
