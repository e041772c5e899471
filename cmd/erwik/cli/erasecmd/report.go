package erasecmd

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/operate/erase"
	"github.com/erwik/erwik/operate/erase/selection"
	"github.com/erwik/erwik/storage"
)

func describePlan(plan api.ErasePlan) string {
	var b strings.Builder
	fmt.Fprintf(&b, "What goes: %s, %s of comments, and %s of git pushes\n",
		words.Count(plan.Revisions, "revision"), words.Count(plan.Comments, "version"), words.Count(plan.Pushes, "pack"))
	for _, item := range plan.Items {
		fmt.Fprintf(&b, "  %s: %s; %s\n", item.Path, listRevisions(item), describeOutcome(item))
		fmt.Fprintf(&b, "    %d of %s, %s", len(item.Revisions), words.Count(item.Of, "revision"), describeItem(item))
	}
	for _, item := range plan.Commented {
		fmt.Fprintf(&b, "  comments on %s\n    %s, %s", item.Path, words.Count(len(item.Revisions), "version"), describeItem(item))
	}
	fmt.Fprintf(&b, "What else happens:\n  %s\n", strings.Join(plan.Effects, "\n  "))
	fmt.Fprintf(&b, "What an erasure cannot reach:\n  %s\n", strings.Join(plan.Unreachable, "\n  "))
	if plan.Erased {
		b.WriteString(describeBeginning(plan))
	}
	return b.String()
}

func describeBeginning(plan api.ErasePlan) string {
	return fmt.Sprintf("The erasure %s has begun, and the content is hidden. See which nodes have destroyed it: erwik erase ls\n", plan.ID)
}

func describeOutcome(item api.ErasedItem) string {
	switch {
	case item.Restorable:
		return "it stays deleted, and can be restored without what is erased"
	case item.Absent:
		return "it was deleted or renamed before"
	}
	return "the current version " + map[string]string{
		selection.Kept:     "stays as it is",
		selection.Cleaned:  "loses only the text",
		selection.Reverted: "goes back to the revision before",
		selection.Deleted:  "will be deleted",
	}[item.Current]
}

// describeItem returns the details of item, a page or file in the plan of an erasure: the times of its first and last
// affected revision, and then one line for each context in which the text was found.
func describeItem(item api.ErasedItem) string {
	text := strings.Join(slices.Compact([]string{cli.LocalTime(item.First), cli.LocalTime(item.Last)}), " to ")
	if item.Binary {
		text += ", a binary file"
	}
	text += "\n" + describeMatches(item.Matches)
	if item.MoreMatches > 0 {
		text += fmt.Sprintf("    %5d × in other surroundings\n", item.MoreMatches)
	}
	return text
}

func describeMatches(all []api.ErasedMatch) string {
	var b strings.Builder
	for _, m := range all {
		fmt.Fprintf(&b, "    %5d × %s", m.Count, m.Surrounding)
		if m.InWord {
			b.WriteString("  (in a longer word)")
		}
		if m.InSummary {
			b.WriteString("  (in a summary)")
		}
		b.WriteString("\n")
	}
	return b.String()
}

// describeChoices returns the hints printed below the preview of "erase text": the flags, such as --whole-words, with
// which the user can exclude some matches. It returns "" if the erasure has already begun, or is of another kind.
func describeChoices(plan api.ErasePlan, request api.EraseRequest) string {
	if plan.Erased || request.Kind != api.EraseText {
		return ""
	}
	text := "What you can leave out:\n"
	if len(plan.LongerWords) > 0 && !request.WholeWords {
		longer := api.Map(plan.LongerWords, func(m api.ErasedMatch) string { return m.Surrounding })
		text += "  longer words, with --whole-words: " + words.List(longer) + "\n"
	}
	if len(plan.BinaryFiles) > 0 && !request.SkipBinary {
		text += "  binary files, with --skip-binary: " + words.List(plan.BinaryFiles) + "\n"
	}
	return text + "  any page or file, with --except PATH\n"
}

