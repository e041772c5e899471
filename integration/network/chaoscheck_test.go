//go:build network

package network

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/message"
	"github.com/erwik/erwik/internal/lib/timing"
)

// check compares the history with what the nodes show through their public interfaces. It reports the
// first node that breaks each guarantee, which is a fault only if it lasts.
func (c *chaos) check() (all error) {
	for _, act := range activities() {
		for _, n := range c.nodes {
			if err := act.check(c, n, c.recorded(act.kind)); err != nil {
				all = errors.Join(all, fmt.Errorf("%s guarantee at %s: %w", act.kind, n.Name, err))
				break
			}
		}
	}
	return errors.Join(all, c.nodesAgree())
}

func (c *chaos) nodesAgree() error {
	var views []string
	for _, n := range c.nodes {
		status, statusErr := n.Status()
		main, gitErr := c.command(n, "sh", "-c", `git ls-remote "$WIKI" main`)
		spent, creditErr := c.spent(n)
		if err := errors.Join(statusErr, gitErr, creditErr); err != nil {
			return fmt.Errorf("%s: %w", n.Name, err)
		}
		view := fmt.Sprintf("digest %.8s, main %.8s, spent %d: ", status.Digest, main, spent)
		for number := range sharedPages {
			page, _ := n.Page(sharedPage(number)) // noSaveIsLost reports a missing one
			view += page.Text
		}
		views = append(views, view)
	}
	if slices.Min(views) != slices.Max(views) {
		return fmt.Errorf("the nodes differ: %.60q", views)
	}
	return nil
}

func forEach(check func(*chaos, *harness.Node, operation) error) func(*chaos, *harness.Node, []operation) error {
	return func(c *chaos, n *harness.Node, all []operation) error {
		for _, o := range all {
			if err := errors.Join(o.broken, check(c, n, o)); err != nil {
				return fmt.Errorf("%v: %w", o, err)
			}
		}
		return nil
	}
}

// hasAll checks that a text names each promised operation.
func hasAll(text string, all []operation) error {
	for _, o := range all {
		if o.promised() && !strings.Contains(text, o.name()) {
			return fmt.Errorf("%v is lost", o)
		}
	}
	return nil
}

func (c *chaos) shows(n *harness.Node, token, page string, o operation) error {
	_, body, err := c.request(n, token, "GET", "/"+page+".md", "")
	if err != nil {
		return err
	}
	return harness.Holds(body, "text of "+o.name())
}

func (c *chaos) noSaveIsLost(n *harness.Node, all []operation) error {
	var versions string
	for number := range sharedPages {
		_, body, _ := c.request(n, c.token, "GET", "/-/api/v1/pages/"+sharedPage(number), "")
		versions += body
	}
	return hasAll(versions, all)
}

func (c *chaos) renamedPageExists(n *harness.Node, o operation) error {
	err := c.shows(n, c.token, "New/"+o.name(), o)
	if o.promised() {
		_, old, _ := c.request(n, c.token, "GET", "/-/api/v1/pages/Old/"+o.name(), "")
		return errors.Join(err, harness.Holds(old, `"to":"New/`+o.name()))
	}
	if err != nil && o.created {
		return c.shows(n, c.token, "Old/"+o.name(), o)
	}
	return nil
}

func (c *chaos) fileIsWhole(n *harness.Node, o operation) error {
	status, body, err := c.request(n, c.token, "GET", "/-/files/"+o.name()+".bin", "")
	if status == http.StatusNotFound && !o.promised() {
		return nil
	}
	if err == nil && body != o.content() {
		return errors.New("the file has other bytes")
	}
	return err
}

// pushesAreOnMain checks that each pushed commit is in a clone with its own hash, and its page in the wiki.
func (c *chaos) pushesAreOnMain(n *harness.Node, all []operation) error {
	commits, err := c.command(n, "sh", "-ec", `git clone -q --bare "$WIKI" "$0"; git -C "$0" rev-list main`, c.T.TempDir())
	if err != nil {
		return err
	}
	return forEach(func(c *chaos, n *harness.Node, o operation) error {
		if !o.promised() {
			return nil
		}
		if !slices.Contains(strings.Fields(commits), o.commit) {
			return fmt.Errorf("main lacks the commit %s", o.commit)
		}
		return c.shows(n, c.token, o.name(), o)
	})(c, n, all)
}

func (c *chaos) ruleHolds(n *harness.Node, o operation) error {
	if !o.promised() {
		return nil
	}
	if c.shows(n, "", o.name()+"/Page", o) == nil {
		return errors.New("everybody can read the page")
	}
	return c.shows(n, c.token, o.name()+"/Page", o)
}

func (c *chaos) serviceRuns(n *harness.Node, o operation) error {
	if !o.promised() {
		return nil
	}
	_, body, err := c.request(n, c.token, "GET", "/-/call/"+o.name()+"/", "")
	return errors.Join(err, harness.Holds(body, "text of "+o.name()))
}

func (c *chaos) replayIsComplete(n *harness.Node, all []operation) error {
	replayed, err := c.replay(n, "log")
	if err != nil {
		return err
	}
	text, last := "", make(map[string]uint64)
	for _, m := range replayed {
		if m.Sequence <= last[m.Origin] {
			return fmt.Errorf("%+v is repeated or out of order", m)
		}
		text, last[m.Origin] = text+m.Data, m.Sequence
	}
	return hasAll(text, all)
}

func (c *chaos) replay(n *harness.Node, subject string) (all []message.Message, err error) {
	client := http.Client{Transport: n.Client.Transport, Timeout: timing.Patience / 4}
	r, _ := http.NewRequest("GET", "http://localhost/-/api/v1/topics/"+subject+"?from=start", nil)
	r.Header.Set("Authorization", "Bearer "+c.token)
	response, err := client.Do(r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	for events := message.ReadEvents(response.Body); ; {
		if e, err := events.Next(); err != nil || e.Name == "live" {
			return all, err
		} else if e.Name == "message" {
			all = append(all, e.Message)
		}
	}
}

func (c *chaos) spent(n *harness.Node) (int, error) {
	var account struct{ Balance int }
	out, err := c.command(n, harness.Binary(), "credit", "balance", "ann", "--json")
	if err == nil {
		err = json.Unmarshal([]byte(out), &account)
	}
	return funds - account.Balance, err
}

func (c *chaos) chargedOnce(n *harness.Node, all []operation) error {
	least := chaosPrice * countPromised(all)
	most := chaosPrice * len(slices.DeleteFunc(all, func(o operation) bool { return errors.Is(o.err, errFree) }))
	spent, err := c.spent(n)
	if err == nil && (spent < least || spent > most) {
		err = fmt.Errorf("%d credits were charged, want %d to %d", spent, least, most)
	}
	return err
}
