package access

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// operator stands in the audit log for whoever used the operator key.
const operator = "operator"

// note describes a change. It is saved in the same signed commit, so the audit log misses none.
func note(by route.Identity, format string, args ...any) record.Note {
	return record.Note{Author: cmp.Or(by.Name, operator), Message: fmt.Sprintf("%.1000s", fmt.Sprintf(format, args...))}
}

// Audit lists the changes made on all nodes, the newest first, behind the first skip ones.
func (d *Directory) Audit(skip, limit int) (entries []api.AuditEntry, more bool, err error) {
	var all []storage.Revision
	err = d.cfg.Store.RecordCommits(RecordPrefix, func(r storage.Revision, _ []byte) error {
		if r.Message != "" { // not a copy
			all = append(all, r)
		}
		return nil
	})
	slices.SortFunc(all, func(a, b storage.Revision) int {
		return cmp.Or(cmp.Compare(b.Committer.Time, a.Committer.Time), cmp.Compare(b.Arrival, a.Arrival))
	})
	all = all[min(skip, len(all)):]
	return api.Map(all[:min(limit, len(all))], func(r storage.Revision) api.AuditEntry {
		return api.AuditEntry{Time: r.Committer.When().UTC(), Actor: r.Author.Name, Node: r.Committer.Name, Action: r.Message, Banned: r.Revoked}
	}), len(all) > limit, err
}

// Findings returns what an admin should settle after a partition, a ban or a join.
func (d *Directory) Findings() (all []api.Finding) {
	add := func(level, text, remedy string) {
		all = append(all, api.Finding{Level: level, About: "access", Text: text, Do: remedy})
	}
	s, err := d.current()
	rules, rulesErr := d.Rules()
	if err := cmp.Or(err, rulesErr); err != nil {
		add(api.LevelAct, err.Error(), "restart the node")
		return all
	}
	if len(s.awaited) > 0 {
		add(api.LevelAct, "this node serves nothing until it has the access rules",
			"wait; if the node that it joined is lost, join another with a new token")
	}
	for _, name := range slices.Sorted(maps.Keys(s.userNames)) {
		if ids := s.userNames.matching(name); len(ids) > 1 {
			add(api.LevelNote, "several users are called "+name, "rename one: erwik user set "+s.userName(ids[0])+" --name NAME")
		}
	}
	for _, r := range rules {
		for _, warning := range r.Warnings {
			add(api.LevelNote, warning, "see: erwik access ls")
		}
	}
	return all
}
