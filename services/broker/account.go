package broker

import (
	"context"
	"fmt"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/services/broker/journal"
	"github.com/erwik/erwik/services/broker/retain"
	"github.com/erwik/erwik/storage"
)

// This file answers for the broker's data, to doctor and to backups.

// repair checks and repairs kept messages. It may wait for slow nodes, so it does not share the loop of tidy.
func (b *Broker) repair(ctx context.Context) {
	for task.Sleep(ctx, tidyEvery) {
		b.kept.Maintain(ctx)
	}
}

// CheckKept brings KeptFindings up to date.
func (b *Broker) CheckKept(ctx context.Context) {
	b.checkFlows(ctx)
	b.kept.Check(ctx)
}

// KeptFindings reports on kept messages, and on jobs that flows have not done.
func (b *Broker) KeptFindings() []api.Finding { return append(b.kept.Findings(), b.flowFindings()...) }

// CheckUpstream brings UpstreamFindings up to date.
func (b *Broker) CheckUpstream(ctx context.Context) { b.bus.CheckUpstream(ctx) }

// UpstreamFindings reports on the NATS upstream, if there is one.
func (b *Broker) UpstreamFindings() []api.Finding { return b.bus.UpstreamFindings() }

// Unattended reports the kept messages in the folder of a node that runs no broker.
func Unattended(dir string) []api.Finding {
	patterns, err := retain.Patterns(dir)
	f := api.Finding{Level: api.LevelNote, About: "kept messages", Do: "start the node with --nats or --runtime, or delete " + dir}
	switch {
	case err != nil:
		f.Level, f.Text, f.Do = api.LevelAct, err.Error(), "check the disk"
	case len(patterns) == 0:
		return nil
	default:
		f.Text = "this node runs no broker, so it neither replays nor checks those that it holds: " + words.List(distinct(patterns))
	}
	return []api.Finding{f}
}

func distinct(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }

// Supplement adds the kept messages in a folder to a backup if they are wanted, and says which it lacks.
// running is the broker that uses the folder, or nil.
func Supplement(to *storage.Supplement, store *storage.Store, running *Broker, dir string, wanted bool) error {
	patterns, err := keptPatterns(store)
	if err != nil {
		return err
	}
	if !wanted {
		held, err := retain.Patterns(dir)
		lack(to, distinct(append(held, patterns...)), "kept messages are included only with --messages or --backup-messages")
		return err
	}
	journals, err := audit(running, dir, store.Node())
	if err != nil {
		return err
	}
	intact := storage.BackupItem{Kind: "kept message"}
	damaged := storage.BackupItem{Kind: "kept message", Why: "damaged or missing on this node's disk"}
	for _, j := range journals {
		to.Messages = append(to.Messages, j.Files...)
		if j.Pattern == "" { // nothing can read it
			j.Pattern, j.Damaged, j.Entries = "an unknown subject", j.Damaged+j.Entries, 0
		}
		count(&intact, j.Pattern, j.Entries)
		count(&damaged, j.Pattern, j.Damaged)
	}
	if intact.Count > 0 {
		to.Holds = append(to.Holds, intact)
	}
	if damaged.Count > 0 {
		to.Lacks = append(to.Lacks, damaged)
	}
	others, err := otherKeepers(store)
	if others > 0 {
		why := fmt.Sprintf("it has only the messages on this node, and %s may hold more; back up each broker", words.Count(others, "other node"))
		lack(to, patterns, why)
	}
	return err
}

// audit asks a running broker, because it knows of later messages than the index on the disk.
func audit(running *Broker, dir string, self storage.NodeID) ([]retain.Journal, error) {
	if running != nil {
		return running.kept.Audit()
	}
	return retain.Audit(dir, self)
}

func count(item *storage.BackupItem, pattern string, messages uint64) {
	if messages > 0 {
		item.Count += int(messages)
		item.Names = distinct(append(item.Names, pattern))
	}
}

func lack(to *storage.Supplement, patterns []string, why string) {
	if len(patterns) > 0 {
		to.Lacks = append(to.Lacks, storage.BackupItem{Kind: "kept subject", Count: len(patterns), Names: patterns, Why: why, Expected: true})
	}
}

func keptPatterns(store *storage.Store) ([]string, error) {
	table := record.Open[journal.Limits](store, ruleRecords)
	defer table.Close()
	rules, err := table.All()
	return api.Map(rules, func(r record.Record[journal.Limits]) string { return r.Key }), err
}

func otherKeepers(store *storage.Store) (count int, err error) {
	table := record.Open[struct{}](store, keeperRecords)
	defer table.Close()
	for _, node := range store.Members() {
		r, err := table.Get(node.String())
		if err != nil {
			return 0, err
		}
		if node != store.Node() && !r.Deleted {
			count++
		}
	}
	return count, nil
}
