package node

import (
	"net/url"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/team/work"
)

// wantInOrder fails unless a text has the parts one after the other.
func wantInOrder(t *testing.T, text string, parts ...string) {
	t.Helper()
	rest := text
	for _, part := range parts {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			t.Fatalf("%q is missing, or too early, in %s", part, text)
		}
	}
}

// The day of a bubble is 2000-01-01.

func TestWorkSortsTasksByDate(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		ann := startAsOperator(t, Config{}).addUser("ann", api.RoleEditor)
		ann.create("A", "- [ ] @ann f\n- [ ] @ann e 📅 2000-03-01\n- [ ] @ann c 📅 2000-02-01\n- [ ] @ann g 📅 2000-02-30\n")
		ann.create("B", "- [ ] @ann d 📅 2000-02-01\n- [ ] @ann b 📅 2000-01-01\n- [ ] @ann a 📅 2001-01-01 📅 1999-12-31\n")
		for order, want := range map[string]string{"": "fecgdba", "page": "fecgdba", "due": "abcdefg"} {
			for _, limit := range []string{"1", "2", "100"} {
				letters := ""
				for cursor := new(string); cursor != nil; {
					query := url.Values{"order": {order}, "limit": {limit}, "cursor": {*cursor}}
					list := decoded[work.List](t, ann.want(200, "GET", "tasks?"+query.Encode(), ""))
					for _, task := range list.Items {
						letters += strings.Fields(task.Text)[1]
					}
					cursor = list.Next
				}
				if letters != want {
					t.Errorf("by %q in parts of %s: %s, want %s", order, limit, letters, want)
				}
			}
		}
		ann.want(400, "GET", "tasks?order=size", "")
		ann.want(400, "GET", "tasks?order=due&cursor=2000-01-01:", "")

		ann.header.Set("Cookie", "erwik_zone=0")
		body := ann.want(200, "GET", "/-/work", "")
		wantInOrder(t, body, "@ann a", "Overdue", "@ann b", "@ann e", "@ann f", "<h2>Inbox")
		if n := strings.Count(body, `class="overdue"`); n != 1 {
			t.Errorf("%d tasks are overdue, want 1", n)
		}
		ann.header.Set("Cookie", "erwik_zone=-300")
		if body := ann.want(200, "GET", "/-/work", ""); strings.Contains(body, `class="overdue"`) {
			t.Errorf("a task is overdue where its day has not ended: %s", body)
		}
	})
}