func describeCancellation(plan api.CancelPlan) string {
	var b strings.Builder
	e := plan.Erasure
	fmt.Fprintf(&b, "%s erased %s on %s. The reason: %s\n", e.By, words.Count(e.Commits, "commit"), cli.LocalTime(e.Time), words.OrDash(e.Reason))
	fmt.Fprintf(&b, "What gets its content back:\n  pages and files: %s\n  comments: %d\n", words.OrDash(words.List(plan.Restored)), plan.Comments)
	if len(plan.Merged) > 0 {
		fmt.Fprintf(&b, "What was changed or renamed since, and may get a conflict; see erwik conflicts:\n  %s\n", strings.Join(plan.Merged, "\n  "))
	}
	if len(plan.Unchanged) > 0 {
		fmt.Fprintf(&b, "What stays as it is, because it was deleted or erased since:\n  %s\n", strings.Join(plan.Unchanged, "\n  "))
	}
	fmt.Fprintf(&b, "What else happens:\n  %s\n", strings.Join(plan.Effects, "\n  "))
	if e.Cancelled {
		fmt.Fprintf(&b, "The erasure %s is cancelled.\n", e.ID)
	}
	return b.String()
}

func listRevisions(item api.ErasedItem) string {
	return words.List(api.Map(item.Revisions, func(h storage.Hash) string { return cli.ShortHash(&h) }))
}

func printErasures(c cli.Call, all []api.Erasure) error {
	err := cli.PrintItems(c, all, "ID\tTIME\tBY\tNODE\tKIND\tCOMMITS\tSTATE\tREASON", func(e api.Erasure) []string {
		state := "not done"
		switch {
		case e.Cancelled:
			state = "cancelled"
		case e.Revoked:
			state = "revoked"
		case e.Done && needsReview(e):
			state = "done, but see below"
		case e.Done:
			state = "done"
		}
		return []string{e.ID, cli.LocalTime(e.Time), e.By, e.Node, e.Kind, strconv.Itoa(e.Commits), state, e.Reason}
	})
	if err != nil || c.JSON {
		return err
	}
	for _, e := range all {
		if rest := append(courseOf(e), remainsOf(e)...); len(rest) > 0 {
			fmt.Fprintf(c.Stdout, "\n%s:\n  %s\n", e.ID, strings.Join(rest, "\n  "))
		}
	}
	return nil
}

// needsReview reports whether the content removed by the erasure e may survive in places that a person must check: in
// edits that arrived after the erasure, or in unsaved drafts of collaborative editing sessions.
func needsReview(e api.Erasure) bool {
	return len(e.Review) > 0 || slices.ContainsFunc(e.Nodes, func(n api.ErasureNode) bool { return len(n.Unsaved) > 0 })
}

// courseOf returns lines about what has happened to the erasure e since its preview: a cancellation that came too late,
// and copies of the content that arrived afterwards. A revoked erasure has no such lines.
func courseOf(e api.Erasure) (lines []string) {
	if e.Revoked {
		return nil
	}
	if e.UpheldBy != "" {
		lines = append(lines, "its cancellation has no effect, because "+e.UpheldBy+" had confirmed it")
	}
	for _, item := range e.Pending {
		lines = append(lines, "the confirmation also takes late copies in "+cmp.Or(item.Path, "erased pages or comments")+": "+listRevisions(item))
	}
	for _, item := range e.LateCopies {
		lines = append(lines, "it also took late copies in "+cmp.Or(item.Path, "erased pages, comments or pushes")+": "+listRevisions(item))
	}
	return lines
}

// remainsOf returns one line for each place that may still have the content of the erasure e: nodes that have not
// finished, git mirrors, unsaved drafts, older backups and late edits.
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
		case len(n.Mirrors) > 0:
			lines = append(lines, "the mirror "+words.List(n.Mirrors)+" of "+n.Name+" may still have it. If that lasts, "+erase.MirrorAdvice)
		case n.State != api.ErasureDone:
			lines = append(lines, n.Name+" has not finished yet")
		}
		if len(n.Unsaved) > 0 {
			lines = append(lines, "people were writing "+words.List(n.Unsaved)+" together at "+n.Name+", and their unsaved text had it; "+erase.UnsavedAdvice)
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
