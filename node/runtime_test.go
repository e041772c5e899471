package node

import (
	"errors"
	"fmt"
	"testing"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// recordDeployment writes the record that a deployment at another node would bring.
func recordDeployment(t *testing.T, n *Node, name string) {
	spec := api.DefaultServiceSpec()
	spec.Name = name
	table := record.Open[map[string]any](n.store, "deployment")
	defer table.Close()
	current := map[string]any{"id": "v1-test", "spec": spec, "plan": map[string]string{"driver": "js"}}
	if err := table.Put(t.Context(), name, map[string]any{"current": current}); err != nil {
		t.Fatal(err)
	}
}

func TestAuditLogHasDeployments(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	root := operator.addUser("root", api.RoleAdmin)
	for _, name := range []string{"before-the-first-look", "after-it"} {
		recordDeployment(t, operator.node, name)
		root.want(204, "DELETE", "deployments/"+name, "")
		root.want(200, "GET", "access/audit", "", `"actor":"root"`, "stopped the service "+name)
	}
}

// volumes binds a stopped service to a directory that this node has, as a host would announce it.
func (c *contract) volumes() {
	table := record.Open[map[string]any](c.node.store, "deployment")
	defer table.Close()
	err := errors.Join(
		table.Put(c.Context(), "stopped", map[string]any{"home": map[string]any{"node": storage.NodeID{1}, "name": "lost"}}),
		c.node.facts(replicated.KindRuntime).Set("", []byte(`{"volumes":["stopped"]}`)))
	if err != nil {
		c.Fatal(err)
	}
	c.do(200, "GET", "volumes", "")
	c.do(200, "PUT", "volumes/stopped", fmt.Sprintf(`{"node": %q}`, c.node.store.Node()))
	c.do(200, "POST", "volumes/stopped/move", fmt.Sprintf(`{"node": %q}`, c.node.store.Node()))
	c.do(204, "DELETE", "volumes/stopped", "")
}
