package broker

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/services/broker/retain"
	"github.com/erwik/erwik/storage"
)

// Orphans are kept messages whose node is no longer a member. Its cursors have gone with it, so nobody knows which of
// them are done, and only an admin has them sent again.

// ForgetWarning says what becomes of the jobs of a node that is removed. It is empty for a node that has never kept
// messages. The broker need not run.
func ForgetWarning(store *storage.Store, node storage.NodeID) string {
	table := record.Open[struct{}](store, keeperRecords)
	defer table.Close()
	if r, err := table.Get(node.String()); err == nil && r.Deleted {
		return ""
	}
	return "jobs of flows that it has received and not done stay undone. Once it is forgotten, " +
		"finish them with  erwik topic resend SERVICE --orphans  at the nodes whose doctor names them"
}

// orphans returns the copies on this node that may hold orphans for the flow.
func (f *flow) orphans() []retain.Own {
	return overlapping(f.b.kept.Orphans(f.b.cfg.Mesh.CountedMembers()), f.On)
}

// orphansKey is the key of the flow's record among the resentRecords.
func (f *flow) orphansKey() string { return "orphans " + f.Service + " " + f.On }

func (f *flow) orphanFindings(ctx context.Context) []api.Finding {
	copies := f.orphans()
	if len(copies) == 0 {
		return nil
	}
	table := record.Open[retain.Cursor](f.b.cfg.Store, resentRecords)
	defer table.Close()
	resent, err := table.Get(f.orphansKey())
	count := 0
	for _, c := range copies {
		for range entries(ctx, c.Read(resent.Value[c.ID]), c.Stats().Last, f.On) {
			count++
		}
	}
	messages := words.Count(count, "message")
	if err != nil || ctx.Err() != nil {
		messages = "messages"
	} else if count == 0 {
		return nil
	}
	return []api.Finding{flowFinding(api.LevelNote, f.Service,
		fmt.Sprintf("this node has a copy of %s of %s that a removed node received, and may not have done", messages, f.On),
		fmt.Sprintf("to have them all done, perhaps a second time, run here:  erwik topic resend %s --orphans", f.Service))}
}

// resendOrphans handles the orphans on this node, one after the other, unless that has been done at some node.
func (f *flow) resendOrphans(ctx context.Context) (result api.Resent, err error) {
	table := record.Open[retain.Cursor](f.b.cfg.Store, resentRecords)
	defer table.Close()
	stored, err := table.Get(f.orphansKey())
	if err != nil {
		return result, err
	}
	after := retain.Cursor{}
	maps.Copy(after, stored.Value)
	copies := f.orphans()
	if len(copies) == 0 {
		result.Warnings = []string{"this node has no copy of a removed node's messages of " + f.On + "; try the other nodes"}
	}
	if slices.ContainsFunc(copies, func(c retain.Own) bool { return len(c.Gaps()) > 0 }) {
		result.Warnings = []string{"this node's copy lacks some messages; see erwik doctor"}
	}
	for _, c := range copies {
		for e := range entries(ctx, c.Read(after[c.ID]), c.Stats().Last, f.On) {
			done, err := f.handleKept(ctx, c.ID, e)
			if err != nil { // ctx has ended
				break
			}
			if done {
				result.Done++
			} else {
				result.Failed++
			}
			after[c.ID] = e.Sequence
		}
	}
	if result.Done+result.Failed > 0 {
		err = table.Put(f.b.ctx, f.orphansKey(), after)
	}
	return result, errors.Join(err, ctx.Err())
}
