package node

import (
	"reflect"
	"testing"

	"github.com/erwik/erwik/internal/state/fact"
	"github.com/erwik/erwik/internal/state/fact/facttest"
	"github.com/erwik/erwik/storage"
)

func TestOnlyWebOriginsAreShared(t *testing.T) {
	var shared facttest.Map
	east, west, other := storage.NodeID{1}, storage.NodeID{2}, storage.NodeID{3}
	table := openURLTable(shared.At(east))
	if err := table.Announce(nil); err != nil || shared.Sets() != 0 {
		t.Errorf("a node without a URL has sent %d entries: %v", shared.Sets(), err)
	}
	if err := openURLTable(shared.At(west)).Announce([]string{"https://west.example/", "http://10.0.0.2:8000"}); err != nil {
		t.Fatal(err)
	}
	if err := fact.Open[[]string](shared.At(other)).Put("", []string{"ftp://files.example", "%", "https://ann@other.example/a?b"}); err != nil {
		t.Fatal(err)
	}
	want := map[string][]string{west.String(): {"https://west.example", "http://10.0.0.2:8000"}, other.String(): {"https://other.example"}}
	if got := table.All(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
