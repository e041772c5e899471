package operator

import (
	"net/http"
	"testing"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route/routetest"
)

func TestVisitorsAreRefused(t *testing.T) {
	routes := new(Node).Routes()
	visitor := routetest.New(t, routes, routetest.Visitor())
	for _, row := range routes {
		visitor.Do(row.Method, row.Path, "{}").Want(t, http.StatusUnauthorized, authz.CodeLogin)
	}
}

func TestClosedFoldersNeedARule(t *testing.T) {
	n := &Node{Restrictions: func() ([]authz.Restriction, error) { return []authz.Restriction{{Folder: "HR"}}, nil }}
	for folder, closed := range map[string]bool{"HR": true, "HR/Pay": true, "HRM": false, "": false} {
		err := n.checkClosed([]string{folder})
		if (err == nil) != closed {
			t.Errorf("%q: %v", folder, err)
		}
	}
}
