package node

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/storage"
)

// Mirrors and synced folders hold pages outside the reach of access rules. Whoever sets a rule is told about
// those of all nodes.

const (
	copiesStream = "erwik-copies"
	copiesWait   = 3 * time.Second
	maxCopies    = 64 << 10 // bytes of a node's response
)

// outsideCopy is a mirror or synced folder.
type outsideCopy struct {
	What   string `json:"what"`
	Prefix string `json:"prefix"` // the part of the wiki that it holds
}

func (n *Node) outsideCopies() (all []outsideCopy) {
	for _, mirror := range n.cfg.Mirrors {
		all = append(all, outsideCopy{What: "the mirror " + mirror[strings.LastIndexByte(mirror, '@')+1:]}) // without a password
	}
	folders, _ := n.cfg.sharedFolders() // checked at the start
	for _, f := range folders {
		all = append(all, outsideCopy{"the synced folder " + f.dir, string(f.prefix)})
	}
	return all
}

func (n *Node) serveCopies(_ storage.NodeID, conn net.Conn) {
	defer conn.Close()
	if conn.SetDeadline(time.Now().Add(copiesWait)) == nil {
		_ = json.NewEncoder(conn).Encode(n.outsideCopies()) // the asking node reports a failure
	}
}

func (n *Node) copiesAt(ctx context.Context, id storage.NodeID) (all []outsideCopy, err error) {
	if id == n.store.Node() {
		return n.outsideCopies(), nil
	}
	ctx, cancel := context.WithTimeout(ctx, copiesWait)
	defer cancel()
	conn, err := n.member.OpenStream(ctx, id, copiesStream)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	err = json.NewDecoder(io.LimitReader(conn, maxCopies)).Decode(&all)
	return all, err
}

// ruleWarnings says where a new rule has no effect.
func (n *Node) ruleWarnings(ctx context.Context, folder string) []string {
	members := n.member.CountedMembers()
	warnings := make([][]string, len(members))
	var asking sync.WaitGroup
	for i, id := range members {
		asking.Go(func() {
			name := cmp.Or(n.member.NameOf(id), id.Short())
			copies, err := n.copiesAt(ctx, id)
			if err != nil {
				warnings[i] = []string{name + " did not respond: it enforces the rule once it has it, and may have mirrors or synced folders"}
			}
			for _, c := range copies {
				if includes(c.Prefix, folder) || includes(folder, c.Prefix) {
					warnings[i] = append(warnings[i], fmt.Sprintf("%s of %s holds these pages, and obeys no rules", c.What, name))
				}
			}
		})
	}
	asking.Wait()
	if pages, _, err := n.wiki.Pages.Pages(folder+"/", "", 1); err == nil && len(pages) == 0 && folder != "" && !n.wiki.Pages.Exists(folder) {
		warnings = append(warnings, []string{"there is no page in " + folder + " yet; capitals count"})
	}
	return slices.Concat(warnings...)
}

func includes(folder, name string) bool {
	return folder == "" || strings.HasPrefix(name+"/", folder+"/")
}
