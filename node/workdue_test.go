package node

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/team/work"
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

// reviewed returns a page with an owner and the date of its next review.
func reviewed(owner, date string) string {
	return fmt.Sprintf("---\nowner: %s\nreview: %s\n---\nText.\n", owner, date)
}

// reviewsIn returns the section of My work with the pages to review.
func (c caller) reviewsIn(query string) string {
	c.t.Helper()
	_, section, _ := strings.Cut(c.want(200, "GET", "/-/work"+query, ""), "<h2>Pages to review</h2>")
	section, _, _ = strings.Cut(section, "<h2>")
	return section
}

func TestWorkListsPagesToReview(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		operator := startAsOperator(t, Config{})
		ann, bob := operator.addUser("ann", api.RoleEditor), operator.addUser("bob", api.RoleEditor)
		operator.want(204, "PATCH", "groups/crew", `{"add": ["ann"]}`)
		operator.want(200, "PATCH", "users/ann", `{"display_name": "Ann Lee", "email": "ann@example.org"}`)
		bob.create("Soon", reviewed("ann", "2000-01-14"))
		bob.create("Login", reviewed(`"@ANN"`, "1999-05-01"))
		bob.create("Name", reviewed("ann  lee", "1999-04-01"))
		bob.create("Group", reviewed("[bob, Crew]", "1999-03-01"))
		bob.create("Mail", reviewed("Ann@example.org", "1999-02-01"))
		bob.create("Link", reviewed(`"[[People/Ann Lee]]"`, "1999-01-01"))
		bob.create("Later", reviewed("ann", "2000-01-20"))
		bob.create("Other", reviewed("[anna, ann@elsewhere.example]", "1999-01-01"))
		bob.create("Closed", reviewed("ann", "1999-01-01"))
		bob.create("Old", "---\nowner: ann\nreview: 1999-01-01\narchived: true\n---\n")
		operator.restrict("Closed", "bob", "bob")

		section := ann.reviewsIn("")
		wantInOrder(t, section, `"/Link"`, "1999-01-01", `"/Mail"`, `"/Group"`, `"/Name"`, `"/Login"`, `"/Soon"`)
		if pages, overdue := strings.Count(section, "<li>"), strings.Count(section, "Overdue"); pages != 6 || overdue != 5 {
			t.Errorf("%d pages, of which %d are overdue: %s", pages, overdue, section)
		}
		for _, section := range []string{bob.reviewsIn(""), ann.reviewsIn("?for=bob")} {
			if strings.Count(section, "<li>") != 1 || !strings.Contains(section, `"/Group"`) {
				t.Errorf("bob has %s", section)
			}
		}
	})
}

func TestWorkListsReviewsWithoutAccounts(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		visitor := startAsOperator(t, Config{})
		visitor.header.Del("Authorization")
		visitor.create("First", reviewed("ann", "1999-01-01"))
		visitor.create("Whole", reviewed("Ann Lee", "1999-01-02"))
		for i := range 50 {
			visitor.create(fmt.Sprint("Page", i), reviewed("bob", "1999-02-01"))
		}
		if section := visitor.reviewsIn(""); strings.Count(section, "<li>") != 50 || !strings.Contains(section, "to review: 2") {
			t.Errorf("everybody has %s", section)
		}
		visitor.header.Set("Cookie", "erwik_author=Ann+Lee")
		if section := visitor.reviewsIn(""); strings.Count(section, "<li>") != 2 {
			t.Errorf("Ann Lee has %s", section)
		}
		if section := visitor.reviewsIn("?for=bob"); strings.Contains(section, "Whole") || !strings.Contains(section, "Page49") {
			t.Errorf("bob has %s", section)
		}
	})
}

func TestWorkLeavesOutArchivedTasks(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		ann := startAsOperator(t, Config{}).addUser("ann", api.RoleEditor)
		ann.create("A", "---\narchived: true\n---\n- [ ] @ann calls\n")
		if tasks := ann.wantTasks("", "A: @ann calls"); !tasks[0].Archived {
			t.Errorf("the API has %+v", tasks)
		}
		ann.want(200, "GET", "/-/work", "", "No open tasks")
		ann.overwrite("A", "- [ ] @ann calls\n")
		ann.want(200, "GET", "/-/work", "", "@ann calls")
	})
}
