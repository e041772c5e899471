package node

import (
	"maps"
	"net/http"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

func TestServiceIsToldWhoCallsWithoutCredits(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	ann := operator.addUser("ann", api.RoleReader)
	operator.offer("room", "a", `"external": true`, tellCaller)
	for name, c := range map[string]struct {
		header http.Header
		want   []string
	}{
		"a user":         {ann.header, []string{"[spiffe://erwik/user/", "] [ann] [] []"}},
		"the operator":   {operator.header, []string{"[spiffe://erwik/node/" + operator.node.store.Node().String() + "] [] [] []"}},
		"a visitor":      {nil, []string{"[spiffe://erwik/anonymous] [] [] []"}},
		"a false token":  {http.Header{"Authorization": {ann.header.Get("Authorization") + "x"}}, []string{"[spiffe://erwik/anonymous] [] [] []"}},
		"a false caller": {http.Header{"Erwik-Calling-Service": {"bank"}, api.DepthHeader: {"1"}}, []string{"[spiffe://erwik/anonymous] [] [] []"}},
	} {
		t.Run(name, func(t *testing.T) {
			forging := http.Header{
				api.CallerHeader: {"x"}, api.CallerNameHeader: {"x"}, "Erwik_caller": {"x"}, "Connection": {api.CallerHeader, api.CallerNameHeader},
			}
			maps.Copy(forging, c.header)
			caller{t, operator.node, forging}.want(200, "GET", "/-/call/room/", "", c.want...)
		})
	}
}
