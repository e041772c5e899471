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
)

// This file has the part of TestChaos that renames closed folders. Each is closed before it gets its first page, so
// no node may ever show an outsider anything of it. Of the users, bob may read the folder, but not its part Inner.

// The texts of the closed folders begin with these words.
const outerSecret, innerSecret = "quokka outersecret", "quokka innersecret"

// The steps in the life of a folder.
const (
	hasOuterPage = iota + 1
	hasInnerPage
	hasFile
	isMoved
	isEdited // at another node, under its old name
)

// reader is somebody who tries to read closed folders.
type reader struct {
	name, token string
	closed      []string // what no response to them may contain
}

func (c *chaos) addReaders() {
	c.administer("access", "set", "Board", "--read=ann", "--write=ann", "--yes") // the first rule needs word of all nodes
	c.administer("user", "add", "cat", "--role=editor")
	c.readers = []reader{
		{"bob", c.administer("user", "token", "bob"), []string{"innersecret"}},
		{"cat", c.administer("user", "token", "cat"), []string{"innersecret", "outersecret"}},
		{"a visitor", "", []string{"innersecret", "outersecret"}},
	}
}

// folderNames returns the old and the new name.
func (o operation) folderNames() []string { return []string{"From/" + o.name(), "To/" + o.name()} }

// folderPart is a page or file of a folder.
type folderPart struct {
	step       int
	path, text string // the path has a verb for the folder
}

func (o operation) folderParts() []folderPart {
	return []folderPart{
		{hasOuterPage, "/%s/Page.md", outerSecret + " of " + o.name()},
		{hasInnerPage, "/%s/Inner/Page.md", innerSecret + " of " + o.name()},
		{hasFile, "/-/files/%s/file.bin", outerSecret + " in the file of " + o.name()},
	}
}

// moveFolder closes a folder, fills it, and renames it. Meanwhile somebody edits its page at another node.
func (c *chaos) moveFolder(o *operation) error {
	from, to := o.folderNames()[0], o.folderNames()[1]
	if err := c.fillFolder(o, from); err != nil {
		return err
	}
	others := slices.DeleteFunc(slices.Clone(c.nodes), func(n *harness.Node) bool { return n == o.node })
	editor := others[o.number%len(others)]
	var opened harness.PageInfo
	if _, body, err := c.request(editor, c.token, "GET", "/-/api/v1/pages/"+from+"/Page", ""); err == nil {
		o.broken = json.Unmarshal([]byte(body), &opened)
	}
	if _, _, err := c.request(o.node, c.token, "POST", "/-/api/v1/move", fmt.Sprintf(`{"from":"%s/","to":%q}`, from, to)); err != nil {
		return err
	}
	o.steps = isMoved
	if len(opened.Heads) > 0 && c.putPage(editor, from+"/Page", opened.Text+"\n\nedit of "+o.name(), opened.Heads...) == nil {
		o.steps = isEdited
	}
	return nil
}

func (c *chaos) fillFolder(o *operation, folder string) error {
	for _, rule := range [][2]string{{folder, "--read=ann,bob"}, {folder + "/Inner", "--read=ann"}} {
		if _, err := c.command(o.node, harness.Binary(), "access", "set", rule[0], rule[1], "--write=ann", "--yes"); err != nil {
			return err
		}
	}
	for _, part := range o.folderParts() {
		var err error
		path := fmt.Sprintf(part.path, folder)
		if page, isPage := strings.CutSuffix(path[1:], ".md"); isPage {
			err = c.putPage(o.node, page, part.text)
		} else {
			_, _, err = c.request(o.node, c.token, "PUT", path, part.text)
		}
		if err != nil {
			return err
		}
		o.steps = part.step
	}
	return nil
}

// folderIsWhole checks that all that was acknowledged is at the new name, or at either name if the move has failed.
// Its readers must have kept their right, and the concurrent edit must be in the page or in a conflict.
func (c *chaos) folderIsWhole(n *harness.Node, o operation) error {
	names := o.folderNames()
	if o.steps >= isMoved {
		names = names[1:]
	}
	for _, part := range o.folderParts() {
		token := c.readers[0].token
		if part.step == hasInnerPage {
			token = c.token
		}
		if o.steps < part.step {
			break
		}
		if err := c.foundInAny(n, token, part.path, names, part.text); err != nil {
			return err
		}
	}
	if o.steps == isEdited {
		return c.foundInAny(n, c.token, "/-/api/v1/pages/%s/Page", o.folderNames(), "edit of "+o.name())
	}
	return nil
}

func (c *chaos) foundInAny(n *harness.Node, token, path string, folders []string, text string) (all error) {
	for _, folder := range folders {
		_, body, err := c.request(n, token, "GET", fmt.Sprintf(path, folder), "")
		if err == nil {
			err = harness.Holds(body, text)
		}
		if err == nil {
			return nil
		}
		all = errors.Join(all, err)
	}
	return all
}

// peek looks for the folder that is being renamed or for the one before, while their commits are on their way.
func (c *chaos) peek(o *operation) (err error) {
	folder := operation{kind: "folder", number: max(0, len(c.recorded("folder"))-o.number%2)}
	paths := append(folder.folderPaths(), "/-/api/v1/search?q=quokka")
	o.broken, err = c.leak(o.node, c.readers[o.number%len(c.readers)], paths)
	return err
}

// folderPaths returns the addresses of a folder's texts, under both names.
func (o operation) folderPaths() (paths []string) {
	for _, folder := range o.folderNames() {
		for _, part := range o.folderParts() {
			paths = append(paths, fmt.Sprintf(part.path, folder))
		}
		paths = append(paths, "/-/api/v1/pages/"+folder+"/Page", "/-/api/v1/pages/"+folder+"/Inner/Page")
	}
	return paths
}

// leak returns the first response that shows closed text. err means that the node has not given all its responses.
func (c *chaos) leak(n *harness.Node, r reader, paths []string) (leak, err error) {
	for _, path := range paths {
		status, body, err := c.request(n, r.token, "GET", path, "")
		if slices.ContainsFunc(r.closed, func(text string) bool { return strings.Contains(body, text) }) {
			return fmt.Errorf("%s reads %s: %.300s", r.name, path, body), nil
		}
		if err != nil && !slices.Contains([]int{http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound}, status) {
			return nil, err
		}
	}
	return nil, nil
}

// foldersStayClosed checks that no peek has seen closed text, and that nobody sees any now.
func (c *chaos) foldersStayClosed(n *harness.Node, peeks []operation) error {
	for _, o := range peeks {
		if o.broken != nil {
			return fmt.Errorf("%v: %w", o, o.broken)
		}
	}
	paths := []string{"/-/api/v1/search?q=quokka"}
	for _, o := range c.recorded("folder") {
		paths = append(paths, o.folderPaths()...)
	}
	for _, r := range c.readers {
		if err := errors.Join(c.leak(n, r, paths)); err != nil {
			return err
		}
	}
	return nil
}
