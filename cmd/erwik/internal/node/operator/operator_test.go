package operator

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/route/routetest"
	"github.com/erwik/erwik/storage/datadir"
)

func TestKeyIsMadeOnce(t *testing.T) {
	dir := t.TempDir()
	made, err := Key(dir)
	if err != nil {
		t.Fatal(err)
	}
	again, err := Key(dir)
	if err != nil || again != made {
		t.Errorf("the second start has the key %q, the first %q: %v", again, made, err)
	}

	err = os.WriteFile(filepath.Join(dir, datadir.OperatorKeyName), []byte("short\n"), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	_, err = Key(dir)
	if err == nil {
		t.Error("a damaged key is accepted or replaced")
	}
}

func TestVisitorsAreRefused(t *testing.T) {
	routes := new(Node).Routes()
	visitor := routetest.New(t, routes, routetest.Visitor())
	for _, row := range routes {
		visitor.Do(row.Method, row.Path, "{}").Want(t, http.StatusUnauthorized, route.CodeLogin)
	}
}

func TestClosedFoldersNeedARule(t *testing.T) {
	n := &Node{Restrictions: func() ([]route.Restriction, error) { return []route.Restriction{{Folder: "HR"}}, nil }}
	for folder, closed := range map[string]bool{"HR": true, "HR/Pay": true, "HRM": false, "": false} {
		err := n.checkClosed([]string{folder})
		if (err == nil) != closed {
			t.Errorf("%q: %v", folder, err)
		}
	}
}
