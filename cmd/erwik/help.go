package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// overview is the help of erwik itself. TestOverview keeps it complete, and within one screen.
const overview = `erwik is a wiki that runs as a mesh. To start one: erwik serve --data wiki

The wiki:
  serve                         Run a node, which serves the wiki
  page, file, search, task      Read, edit and find pages, files and tasks
  import, export, folder        Bring content in, take it out, or sync a folder
  conflicts, erase              Resolve conflicts; take text out of the history
  settings, mail, webhook, mcp  Set up the wiki; connect programs and AI agents
People:
  login, logout, together       Keep your token here; allow writing together
  user, group, access, logins   Manage accounts, and who may read and write
Nodes:
  status, doctor                Show a node's state; find its problems
  backup, restore, repair       Copy a node to a file, and bring it back
  token, network, carry         Add nodes; see the mesh; sync by USB stick
  lab, farm                     Try a mesh in one process; host many wikis
Services:
  service, topic, kv, robin     Run programs; give them messages, data and DNS
  credit, id, trust, policy     Share hosts with others, and charge for calls
  run, redeploy, ps, logs, stop, rollback, volume   Short for: service run, …
More (to list the guides: erwik help manual):
  help, version, completion     Try: erwik help page put
Commands ask the node at --node or ERWIK_NODE, with --data DIR, ERWIK_EDIT_TOKEN
or else your login. See: erwik help credentials, erwik help variables
`

const variablesHelp = `Commands read these variables:

  ERWIK_NODE          URL of the node (--node); default http://127.0.0.1:8000
  ERWIK_EDIT_TOKEN    a user's token or the edit token, if the node needs one
  ERWIK_AUTHOR        your name in the history (--author)
  ERWIK_DATA          data directory of the node; see: erwik help credentials
  ERWIK_OPERATOR_KEY  operator key, if the data directory is on another machine

Each flag of "erwik serve" has a variable too: ERWIK_ and the name of the flag,
such as ERWIK_BACKUP_DIR for --backup-dir.`

// addHelp completes the help of all commands. It comes after the last one has been added.
func addHelp(root *cobra.Command, shortNames []string) {
	root.AddCommand(
		&cobra.Command{Use: "credentials", Long: credentialRule},
		&cobra.Command{Use: "variables", Long: variablesHelp},
	)
	root.InitDefaultCompletionCmd()
	addGuides(root)
	addExamples(root, shortNames)
	root.SetUsageFunc(func(c *cobra.Command) error {
		_, err := io.WriteString(c.OutOrStderr(), usage(c))
		return err
	})
	ofCommand := root.HelpFunc()
	root.SetHelpFunc(func(c *cobra.Command, args []string) {
		if c.HasParent() {
			ofCommand(c, args)
			return
		}
		fmt.Fprint(c.OutOrStdout(), overview)
	})
}

// addGuides lets "erwik help" print a guide where no command has the name, and fail where neither has.
func addGuides(root *cobra.Command) {
	root.InitDefaultHelpCmd()
	help, _, err := root.Find([]string{"help"})
	if err != nil || help == root {
		return
	}
	help.Use = "help [command | guide]"
	help.Long = "Print the help of a command, or a guide of the manual.\n\"erwik help manual\" lists the guides."
	help.Run = nil
	help.RunE = func(c *cobra.Command, args []string) error {
		topic, rest, err := root.Find(args)
		if err != nil || len(rest) > 0 {
			return printGuide(c.OutOrStdout(), root, strings.Join(args, " "))
		}
		topic.InitDefaultHelpFlag()
		return topic.Help()
	}
}

// usage returns what follows the description in a command's help.
func usage(c *cobra.Command) string {
	synopsis := "Usage:\n"
	if c.Runnable() {
		synopsis += "  " + c.UseLine() + "\n"
	}
	if c.HasAvailableSubCommands() {
		synopsis += "  " + c.CommandPath() + " [command]\n"
	}
	sections := []string{synopsis, "Examples:\n" + c.Example + "\n"}
	sections = append(sections, guideSection(c)...)
	sections = append(sections, commandSections(c)...)
	sections = append(sections, flagSections(c.LocalFlags())...)
	sections = append(sections, credentialSection(c)...)
	if c.HasAvailableSubCommands() {
		sections = append(sections, fmt.Sprintf("Use \"%s [command] --help\" for more information about a command.\n", c.CommandPath()))
	}
	return strings.Join(sections, "\n")
}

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

// addCommandGroup adds subcommands that the help lists under a title.
func addCommandGroup(parent *cobra.Command, title string, children ...*cobra.Command) {
	parent.AddGroup(&cobra.Group{ID: title, Title: title})
	for _, child := range children {
		child.GroupID = title
	}
	parent.AddCommand(children...)
}

// groupAnnotation is the key of a flag's annotation that has the title of its group.
const groupAnnotation = "group"

// addFlagGroup adds the flags that define makes. The help lists them under a title, in their order.
func addFlagGroup(all *pflag.FlagSet, title string, define func(*pflag.FlagSet)) {
	group := unsortedFlags()
	define(group)
	group.VisitAll(func(f *pflag.Flag) { f.Annotations = map[string][]string{groupAnnotation: {title}} })
	all.SortFlags = false
	all.AddFlagSet(group)
}

func unsortedFlags() *pflag.FlagSet {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.SortFlags = false
	return flags
}

// flagSections lists the flags of each group.
func flagSections(all *pflag.FlagSet) (sections []string) {
	var titles []string
	groups := map[string]*pflag.FlagSet{}
	all.VisitAll(func(f *pflag.Flag) {
		title := "Flags"
		if group := f.Annotations[groupAnnotation]; group != nil {
			title = group[0]
		}
		if groups[title] == nil {
			titles = append(titles, title)
			groups[title] = unsortedFlags()
		}
		groups[title].AddFlag(f)
	})
	for _, title := range titles {
		sections = append(sections, title+":\n"+groups[title].FlagUsages())
	}
	return sections
}

// credentialSection says where a command looks for a credential, if it sends one.
func credentialSection(c *cobra.Command) []string {
	order, sends := c.Annotations[orderAnnotation]
	if !sends {
		return nil
	}
	return []string{"Sends the first credential of these (see: erwik help credentials):\n  " + order + "\n"}
}
