// This file tells the mesh where people reach each node. Behind a proxy, that is not its address in the mesh.

package node

import (
	"fmt"
	"net/url"

	"github.com/erwik/erwik/internal/state/fact"
)

const (
	maxURLs      = 8   // of one node
	maxURLLength = 300 // bytes
)

// urlTable holds the URLs of all reachable nodes. It is safe for concurrent use.
type urlTable struct{ facts *fact.Table[[]string] }

// openURLTable returns the table of a kind of the replicated map.
func openURLTable(kind fact.Kind) urlTable { return urlTable{fact.Open[[]string](kind)} }

// Announce states the URLs of this node, the best first. Without any, it sends nothing.
func (t urlTable) Announce(urls []string) error {
	own := origins(urls)
	if len(own) == 0 {
		return nil
	}
	if err := t.facts.Put("", own); err != nil {
		return fmt.Errorf("announce the node's URLs: %w", err)
	}
	return nil
}

// All returns the origins, such as "https://wiki.example", by the ID of their node. They belong to the caller.
func (t urlTable) All() map[string][]string {
	all := map[string][]string{}
	for _, f := range t.facts.All() {
		all[f.Owner.String()] = origins(f.Value)
	}
	return all
}

// origins keeps the scheme and host of web addresses, and leaves out all else.
func origins(urls []string) (all []string) {
	for _, raw := range urls[:min(len(urls), maxURLs)] {
		u, err := url.Parse(raw)
		if err != nil || len(raw) > maxURLLength || u.Host == "" {
			continue
		}
		if u.Scheme == "http" || u.Scheme == "https" {
			all = append(all, u.Scheme+"://"+u.Host)
		}
	}
	return all
}
