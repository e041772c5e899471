package helpcmd

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/docs"
	"github.com/erwik/erwik/internal/lib/manual"
)

// manualTopic is the argument of "erwik help" that lists the guides.
const manualTopic = "manual"

// printGuide writes the named guide of the built-in manual to w. name may be a topic such as "mesh", a section such as
// "mesh.md#add-a-node", which is how guides link to each other, or "manual" for the list of guides. Any other name is
// searched for in the manual.
func printGuide(w io.Writer, root *cobra.Command, name string) error {
	if name == manualTopic {
		_, err := io.WriteString(w, guideList(root))
		return err
	}
	file, anchor, _ := strings.Cut(name, "#")
	topic := manual.Topic(file)
	if _, found := manual.Read(docs.Files(), topic); !found {
		return printMatches(w, name)
	}
	text := manual.Text(docs.Files(), topic, strings.ToLower(anchor))
	if text == "" {
		return cli.Usage(fmt.Errorf("help %q: the guide has no such section; see %s", name, manual.Command(topic)))
	}
	_, err := io.WriteString(w, text)
	return err
}

// printMatches writes the sections of the manual that match query to w, each with the command that prints its section.
// A query that finds nothing is a usage error.
func printMatches(w io.Writer, query string) error {
	matches, more := manual.NewSearcher(docs.Files()).Search(query)
	if len(matches) == 0 {
		return cli.Usage(fmt.Errorf("help %q: unknown command, and no section of the manual matches; "+
			"see erwik help, or erwik help manual for the guides", query))
	}
	text := matchList(matches, "")
	if more {
		text += "More sections match. The best come first.\n"
	}
	_, err := io.WriteString(w, text)
	return err
}

// relatedSections is how many sections of the manual "erwik help" names below the help of a command.
const relatedSections = 3

// printRelated writes the sections of the manual that best match words, the name of a command, to w. Somebody who types
// "erwik help service logs" may want a guide, and not the flags. It writes nothing if no section matches.
func printRelated(w io.Writer, words string) error {
	matches, _ := manual.NewSearcher(docs.Files()).Search(words)
	matches = slices.DeleteFunc(matches, repeatsHelp)
	if len(matches) == 0 {
		return nil
	}
	_, err := io.WriteString(w, "\nIn the manual:\n"+matchList(matches[:min(len(matches), relatedSections)], "  "))
	return err
}

// repeatsHelp reports whether match is in cli.md, which is made from the help of the commands.
func repeatsHelp(match manual.Heading) bool {
	page, _, _ := strings.Cut(match.Address, "#")
	return page == manual.Path+"/cli"
}

// matchList returns two lines for each match, behind indent: its heading, and the command that prints its section.
func matchList(matches []manual.Heading, indent string) string {
	var b strings.Builder
	for _, match := range matches {
		fmt.Fprintf(&b, "%s%s\n%s    %s\n", indent, match, indent, manual.Command(match.Address))
	}
	return b.String()
}

// guideList returns the text of "erwik help manual". A guide that has the name of a command below root is listed with
// ".md", because without that ending, help would describe the command.
func guideList(root *cobra.Command) string {
	var b strings.Builder
	b.WriteString("Print a guide with: erwik help TOPIC\n")
	b.WriteString("Print one section of a guide with: erwik help mesh.md#add-a-node\n")
	b.WriteString("Search the manual with: erwik help WORDS\n")
	b.WriteString("In a browser, open " + manual.Path + " at any node.\n")
	b.WriteString("\n")
	for _, task := range manual.Tasks(docs.Files()) {
		fmt.Fprintf(&b, "To %s:\n    %s\n", task.Aim, manual.Command(task.Address))
	}
	for _, part := range manual.Contents(docs.Files()) {
		fmt.Fprintf(&b, "\n%s:\n", part.Title)
		for _, guide := range part.Guides {
			topic := guide.Topic
			if command, _, err := root.Find([]string{topic}); err == nil && command != root {
				topic += ".md"
			}
			fmt.Fprintf(&b, "  %-16s %s\n", topic, strings.ReplaceAll(guide.About, "`", ""))
		}
	}
	return b.String()
}

// guidesOfCommands maps a top-level command to the topic of its guide, where the two names differ. It is never written.
var guidesOfCommands = map[string]string{
	"doctor": "troubleshooting", "repair": "troubleshooting", "restore": "backup", "folder": "folders", "mail": "notifications",
	"webhook": "notifications", "user": "access", "group": "access", "token": "mesh", "network": "mesh", "service": "services",
}

// guideSection returns the part of the help of c that says how to print the guide about c, or nil if c is a subcommand
// or has no guide. Users would not find that guide otherwise: "erwik help backup" describes the command of that name.
func guideSection(c *cobra.Command) []string {
	if c.Parent() != c.Root() {
		return nil
	}
	topic := cmp.Or(guidesOfCommands[c.Name()], c.Name())
	if _, found := manual.Read(docs.Files(), topic); !found {
		return nil
	}
	return []string{"Guide:\n  " + manual.Command(topic) + "\n"}
}
