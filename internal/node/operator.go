package node

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/server"
)

// operatorKey reads the operator key, or creates it.
func operatorKey(dir string) (string, error) {
	key, err := ReadOperatorKey(dir)
	if !errors.Is(err, os.ErrNotExist) {
		return key, err
	}
	key = rand.Text() + rand.Text()
	if err := datadir.WriteFile(nil, dir, datadir.OperatorKeyName, []byte(key+"\n")); err != nil {
		return "", fmt.Errorf("create operator key: %w", err)
	}
	return key, nil
}

// ReadOperatorKey returns the operator key of the node with this data directory.
func ReadOperatorKey(dir string) (string, error) {
	path := filepath.Join(dir, datadir.OperatorKeyName)
	text, err := os.ReadFile(path)
	if err != nil {
		return "", fmt.Errorf("read operator key: %w", err)
	}
	key := strings.TrimSpace(string(text))
	if len(key) < 32 {
		return "", fmt.Errorf("operator key %s: damaged; delete the file, and the node creates a new one", path)
	}
	return key, nil
}

// onBan is the operator's call that bans a node.
func (n *Node) onBan(ctx context.Context, body []byte) (any, error) {
	var asked struct {
		Node         string `json:"node"`
		WithAdmitted bool   `json:"with_admitted"`
	}
	if err := json.Unmarshal(body, &asked); err != nil || asked.Node == "" {
		return nil, errors.New(`request body: want {"node": name or id}`)
	}
	return n.member.Ban(ctx, asked.Node, asked.WithAdmitted)
}

// onNode returns the handler of an operator's call about one node.
func onNode(do func(ctx context.Context, node string) (storage.NodeID, error)) server.OperatorCall {
	return func(ctx context.Context, body []byte) (any, error) {
		var asked struct {
			Node string `json:"node"`
		}
		if err := json.Unmarshal(body, &asked); err != nil || asked.Node == "" {
			return nil, errors.New(`request body: want {"node": name or id}`)
		}
		id, err := do(ctx, asked.Node)
		if err != nil {
			return nil, err
		}
		return map[string]string{"node": id.String()}, nil
	}
}

func (n *Node) onForget(_ context.Context, name string) (storage.NodeID, error) {
	id, err := n.member.Forget(name)
	if errors.Is(err, cluster.ErrSelf) {
		err = &refused{err, "stop this node, then run the command on another one"}
	}
	return id, err
}

// onRecover is the operator's call that begins a new quorum.
func (n *Node) onRecover(context.Context, []byte) (any, error) {
	if !n.quorum.IsLost() {
		return nil, &refused{errors.New("recover: nothing is lost; enough of the nodes that agree on the history for git can be reached"), "there is nothing to do; erwik doctor lists problems"}
	}
	if err := n.quorum.Recover(n.main.Decisions() + 1); err != nil {
		return nil, err
	}
	return json.RawMessage("{}"), nil
}

// onFolders returns the handler of an operator's answer about files that vanished.
func (n *Node) onFolders(answer func(*folder.Folder) int) server.OperatorCall {
	return func(context.Context, []byte) (any, error) {
		files := 0
		for _, f := range n.folders {
			files += answer(f)
		}
		if files == 0 {
			return nil, &refused{errors.New("no files are waiting for a decision"), "there is nothing to do; erwik status shows the folders"}
		}
		return map[string]int{"files": files}, nil
	}
}

// refused is the answer to a call of the operator that does not fit the state of the node. next
// says what to do instead.
type refused struct {
	error
	next string
}

// Problem returns the parts of an answer to a program.
func (r *refused) Problem() (status int, code, next string) {
	return http.StatusBadRequest, "bad_request", r.next
}
