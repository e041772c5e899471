package harness

import (
	"bytes"
	"encoding/json"
	"fmt"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
)

// Saved is the response to a save.
type Saved struct {
	Path, Commit string
	Heads        []string
	Merged       bool
}

// Put saves a page; base nil means "current". If the text drops a version of a conflict, Put confirms that.
func (n *Node) Put(page, text string, base ...string) (Saved, int, error) {
	if base == nil {
		base = []string{"current"}
	}
	fields := map[string]any{"text": text, "author": "test", "summary": "s", "base": base}
	send := func() (int, []byte, error) {
		body, _ := json.Marshal(fields)
		return n.Do("PUT", "/-/api/v1/pages/"+page, JSONBody, bytes.NewReader(body))
	}
	status, answer, err := send()
	if status == 409 && bytes.Contains(answer, []byte("the page is in conflict, and your text lacks")) {
		fields["confirm"] = true
		status, answer, err = send()
	}
	var s Saved
	if err == nil && status/100 == 2 {
		err = json.Unmarshal(answer, &s)
	} else if err == nil {
		err = fmt.Errorf("PUT %s: status %d: %.500s", page, status, answer)
	}
	return s, status, err
}

// MustPut is Put for a save that has to succeed.
func (n *Node) MustPut(page, text string, base ...string) Saved {
	n.T.Helper()
	s, _, err := n.Put(page, text, base...)
	if err != nil {
		n.T.Fatalf("%s: %v", n.Name, err)
	}
	return s
}

// PageInfo is what tests read of a page.
type PageInfo struct {
	Text     string
	Heads    []string
	Conflict bool
	Nodes    struct{ Have, Of int }
}

// Page reads a page through the API.
func (n *Node) Page(name string) (p PageInfo, err error) {
	return p, n.Get("pages/"+name, &p)
}

// RawText returns the text of a page as the node has it.
func (n *Node) RawText(page string) string {
	n.T.Helper()
	status, text, err := n.Do("GET", "/"+page+".md", nil, nil)
	if err != nil || status != 200 {
		n.T.Fatalf("GET %s.md: %d, %v", page, status, err)
	}
	return string(text)
}

// WantRead checks the status of a response, and a part of its body.
func (n *Node) WantRead(path string, status int, want string) {
	n.T.Helper()
	got, body, err := n.Do("GET", path, nil, nil)
	if err != nil || got != status || !Contains(body, want) {
		n.T.Fatalf("%s%s: %d, %v; want %d with %q: %.6000s", n.Name, path, got, err, status, want, body)
	}
}

// FileInfo is a file as the list of a node has it.
type FileInfo struct {
	Path, SHA256, Commit string
	Size, Missing        int64
}

// File describes an attachment.
func (n *Node) File(name string) (f FileInfo, err error) {
	var list struct{ Items []FileInfo }
	if err := n.Get("files?prefix="+name, &list); err != nil {
		return f, err
	}
	if len(list.Items) != 1 {
		return f, fmt.Errorf("%s lists %d files", n.Name, len(list.Items))
	}
	return list.Items[0], nil
}

// PutFile uploads an attachment, which has to succeed.
func (n *Node) PutFile(name string, data []byte) {
	n.T.Helper()
	status, answer, err := n.Do("PUT", "/-/files/"+name, nil, bytes.NewReader(data))
	if err != nil || status != 201 {
		n.T.Fatalf("%s: PUT %s: %d, %v, %.300s", n.Name, name, status, err, answer)
	}
}

// AwaitFile waits until the node has a file whole, and compares it.
func (n *Node) AwaitFile(name string, want []byte) time.Duration {
	n.T.Helper()
	took := timing.Eventually(n.T, n.Name+" has the whole file", func() error {
		f, err := n.File(name)
		if err == nil && f.Missing > 0 {
			err = fmt.Errorf("%d bytes of %d are missing", f.Missing, f.Size)
		}
		return err
	})
	status, got, err := n.Do("GET", "/-/files/"+name, nil, nil)
	if err != nil || status != 200 || !bytes.Equal(got, want) {
		n.T.Fatalf("%s: GET %s: %d, %v, %d bytes of %d", n.Name, name, status, err, len(got), len(want))
	}
	return took
}

// FolderRest waits until a node has compared all files of its folder.
func (n *Node) FolderRest() {
	n.T.Helper()
	timing.Eventually(n.T, "the folder of "+n.Name+" is compared", func() error {
		var s struct {
			Folders []struct{ Waiting, Files int }
		}
		if err := n.Get("status", &s); err != nil {
			return err
		}
		if len(s.Folders) != 1 || s.Folders[0].Waiting > 0 || s.Folders[0].Files == 0 {
			return fmt.Errorf("%+v", s.Folders)
		}
		return nil
	})
}
