package helpcmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// commandSections lists the subcommands of each group, and then those without one.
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

// AddCommandGroup adds subcommands that the help lists under a title.
func AddCommandGroup(parent *cobra.Command, title string, children ...*cobra.Command) {
	parent.AddGroup(&cobra.Group{ID: title, Title: title})
	for _, child := range children {
		child.GroupID = title
	}
	parent.AddCommand(children...)
}

// GroupAnnotation is the key of a flag's annotation that has the title of its group.
const GroupAnnotation = "group"

// AddFlagGroup adds the flags that define makes. The help lists them under a title, in their order.
func AddFlagGroup(all *pflag.FlagSet, title string, define func(*pflag.FlagSet)) {
	group := UnsortedFlags()
	define(group)
	group.VisitAll(func(f *pflag.Flag) { f.Annotations = map[string][]string{GroupAnnotation: {title}} })
	all.SortFlags = false
	all.AddFlagSet(group)
}

func UnsortedFlags() *pflag.FlagSet {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.SortFlags = false
	return flags
}

// FlagSections lists the flags of each group.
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
		sections = append(sections, title+":\n"+groups[title].FlagUsages())
	}
	return sections
}
