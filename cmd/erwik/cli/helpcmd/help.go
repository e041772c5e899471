package helpcmd

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
)

// Overview is the help of erwik itself. TestOverview keeps it complete, and within one screen.
const Overview = `erwik is a wiki that runs as a mesh. To start one: erwik serve --data wiki

The wiki:
  serve                         Run a node, which serves the wiki
  page, file, search, task      Read, edit and find pages, files and tasks
  import, export, folder        Bring content in, take it out, or sync a folder
  conflicts, erase              Resolve conflicts; take text out of the history
  settings, mail, webhook, mcp  Set up the wiki; connect programs and AI agents
People:
  login, logout                 Keep your token here
  user, group, access, logins   Close the wiki; say who may read and write
Nodes:
  status, doctor                Show a node's state; find its problems
  backup, restore, repair       Copy a node to a file, and bring it back
  token, network, carry         Add nodes; see the mesh; sync by USB stick
  lab, farm                     Try a mesh in one process; host many wikis
Services:
  service, topic, kv, robin     Run programs; give them messages, data and DNS
  credit, id, trust, policy     Share hosts with others, and charge for calls
  run, redeploy, ps, logs, stop, rollback, volume   Short for: service run, …
More (to list the guides: erwik help manual; to search them: erwik help WORD):
  help, version, completion     Try: erwik help page put
Commands ask the node at --node or ERWIK_NODE, with --data DIR, ERWIK_EDIT_TOKEN
or else your login. See: erwik help credentials, erwik help variables
`

// Variables describes the environment variables that commands read. "erwik help variables" and docs/reference/cli.md print it.
const Variables = `Commands read these variables:

  ERWIK_NODE          URL of the node (--node); default http://127.0.0.1:8000
  ERWIK_EDIT_TOKEN    a user's token or the edit token, if the node needs one
  ERWIK_AUTHOR        your name in the history (--author)
  ERWIK_DATA          data directory of the node; see: erwik help credentials
  ERWIK_OPERATOR_KEY  operator key, if the data directory is on another machine

Each flag of "erwik serve" has a variable too: ERWIK_ and the name of the flag,
such as ERWIK_BACKUP_DIR for --backup-dir.`

// Add gives root the commands help and completion, and gives all commands their examples and the layout of their help.
// Call it after the last command has been added. shortNames lists the subcommands of "erwik service" that also exist at
// the top level, and so need examples in both places.
func Add(root *cobra.Command, shortNames []string) {
	root.AddCommand(
		&cobra.Command{Use: "credentials", Long: cli.CredentialRule},
		&cobra.Command{Use: "variables", Long: Variables},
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
		fmt.Fprint(c.OutOrStdout(), Overview)
	})
}

// addGuides extends "erwik help" to cover the built-in manual. If the argument is not a command, help prints the guide
// of that name, or else searches all guides. Below the help of a command, it names the sections that match best.
func addGuides(root *cobra.Command) {
	root.InitDefaultHelpCmd()
	help, _, err := root.Find([]string{"help"})
	if err != nil || help == root {
		return
	}
	help.Use = "help [command | guide | words]"
	help.Long = "Print the help of a command, or a guide of the manual.\n\"erwik help manual\" lists the guides. " +
		"Other words are searched for in all of them."
	help.Run = nil
	help.RunE = func(c *cobra.Command, args []string) error {
		topic, rest, err := root.Find(args)
		if err != nil || len(rest) > 0 {
			return printGuide(c.OutOrStdout(), root, strings.Join(args, " "))
		}
		topic.InitDefaultHelpFlag()
		if err := topic.Help(); err != nil {
			return err
		}
		return printRelated(c.OutOrStdout(), strings.Join(args, " "))
	}
}

// usage returns the help of c below its description: synopsis, examples, guide, subcommands, flags, and the order of
// credentials.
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
	sections = append(sections, FlagSections(cli.ListedFlags(c))...)
	sections = append(sections, credentialSection(c)...)
	if c.HasAvailableSubCommands() {
		sections = append(sections, fmt.Sprintf("Use \"%s [command] --help\" for more information about a command.\n", c.CommandPath()))
	}
	return strings.Join(sections, "\n")
}

// credentialSection returns the part of the help of c that says where c looks for a credential, or nil if c sends none.
func credentialSection(c *cobra.Command) []string {
	order, sends := c.Annotations[cli.OrderAnnotation]
	if !sends {
		return nil
	}
	return []string{"Sends the first credential of these (see: erwik help credentials):\n  " + order + "\n"}
}
