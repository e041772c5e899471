package registry

import (
	"net/http"
	"reflect"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

func TestOnlyTheCallerIsNamed(t *testing.T) {
	got := http.Header{
		"Erwik-Caller": {"x", "y"}, "Erwik_caller": {"x"}, "Erwik.caller.name": {"x"}, "ERWIK-CALLER-ROLE": {"x"}, "Erwik-Call": {"kept"},
	}
	NameCaller(got, api.Caller{Party: api.UserParty.Of("7"), Name: "Zoë"})
	want := http.Header{"Erwik-Caller": {"spiffe://erwik/user/7"}, "Erwik-Caller-Name": {"Zo%C3%AB"}, "Erwik-Call": {"kept"}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
