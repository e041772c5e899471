package identity

import (
	"net/http"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

type noUsers struct{ Users }

func (noUsers) FindUser(string) (string, error) { return "", &api.Error{Status: http.StatusNotFound} }

func TestNodesWithOneNameAreListed(t *testing.T) {
	p := &Parties{Users: noUsers{}, Nodes: func() []api.Node { return []api.Node{{ID: "1", Name: "e3~aaaa"}, {ID: "2", Name: "e3~bbbb"}} }}
	if _, err := p.Find("node:e3"); err == nil || !strings.Contains(err.Error(), "node:e3~aaaa, node:e3~bbbb") {
		t.Errorf("got %v", err)
	}
	if party, err := p.Find("node:e3~bbbb"); err != nil || party != api.NodeParty.Of("2") {
		t.Errorf("got %q, %v", party, err)
	}
}
