// Package copies warns whoever sets an access rule about the mirrors and synced folders of all nodes, which
// hold pages outside the reach of rules. Nodes ask one another at that moment; nothing is stored.
package copies

import (
	"context"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/storage/format"
)

// Stream names the protocol: the node that is asked sends one line, a JSON array of [Copy].
const Stream = "erwik-copies"

const (
	responseTime = 3 * time.Second
	maxResponse  = 64 << 10 // bytes
)

// Copy is a mirror or synced folder.
type Copy struct {
	What   string `json:"what"`
	Prefix string `json:"prefix"` // the part of the wiki that it holds
	// Stops says that it gets no more pages if anybody can clone it while the wiki has closed ones.
	Stops bool `json:"stops,omitempty"`
}

// Mirror describes a git mirror, without the password in its URL.
func Mirror(url string) Copy {
	// A mirror in a folder never stops, since nobody can be asked who may clone it.
	isFolder := strings.HasPrefix(url, "file://") || filepath.IsAbs(url) || !strings.Contains(url, ":")
	return Copy{What: fmt.Sprintf("the mirror %s", url[strings.LastIndexByte(url, '@')+1:]), Stops: !isFolder}
}

// Folder describes a synced folder.
func Folder(dir, prefix string) Copy {
	return Copy{What: fmt.Sprintf("the synced folder %s", dir), Prefix: prefix}
}

// warning says what a new rule means for c, which belongs to node.
func (c Copy) warning(node string) string {
	if c.Stops {
		return fmt.Sprintf("%s of %s keeps what it has got. If private, it goes on getting these pages; if public, it stops while any page is closed",
			c.What, node)
	}
	return fmt.Sprintf("%s of %s holds these pages, and obeys no rules", c.What, node)
}

// Survey knows this node's copies, and asks for those of others.
type Survey struct {
	Self format.NodeID
	Own  []Copy
	Mesh rpc.Members
	// IsEmpty reports whether no page has a name or lies below it.
	IsEmpty func(folder string) bool
}

// Serve responds to another node, and closes the stream.
func (s Survey) Serve(_ format.NodeID, conn net.Conn) {
	answer := func(context.Context, rpc.NoRequest) ([]Copy, error) { return s.Own, nil }
	_ = rpc.Handle(context.Background(), conn, rpc.Limits{Time: responseTime}, answer) // the asking node reports a failure
}

// Warnings says where a new rule for a folder has no effect. It waits at most three seconds.
func (s Survey) Warnings(ctx context.Context, folder string) []string {
	warnings := s.fromEach(func(node format.NodeID) []string { return s.warningsAbout(ctx, node, folder) })
	if folder != "" && s.IsEmpty(folder) {
		warnings = append(warnings, fmt.Sprintf("there is no page in %s yet; capitals count", folder))
	}
	return warnings
}

// All describes the copies of the members that respond within three seconds.
func (s Survey) All(ctx context.Context) []string {
	return s.fromEach(func(node format.NodeID) (described []string) {
		all, _ := s.ask(ctx, node)
		for _, c := range all {
			described = append(described, fmt.Sprintf("%s (%s)", c.What, s.Mesh.NameOf(node)))
		}
		return described
	})
}

// fromEach asks all members at once.
func (s Survey) fromEach(ask func(format.NodeID) []string) []string {
	return slices.Concat(rpc.AskAll(s.Mesh.CountedMembers(), ask)...)
}

func (s Survey) warningsAbout(ctx context.Context, node format.NodeID, folder string) (warnings []string) {
	name := rpc.NameOf(s.Mesh, node)
	all, err := s.ask(ctx, node)
	if err != nil {
		return []string{fmt.Sprintf("%s did not respond, and may have mirrors or synced folders", name)}
	}
	for _, c := range all {
		if includes(c.Prefix, folder) || includes(folder, c.Prefix) {
			warnings = append(warnings, c.warning(name))
		}
	}
	return warnings
}

func (s Survey) ask(ctx context.Context, node format.NodeID) ([]Copy, error) {
	if node == s.Self {
		return s.Own, nil
	}
	return rpc.Call[[]Copy](ctx, s.Mesh, node, Stream, rpc.NoRequest{}, rpc.Limits{Time: responseTime, MaxLine: maxResponse})
}

func includes(folder, name string) bool {
	return folder == "" || strings.HasPrefix(name+"/", folder+"/")
}
