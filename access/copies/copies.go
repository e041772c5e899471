// Package copies warns whoever sets an access rule about the mirrors and synced folders of all nodes, which
// hold pages outside the reach of rules. Nodes ask one another at that moment; nothing is stored.
package copies

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/jsonline"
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
}

// Mirror describes a git mirror, without the password in its URL.
func Mirror(url string) Copy {
	return Copy{What: fmt.Sprintf("the mirror %s", url[strings.LastIndexByte(url, '@')+1:])}
}

// Folder describes a synced folder.
func Folder(dir, prefix string) Copy { return Copy{fmt.Sprintf("the synced folder %s", dir), prefix} }

// Mesh leads to the other members.
type Mesh interface {
	CountedMembers() []format.NodeID
	NameOf(node format.NodeID) string
	OpenStream(ctx context.Context, node format.NodeID, name string) (net.Conn, error)
}

// Survey knows this node's copies, and asks for those of others.
type Survey struct {
	Self format.NodeID
	Own  []Copy
	Mesh Mesh
	// IsEmpty reports whether no page has a name or lies below it.
	IsEmpty func(folder string) bool
}

// Serve responds to another node, and closes the stream.
func (s Survey) Serve(_ format.NodeID, conn net.Conn) {
	defer conn.Close()
	if conn.SetDeadline(time.Now().Add(responseTime)) == nil {
		_ = jsonline.Send(jsonline.New(conn), s.Own) // the asking node reports a failure
	}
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
	members := s.Mesh.CountedMembers()
	byMember := make([][]string, len(members))
	var asking sync.WaitGroup
	for i, node := range members {
		asking.Go(func() { byMember[i] = ask(node) })
	}
	asking.Wait()
	return slices.Concat(byMember...)
}

func (s Survey) warningsAbout(ctx context.Context, node format.NodeID, folder string) (warnings []string) {
	name := cmp.Or(s.Mesh.NameOf(node), node.Short())
	all, err := s.ask(ctx, node)
	if err != nil {
		return []string{fmt.Sprintf("%s did not respond, and may have mirrors or synced folders", name)}
	}
	for _, c := range all {
		if includes(c.Prefix, folder) || includes(folder, c.Prefix) {
			warnings = append(warnings, fmt.Sprintf("%s of %s holds these pages, and obeys no rules", c.What, name))
		}
	}
	return warnings
}

func (s Survey) ask(ctx context.Context, node format.NodeID) ([]Copy, error) {
	if node == s.Self {
		return s.Own, nil
	}
	ctx, cancel := context.WithTimeout(ctx, responseTime)
	defer cancel()
	conn, err := s.Mesh.OpenStream(ctx, node, Stream)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	return jsonline.Receive[[]Copy](jsonline.NewLimited(conn, maxResponse))
}

func includes(folder, name string) bool {
	return folder == "" || strings.HasPrefix(name+"/", folder+"/")
}
