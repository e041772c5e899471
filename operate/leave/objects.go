package leave

import (
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/storage"
)

// objectSearch is how far other nodes have confirmed the objects and deployed programs of this one.
type objectSearch struct {
	left        []blob.ID
	holders     []storage.NodeID // have read some of the others
	lacking     []storage.NodeID // have none of left
	isBeingRead bool             // a node has not said yet which of left it has
}

// note takes the reply to a question for o.left. A node that lacks commits may not know a pin, and would evict its copy.
func (o *objectSearch) note(r reply) {
	if !r.isCurrent() || len(o.left) == 0 {
		return
	}
	if r.isReading() {
		o.isBeingRead = true
		return
	}
	if len(r.Read.Lacks) < len(o.left) {
		o.holders = append(o.holders, r.peer.Node)
	}
	o.lacking = append(o.lacking, r.peer.Node)
	o.left = api.Map(r.Read.Lacks, func(i int) blob.ID { return o.left[i] })
}

func (s *Service) judgeObjects(o objectSearch) api.Reliance {
	result := api.Reliance{On: o.holders}
	if len(o.left) > 0 && !o.isBeingRead { // or else Check says that a node reads
		result.OnlyHere = append(result.OnlyHere, s.cfg.Blobs.Unconfirmed(o.left, o.lacking, WaitOrCheck))
	}
	return result
}
