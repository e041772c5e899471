package main

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/operate/erase"
	"github.com/erwik/erwik/internal/operate/erase/selection"
	"github.com/erwik/erwik/storage"
)

func describePlan(plan api.ErasePlan) string {
	outcomes := map[string]string{
		selection.Kept:     "stays as it is",
		selection.Cleaned:  "loses only the text",
		selection.Reverted: "goes back to the revision before",
		selection.Deleted:  "is deleted",
	}
	var b strings.Builder
	fmt.Fprintf(&b, "What goes: %s, %s of comments, and %s of git pushes\n",
		words.Count(plan.Revisions, "revision"), words.Count(plan.Comments, "version"), words.Count(plan.Pushes, "pack"))
	for _, item := range plan.Items {
		fmt.Fprintf(&b, "  %s: %s; the current version %s\n", item.Path, listRevisions(item), outcomes[item.Current])
	}
	fmt.Fprintf(&b, "What else happens:\n  %s\n", strings.Join(plan.Effects, "\n  "))
	fmt.Fprintf(&b, "What an erasure cannot reach:\n  %s\n", strings.Join(plan.Unreachable, "\n  "))
	if plan.Erased {
		fmt.Fprintf(&b, "The erasure %s has begun, and the content is hidden. See which nodes have destroyed it: erwik erase ls\n", plan.ID)
	}
	return b.String()
}

func listRevisions(item api.ErasedItem) string {
	return words.List(api.Map(item.Revisions, func(h storage.Hash) string { return shortHash(&h) }))
}

func printErasures(c adminCall, all []api.Erasure) error {
	err := printItems(c, all, "ID\tTIME\tBY\tNODE\tKIND\tCOMMITS\tSTATE\tREASON", func(e api.Erasure) []string {
		state := "not done"
		switch {
		case e.Revoked:
			state = "revoked"
		case e.Done && len(e.Review) > 0:
			state = "done, but see below"
		case e.Done:
			state = "done"
		}
		return []string{e.ID, localTime(e.Time), e.By, e.Node, e.Kind, strconv.Itoa(e.Commits), state, e.Reason}
	})
	if err != nil || c.json {
		return err
	}
	for _, e := range all {
		if rest := remainsOf(e); len(rest) > 0 {
			fmt.Fprintf(c.stdout, "\n%s:\n  %s\n", e.ID, strings.Join(rest, "\n  "))
		}
	}
	return nil
}

// remainsOf says where the content of an erasure may still be.
func remainsOf(e api.Erasure) (lines []string) {
	for _, n := range e.Nodes {
		switch {
		case n.State == api.ErasureHeld:
			lines = append(lines, n.Name+" only hides it, until its operator runs: erwik erase confirm "+e.ID)
		case n.Carried:
			lines = append(lines, n.Name+" may still have it, until a stick from there says otherwise")
		case n.State == api.ErasureUnknown:
			lines = append(lines, n.Name+" is away, and may still have it")
		case n.Problem != "":
			lines = append(lines, n.Name+" cannot finish: "+n.Problem)
		case n.State != api.ErasureDone:
			lines = append(lines, n.Name+" has not finished yet")
		}
		for _, file := range n.Backups {
			lines = append(lines, n.Name+" has an older backup: "+file)
		}
	}
	if len(e.Review) > 0 {
		lines = append(lines, "these late edits may still have it: "+erase.ListEdits(e.Review), erase.ReviewAdvice(e.Kind))
	}
	return lines
}
