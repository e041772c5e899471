package helpcmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// commandSections returns the parts of the help of c that list its subcommands: one for each group from
// [AddCommandGroup], and then one for the subcommands that are in no group.
func commandSections(c *cobra.Command) (sections []string) {
	for _, group := range append(slices.Clone(c.Groups()), &cobra.Group{Title: "Available Commands"}) {
		var lines strings.Builder
		for _, sub := range c.Commands() {
			if sub.GroupID == group.ID && sub.IsAvailableCommand() {
				fmt.Fprintf(&lines, "  %-*s %s\n", sub.NamePadding(), sub.Name(), sub.Short)
			}
		}
		if lines.Len() > 0 {
			sections = append(sections, group.Title+":\n"+lines.String())
		}
	}
	return sections
}

// AddCommandGroup adds children as subcommands to parent, whose help lists them together under title.
func AddCommandGroup(parent *cobra.Command, title string, children ...*cobra.Command) {
	parent.AddGroup(&cobra.Group{ID: title, Title: title})
	for _, child := range children {
		child.GroupID = title
	}
	parent.AddCommand(children...)
}

// GroupAnnotation is a key in the Annotations of a flag. Its value is the title under which the help lists the flag.
const GroupAnnotation = "group"

// AddFlagGroup calls define, and adds the flags that it declares to all. The help lists them under title, in the order
// of their declaration, so that the important ones can come first.
func AddFlagGroup(all *pflag.FlagSet, title string, define func(*pflag.FlagSet)) {
	group := UnsortedFlags()
	define(group)
	group.VisitAll(func(f *pflag.Flag) { f.Annotations = map[string][]string{GroupAnnotation: {title}} })
	all.SortFlags = false
	all.AddFlagSet(group)
}

// UnsortedFlags returns an empty set of flags that prints them in the order in which they were added, not by name.
func UnsortedFlags() *pflag.FlagSet {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.SortFlags = false
	return flags
}

// FlagSections returns the help for the flags in all, as one titled section for each group from [AddFlagGroup]. Flags
// that are in no group stand under "Flags".
func FlagSections(all *pflag.FlagSet) (sections []string) {
	var titles []string
	groups := map[string]*pflag.FlagSet{}
	all.VisitAll(func(f *pflag.Flag) {
		title := "Flags"
		if group := f.Annotations[GroupAnnotation]; group != nil {
			title = group[0]
		}
		if groups[title] == nil {
			titles = append(titles, title)
			groups[title] = UnsortedFlags()
		}
		groups[title].AddFlag(f)
	})
	for _, title := range titles {
		sections = append(sections, title+":\n"+FlagLines(groups[title]))
	}
	return sections
}

// FlagLines returns the help for flags, with a switch as --json, where pflag would print --json[=true|false].
func FlagLines(flags *pflag.FlagSet) string {
	shown := UnsortedFlags()
	flags.VisitAll(func(f *pflag.Flag) {
		plain := *f
		if f.Value.Type() == "bool" {
			plain.Value = plainSwitch{f.Value}
		}
		shown.AddFlag(&plain)
	})
	return shown.FlagUsages()
}

// plainSwitch hides the method IsBoolFlag, for which pflag prints the two values.
type plainSwitch struct{ pflag.Value }
