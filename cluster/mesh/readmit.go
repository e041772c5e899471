package mesh

import "github.com/erwik/erwik/storage/format"

// readmitAfter is how long neighbors get to bring back an admission before it counts as lost.
const readmitAfter = silence * beatEvery

// Readmit asks the shell to admit a node by a commit, and then to call Admit. It is repeated until then.
type Readmit struct {
	Node format.NodeID
	Name string
}

// tickReadmit repeats admissions whose commit was lost with this node's disk before any other node had it.
// The signature in the newcomer's record proves them. Without the commit, nobody would pull its logs.
func (c *Core) tickReadmit() {
	for _, n := range c.table.nodes[1:] {
		switch r := n.record; {
		case r == nil || r.Sponsor != c.cfg.Self || c.table.admitted[n.id]:
			n.readmitAt = 0
		case n.readmitAt == 0:
			n.readmitAt = c.now.Add(readmitAfter)
		case c.now >= n.readmitAt:
			n.readmitAt = 0
			if c.cfg.Verify(c.cfg.Self, AdmissionBytes(n.id), &r.Admission) {
				c.out.Readmit = append(c.out.Readmit, Readmit{n.id, r.Name})
			}
		}
	}
}
