package mesh

import (
	"strings"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage/format"
)

// An operator may state at which site a node stands. This file keeps track of who states what.
//
// The statement is an entry of the map, which a restart of either node removes for a while. That is just when dials
// depend on it. So each node stores the statements of the others, and forgets one only once its absence is certain.

const (
	// statedSuffix follows known/<id> in the stored statement of a node.
	statedSuffix = "/site"
	// statementTime is how long an entry may follow the record of its owner across slow lines.
	statementTime = 10 * time.Minute
)

// statement is what a node has last said of its site.
type statement struct {
	site         string // "": it states none
	missingSince Time   // a path has led to the node, and the map has lacked the entry; 0: that is not so
	doubted      bool   // a dial within the site took too long, and no fast path has led to the node since
}

// sameSite reports whether both nodes state a site, and the same one.
func sameSite(a, b *node) bool { return a.stated.site != "" && a.stated.site == b.stated.site }

// otherSite reports whether both nodes state a site, and not the same one.
func otherSite(a, b *node) bool {
	return a.stated.site != "" && b.stated.site != "" && a.stated.site != b.stated.site
}

func (c *Core) siteEntry(n *node) *replicated.Entry {
	return c.table.entries.Get(replicated.Ref{Owner: n.id, Kind: replicated.KindSite})
}

// noteStatement reads an entry that has just entered the map. An invalid name counts as none.
func (c *Core) noteStatement(owner *node, e *replicated.Entry) {
	if e.Kind != replicated.KindSite || e.Key != "" {
		return
	}
	site := string(e.Value)
	if api.CheckSiteName(site) != nil {
		site = ""
	}
	c.setStatement(owner, site)
}

func (c *Core) setStatement(n *node, site string) {
	if n.stated.site == site {
		return
	}
	n.stated = statement{site: site}
	c.table.paths = nil
	var value []byte
	if site != "" {
		value = []byte(site)
	}
	c.persist("known/"+n.id.String()+statedSuffix, value, false)
}

// restoreStatement reads a stored statement, and reports whether key, which follows known/, names one.
func (c *Core) restoreStatement(key string, value []byte) bool {
	name, found := strings.CutSuffix(key, statedSuffix)
	id, err := format.ParseNodeID(name)
	if !found || err != nil || c.table.banned[id] {
		return found
	}
	if id == c.cfg.Self {
		c.own.hasStated = true
		return true
	}
	if n := c.addNode(id); n != nil {
		n.stated.site = string(value)
	}
	return true
}

// withdrawStatement lets a node that has once stated a site say that it does not now. Others need not wait then.
func (c *Core) withdrawStatement() {
	if c.own.hasStated && c.siteEntry(c.self()) == nil {
		c.put(replicated.KindSite, "", nil)
	}
}

// holdsSameMap notes that a neighbor has no entry that is missing here.
func (c *Core) holdsSameMap(n *node) {
	if c.siteEntry(n) == nil {
		c.setStatement(n, "")
	}
}

// tickStatements forgets the sites of nodes that have come back without a statement, as from an old backup.
func (c *Core) tickStatements() {
	for _, n := range c.table.nodes[1:] {
		s := &n.stated
		if s.site == "" {
			continue
		}
		s.doubted = s.doubted && !c.trustedNear(n)
		s.missingSince = c.since(s.missingSince, n.distance.reachable && c.siteEntry(n) == nil)
		if s.missingSince != 0 && c.now.Sub(s.missingSince) >= statementTime {
			c.setStatement(n, "")
		}
	}
}
