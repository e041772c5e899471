package wiki_test

import (
	"net/http"
	"testing"
)

func TestLFSIsRefusedWithReason(t *testing.T) {
	response := newWorld(t, nil).do("POST", "/wiki.git/info/lfs/objects/batch", "{}")
	wantStatus(t, response, http.StatusNotFound)
	wantBody(t, response, `{"message":"erwik does not support Git LFS.`)
}
