package meshevents

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/storage/format"
)

func TestDescribe(t *testing.T) {
	e1, e2, stranger := format.NodeID{1}, format.NodeID{2}, format.NodeID{3}
	traced, untraced := format.Hash{1}, format.Hash{2}
	answers := map[string]any{
		"/-/api/v1/network/nodes": []api.Node{{ID: e1.String(), Name: "e1"}, {ID: e2.String(), Name: "e2"}},
		"/-/api/v1/commits/" + traced.String(): api.Story{Log: format.LogID{Node: e1, Nonce: 1}, Notices: []api.CommitNotice{
			{From: "e1", To: "e2", Exclude: []string{"e1", "e2"}},
			{From: "e3", To: "e2", Exclude: []string{"e3"}, Discarded: true},
		}},
	}
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if answers[r.URL.Path] == nil {
			http.NotFound(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		json.NewEncoder(w).Encode(answers[r.URL.Path])
	}))
	defer node.Close()
	d := &Describer{Node: &apiclient.Client{URL: node.URL}}

	log := format.LogID{Node: e1, Nonce: 1}
	withoutStory := events.NewCommit(log, 2, untraced, "Two\nlines")
	withoutStory.Exclude = []format.NodeID{e2, e1}
	for _, c := range []struct {
		event events.Event
		want  []string
	}{
		{events.NewCommit(log, 1, traced, "Hello"), []string{
			"commit         checksum %.4x  Hello, saved on e1",
			"  notice e1 → e2, exclusion list [e1, e2]",
			"  notice e3 → e2, exclusion list [e3], late and discarded",
		}},
		{withoutStory, []string{"commit         checksum %.4x  Two\uFFFDlines, saved on e1", "  exclusion list [e1, e2]"}},
		{events.NewNeighbor(e1, &events.Record{ID: e2, Name: "e2"}), []string{"new_neighbor   checksum %.4x  e2"}},
		{events.NewDead(e1, events.Dead{Node: e2}), []string{"dead_neighbor  checksum %.4x  e2"}},
		{events.NewDead(e1, events.Dead{Node: stranger}), []string{"dead_neighbor  checksum %.4x  " + stranger.Short()}},
	} {
		data, err := json.Marshal(c.event)
		if err != nil {
			t.Fatal(err)
		}
		c.want[0] = fmt.Sprintf(c.want[0], c.event.Checksum())
		if got := d.Describe(t.Context(), string(data)); !slices.Equal(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
	got := d.Describe(t.Context(), `{"type":"service","args":{"service":"web"}}`)
	if want := []string{`service        {"service":"web"}`}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
