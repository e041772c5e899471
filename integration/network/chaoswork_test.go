//go:build network

package network

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
)

// operation is an entry of the history. One with an error may or may not have taken effect.
type operation struct {
	kind     string
	number   int
	node     *harness.Node
	err      error
	commit   string        // that it pushed
	created  bool          // the page that it goes on to rename
	steps    int           // of a folder's life that were acknowledged
	volume   *harness.Node // the host of the volume that it writes to
	backedUp bool          // the backup of that host has it
	oneCopy  bool          // no second node is known to have its data
	excused  bool          // a fault may have undone it, as the manual says
	broken   error         // a guarantee that did not hold at once
}

func (o operation) name() string { return fmt.Sprintf("%s%dx", o.kind, o.number) }

func (o operation) promised() bool { return o.err == nil && !o.excused }

func (o operation) String() string {
	return fmt.Sprintf("%s at %s (error: %v)", o.name(), o.node.Name, o.err)
}

func countPromised(all []operation) int {
	return len(all) - len(slices.DeleteFunc(slices.Clone(all), operation.promised))
}

// activity is a kind of operation, and the check of its guarantee at one node.
type activity struct {
	kind  string
	every time.Duration
	do    func(*chaos, *operation) error
	check func(*chaos, *harness.Node, []operation) error
}

func activities() []activity {
	return []activity{
		{"save", 200 * time.Millisecond, (*chaos).save, (*chaos).noSaveIsLost},
		{"rename", time.Second, (*chaos).rename, forEach((*chaos).renamedPageExists)},
		{"upload", 2 * time.Second, (*chaos).upload, forEach((*chaos).fileIsWhole)},
		{"push", 3 * time.Second, (*chaos).push, (*chaos).pushesAreOnMain},
		{"rule", 3 * time.Second, (*chaos).setRule, forEach((*chaos).ruleHolds)},
		{"deploy", 8 * time.Second, (*chaos).deploy, forEach((*chaos).serviceRuns)},
		{"message", 300 * time.Millisecond, (*chaos).publish, (*chaos).replayIsComplete},
		{"call", 300 * time.Millisecond, (*chaos).pay, (*chaos).chargedOnce},
		{"folder", 4 * time.Second, (*chaos).moveFolder, forEach((*chaos).folderIsWhole)},
		{"peek", 300 * time.Millisecond, (*chaos).peek, (*chaos).foldersStayClosed},
		{"write", 300 * time.Millisecond, (*chaos).write, (*chaos).volumesKeepWrites},
		{"upgrade", 10 * time.Second, (*chaos).upgrade, (*chaos).upgradesHaveArrived},
		{"job", 400 * time.Millisecond, (*chaos).submit, (*chaos).jobsAreDone},
	}
}

func (c *chaos) perform(act activity, o operation) {
	c.working.RLock()
	defer c.working.RUnlock()
	o.err = act.do(c, &o)
	c.record(o)
}

func (c *chaos) record(o operation) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.history = append(c.history, o)
}

func (c *chaos) recorded(kind string) []operation {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(c.history), func(o operation) bool { return o.kind != kind })
}

func (c *chaos) excuse(affected func(operation) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, o := range c.history {
		c.history[i].excused = o.excused || affected(o)
	}
}

// request returns an error unless the status is 2xx.
func (c *chaos) request(n *harness.Node, token, method, path, body string) (status int, text string, err error) {
	ctx, cancel := context.WithTimeout(c.T.Context(), 5*time.Second)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, method, "http://localhost"+path, strings.NewReader(body))
	if err != nil {
		return 0, "", err
	}
	if r.Header.Set("Content-Type", "application/json"); token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := n.Client.Do(r)
	if err != nil {
		return 0, "", err
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	if response.StatusCode/100 != 2 {
		err = fmt.Errorf("%s %s: %s: %.200s", method, path, response.Status, content)
	}
	return response.StatusCode, string(content), err
}

