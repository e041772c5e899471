package importer

import (
	"context"
	"fmt"
	"testing"

	"github.com/erwik/erwik/wiki/importer/inventory"
)

// listing is a node that only lists names.
type listing struct {
	Node
	names []string
}

func (l listing) Names(context.Context, []string) ([]string, error) { return l.names, nil }

func TestManyCollisionsAreCounted(t *testing.T) {
	im := Import{inventory: inventory.New(inventory.Config{Into: "Old"})}
	node := listing{names: []string{"Other"}}
	for i := range maxCollisionsNamed + 3 {
		name := fmt.Sprint("Page ", i)
		node.names = append(node.names, name)
		im.entries = append(im.entries, &entry{Item: inventory.Item{Name: "Old/" + name}})
	}
	var r Result
	if err := im.warnCollisions(t.Context(), node, &r); err != nil {
		t.Fatal(err)
	}
	if len(r.Warnings) != maxCollisionsNamed+1 || r.Warnings[maxCollisionsNamed] != "the same holds for 3 more" {
		t.Errorf("got %q", r.Warnings)
	}
}
