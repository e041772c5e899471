package node

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/work"
)

// wantTasks reads a list of tasks in parts of two.
func (c caller) wantTasks(name, want string) (all []work.Task) {
	c.t.Helper()
	for cursor := new(string); cursor != nil; {
		query := url.Values{"for": {name}, "limit": {"2"}, "cursor": {*cursor}}
		list := decoded[api.List[work.Task]](c.t, c.want(200, "GET", "tasks?"+query.Encode(), ""))
		all, cursor = append(all, list.Items...), list.Next
	}
	have := api.Map(all, func(task work.Task) string { return task.Title + ": " + task.Text })
	if strings.Join(have, "; ") != want {
		c.t.Fatalf("the tasks are %q, want %s", have, want)
	}
	return all
}

func tickForm(task work.Task) string { return fmt.Sprintf("commit=%s&task=%s", task.Commit, task.ID) }

func (c caller) wantSource(name, want string) {
	c.t.Helper()
	if have := c.want(200, "GET", "/"+name+".md", ""); have != want {
		c.t.Fatalf("%s is %q, want %q", name, have, want)
	}
}

func TestWorkListsTasksByMentionsAndRules(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		operator := startAsOperator(t, Config{})
		ann, bob := operator.addUser("ann", api.RoleEditor), operator.addUser("bob", api.RoleEditor)
		operator.want(204, "PATCH", "groups/crew", `{"add": ["ann"]}`)
		bob.create("A", "# Plan\n\n- [ ] @Ann *calls*\n- [x] @ann done\n- [ ] @anna\n- [ ] `@ann` x@ann \\@ann\n"+
			"- [ ] above\n  - [ ] 请@ann写\n- [ ] @crew \\<b>\n\n```\n- [ ] @ann\n```\n")
		bob.create("Templates/Week", "- [ ] @ann every week")
		bob.create("Pay", "- [ ] @ann salary")
		const open = "Plan: @Ann calls; Plan: 请@ann写; Plan: @crew <b>"
		tasks := ann.wantTasks("", open+"; Pay: @ann salary")
		bob.wantTasks("", "")
		bob.wantTasks("@crew", "Plan: @crew <b>")
		ann.want(400, "GET", "tasks?cursor=x", "")
		ann.want(400, "GET", "tasks?limit=0", "")

		operator.restrict("Pay", "bob", "bob")
		operator.restrict("A", "users", "bob")
		ann.wantTasks("", open)
		ann.want(403, "POST", "/-/work", tickForm(tasks[0])+"&done")
		ann.want(409, "POST", "/-/work", tickForm(tasks[3])+"&done")
		ann.await("/-/work", "bob mentioned you on Plan")
		if body := ann.want(200, "GET", "/-/work", "", "@crew &lt;b&gt;", " disabled>"); strings.Contains(body, "salary") {
			t.Errorf("a closed page shows: %s", body)
		}
		bob.want(200, "GET", "/-/work", "", "No open tasks", `<a class="t" href="/A">Plan</a>`)
	})
}

func TestWorkTicksAfterEditsAndRenames(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		ann := startAsOperator(t, Config{}).addUser("ann", api.RoleEditor)
		const text = "*  [ ] @ann one  \n*  [ ] @ann twin\n*  [ ] @ann twin\n"
		ann.create("A", text)
		tasks := ann.wantTasks("", "A: @ann one; A: @ann twin; A: @ann twin")
		const above = "---\ntags: [x]\n---\n*  [ ] new\n"
		ann.overwrite("A", above+text)
		ann.want(201, "POST", "move", `{"from": "A", "to": "B"}`)
		ann.create("A", text)
		for _, at := range []int{0, 0, 2} {
			ann.want(204, "POST", "/-/work", tickForm(tasks[at])+"&done")
		}
		ann.wantSource("A", text)
		ann.wantSource("B", above+"*  [x] @ann one  \n*  [ ] @ann twin\n*  [x] @ann twin\n")
		ann.want(303, "POST", "/-/work", tickForm(tasks[0])+"&return")
		ann.overwrite("A", "none")
		ann.wantTasks("", "B: @ann one; B: @ann twin")

		ann.overwrite("B", "* [ ] @ann one more\n* [ ] @ann twin\n")
		for _, task := range tasks {
			ann.want(409, "POST", "/-/work", tickForm(task)+"&done")
		}
	})
}

func TestWorkLeavesOutStruckWords(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		ann := startAsOperator(t, Config{}).addUser("ann", api.RoleEditor)
		ann.create("A", "- [ ] ~~@ann~~ @bob pay ~~100~~ 200\n- [ ] <s>@ann</s> @bob *<del>not</del> do*\n")
		ann.wantTasks("", "")
		ann.wantTasks("bob", "A: @bob pay 200; A: @bob do")
	})
}

func TestWorkWithoutAccounts(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		visitor := startAsOperator(t, Config{})
		visitor.header.Del("Authorization")
		visitor.create("A", "- [ ] @ann calls\n- [ ] @bob writes\n- [ ] nobody\n")
		tasks := visitor.wantTasks("", "A: @ann calls; A: @bob writes")
		visitor.want(204, "POST", "/-/work", tickForm(tasks[1])+"&done")
		visitor.wantTasks("bob", "")
		visitor.header.Set("Cookie", "erwik_author=Ann+Lee")
		visitor.want(200, "GET", "/-/work", "", `value="Ann"`, "@ann calls")
	})
}

func TestCreatingInTheBrowserWatches(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		operator := startAsOperator(t, Config{})
		ann, bob := operator.addUser("ann", api.RoleEditor), operator.addUser("bob", api.RoleEditor)
		ann.create("ByProgram", "one")
		ann.want(303, "POST", "/-/new", "title=A&text=one")
		ann.want(303, "POST", "/A", "action=duplicate&to=Copy")
		ann.want(201, "POST", "move", `{"from": "A", "to": "B"}`)
		ann.want(200, "GET", "watches", "", `["B","Copy"]`)
		bob.overwrite("B", "# Boats")
		ann.await("/-/inbox", "bob changed Boats")
		ann.want(200, "GET", "/-/inbox", "", "Stop watching Boats")

		ann.want(204, "DELETE", "watches?page=B", "")
		ann.want(303, "POST", "/-/inbox", "preferences=")
		ann.want(303, "POST", "/C", "text=one")
		ann.want(303, "POST", "/-/inbox", "preferences=&created=on")
		ann.want(303, "POST", "/D", "text=one")
		ann.want(200, "GET", "watches", "", `["Copy","D"]`)
	})
}

func TestRefusedTickNamesConflict(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		ann := startAsOperator(t, Config{}).addUser("ann", api.RoleEditor)
		const text = "- [ ] @ann calls\n\n"
		ann.create("A", text+"one\n")
		task := ann.wantTasks("", "A: @ann calls")[0]
		for _, word := range []string{"two\n", "three\n"} {
			draft := storage.Draft{
				Kind: storage.KindPage, Path: "A.md", Content: []byte(text + word),
				Parents: []storage.Hash{task.Commit}, Author: storage.Ident{Name: "a"},
			}
			if _, err := ann.node.store.Save(t.Context(), draft); err != nil {
				t.Fatal(err)
			}
		}
		w := ann.send("POST", "/-/work", tickForm(task)+"&done")
		if w.Code != 409 || w.Header().Get("Erwik-Conflict") == "" || !strings.Contains(w.Body.String(), "unresolved edit conflict") {
			t.Errorf("got %d, %v: %s", w.Code, w.Header(), w.Body)
		}
	})
}
