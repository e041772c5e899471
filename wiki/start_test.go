package wiki_test

import (
	"strings"
	"sync"
	"testing"

	"github.com/erwik/erwik/storage"
)

// slowStore lists its paths only once it may.
type slowStore struct {
	*storage.Store
	may chan struct{}
}

func (s slowStore) Paths(prefix, after string, limit int) ([]storage.PathHeads, error) {
	<-s.may
	return s.Store.Paths(prefix, after, limit)
}

func TestListsAreMarkedUntilAllPagesAreRead(t *testing.T) {
	const notice = "This list may be incomplete"
	may := make(chan struct{})
	w := newWorld(t, func(c *settings) { c.Store = slowStore{c.Store.(*storage.Store), may} })
	var requests sync.WaitGroup
	for _, list := range []string{"tags", "tags?tag=x", "orphans", "wanted", "backlinks/Home"} {
		requests.Go(func() {
			if answer := w.get("/-/" + list); !strings.Contains(answer.Body.String(), notice) {
				t.Errorf("%s has no notice: %d", list, answer.Code)
			}
		})
		requests.Go(func() {
			if answer := w.get("/-/api/v1/" + list); answer.Header().Get("Erwik-Outdated") == "" {
				t.Errorf("%s of the API is not marked: %d", list, answer.Code)
			}
		})
	}
	requests.Wait()
	close(may)
	w.put("Tagged", "#found\n")
	w.awaitBody("/-/tags", "#found")
	if answer := w.get("/-/tags"); answer.Header().Get("Erwik-Outdated") != "" || strings.Contains(answer.Body.String(), notice) {
		t.Error("the complete list is marked")
	}
}