// command runs a program on a node's machine, and returns its standard output.
func (c *chaos) command(n *harness.Node, program string, args ...string) (string, error) {
	cmd := exec.Command("ip", append([]string{"netns", "exec", n.Namespace, "timeout", "20", program}, args...)...)
	cmd.Env = append(harness.GitEnv(), "ERWIK_EDIT_TOKEN="+c.token, "WIKI=http://ann:"+c.token+"@127.0.0.1:8000/wiki.git")
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		err = fmt.Errorf("%w: %.300s", err, exit.Stderr)
	}
	return strings.TrimSpace(string(out)), err
}

func (c *chaos) putPage(n *harness.Node, name, text string, base ...string) error {
	body, _ := json.Marshal(map[string]any{"text": text, "base": append([]string{}, base...)})
	_, _, err := c.request(n, c.token, "PUT", "/-/api/v1/pages/"+name, string(body))
	return err
}

const sharedPages = 3

func sharedPage(number int) string { return fmt.Sprint("Shared", number%sharedPages) }

// save adds a line to a page that all nodes edit. Like a person, it resolves a conflict by keeping all lines.
func (c *chaos) save(o *operation) error {
	var page harness.PageInfo
	status, body, err := c.request(o.node, c.token, "GET", "/-/api/v1/pages/"+sharedPage(o.number), "")
	if err := errors.Join(err, json.Unmarshal([]byte(body), &page)); err != nil && status != http.StatusNotFound {
		return err
	}
	lines := append(regexp.MustCompile(`save\d+x`).FindAllString(body, -1), o.name())
	slices.Sort(lines)
	return c.putPage(o.node, sharedPage(o.number), strings.Join(slices.Compact(lines), "\n")+"\n", page.Heads...)
}

func (c *chaos) rename(o *operation) error {
	if err := c.putPage(o.node, "Old/"+o.name(), "text of "+o.name()); err != nil {
		return err
	}
	o.created = true
	_, _, err := c.request(o.node, c.token, "POST", "/-/api/v1/move", fmt.Sprintf(`{"from":"Old/%s","to":"New/%[1]s"}`, o.name()))
	return err
}

func (o operation) content() string { return strings.Repeat(o.name(), 2000) }

func (c *chaos) upload(o *operation) error {
	_, _, err := c.request(o.node, c.token, "PUT", "/-/files/"+o.name()+".bin", o.content())
	return err
}

func (c *chaos) push(o *operation) (err error) {
	const script = `cd "$0"; git clone -q "$WIKI" .; echo "text of $1" >$1.md; git add .; git commit -qm $1
		git push -q || { git pull -q --rebase; git push -q; }; git rev-parse HEAD`
	o.commit, err = c.command(o.node, "sh", "-ec", script, c.T.TempDir(), o.name())
	return err
}

func (c *chaos) setRule(o *operation) error {
	if err := c.putPage(o.node, o.name()+"/Page", "text of "+o.name()); err != nil {
		return err
	}
	if _, err := c.command(o.node, harness.Binary(), "access", "set", o.name(), "--read=ann", "--write=ann", "--yes"); err != nil {
		return err
	}
	if c.shows(o.node, "", o.name()+"/Page", *o) == nil {
		o.broken = errors.New("the node that took the rule shows the page to everybody")
	}
	return nil
}

func (c *chaos) deploy(o *operation) error {
	file := c.T.TempDir() + "/" + o.name() + ".js"
	if err := os.WriteFile(file, []byte(harness.Returning("text of "+o.name())), 0o600); err != nil {
		return err
	}
	o.oneCopy = true
	_, err := c.command(o.node, harness.Binary(), "run", file, "--owner=bob")
	return err
}

func (c *chaos) publish(o *operation) error {
	_, body, err := c.request(o.node, c.token, "POST", "/-/api/v1/topics/log", o.name())
	o.oneCopy = !strings.Contains(body, `"copies":2`)
	return err
}

var errFree = errors.New("refused, and therefore free")

func (c *chaos) pay(o *operation) error {
	status, _, err := c.request(o.node, c.token, "POST", "/-/call/paid/", o.name())
	if status >= 400 {
		return errors.Join(errFree, err)
	}
	return err
}
