package node

import (
	"io"
	"maps"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// interlude is an empty reader that runs a function.
type interlude func()

func (run interlude) Read([]byte) (int, error) {
	run()
	return 0, io.EOF
}

// uploadWhile sends a file that states its size to address, and calls meanwhile in the middle of it.
func (c caller) uploadWhile(status int, address string, size int64, meanwhile func()) *httptest.ResponseRecorder {
	c.t.Helper()
	body := io.MultiReader(strings.NewReader("a"), interlude(meanwhile), strings.NewReader("b"))
	r := httptest.NewRequestWithContext(c.t.Context(), "PUT", "http://localhost"+address, body)
	r.RemoteAddr, r.ContentLength = "127.0.0.1:1", size
	maps.Copy(r.Header, c.header)
	w := httptest.NewRecorder()
	c.node.wiki.ServeHTTP(w, r)
	if w.Code != status {
		c.t.Errorf("PUT %s: got %d, want %d: %s", address, w.Code, status, w.Body)
	}
	return w
}

func TestUploadObeysChangesMeanwhile(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	ann := operator.addUser("ann", api.RoleEditor)
	operator.addUser("bob", api.RoleEditor)
	operator.restrict("HR", "ann", "ann")
	operator.restrict("Board", "bob", "bob")
	for _, name := range []string{"Talk", "Plan", "Notes"} {
		operator.create(name, "x")
	}

	ann.uploadWhile(201, "/-/files/Talk/v.mp4?follow=true", 2, func() { operator.rename("Talk", "HR/Talk") })
	ann.uploadWhile(404, "/-/files/Plan/v.mp4?follow=true", 2, func() { operator.rename("Plan", "Board/Plan") })
	kept := ann.uploadWhile(201, "/-/files/Notes/v.mp4", 2, func() { operator.rename("Notes", "HR/Notes") })
	if got := api.Warnings(kept.Header()); len(got) != 1 {
		t.Errorf("got the warnings %q, want one about the move", got)
	}
	ann.uploadWhile(403, "/-/files/Team/v.mp4", 2, func() { operator.restrict("Team", "bob", "bob") })
	ann.uploadWhile(401, "/-/files/v.mp4", 2, func() { operator.send("DELETE", "users/ann", "") })
	operator.want(200, "GET", "files", "", `"HR/Talk/v.mp4"`, `"Notes/v.mp4"`)
	if got := operator.node.store.Stats().Files; got != 2 {
		t.Errorf("got %d files, want 2", got)
	}
}

func TestUploadWithoutRoomIsNotRead(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{hosting: hosting{quota: 200 << 20}})
	ann := operator.addUser("ann", api.RoleEditor)
	ann.uploadWhile(507, "/-/files/v.mp4", 300<<20, func() { t.Error("the node has read the file") })
}
