package helpcmd

import (
	_ "embed"
	"strings"

	"github.com/spf13/cobra"
)

// exampleLines has all examples of the help, one shell command a line. TestExamples runs each.
//
//go:embed examples.sh
var exampleLines string

// parentExamples is how many examples a command takes from its subcommands, if it has none of its own.
const parentExamples = 3

// addExamples fills in the "Examples" section of each command's help. Every line of the embedded examples.sh is
// assigned to the command that it invokes. A command without examples of its own, such as "erwik page", borrows the
// first example of a few subcommands.
func addExamples(root *cobra.Command, shortNames []string) {
	own, inherited := map[*cobra.Command][]string{}, map[*cobra.Command][]string{}
	for _, line := range Examples(shortNames) {
		c := CalledBy(root, line)
		if len(own[c]) == 0 {
			c.VisitParents(func(parent *cobra.Command) { inherited[parent] = append(inherited[parent], line) })
		}
		own[c] = append(own[c], line)
	}
	for c, lines := range inherited {
		c.Example = indented(lines[:min(len(lines), parentExamples)])
	}
	for c, lines := range own {
		c.Example = indented(lines)
	}
}

// Examples returns the shell commands in examples.sh. shortNames are the subcommands of "erwik service" that also exist
// directly below erwik. Their examples are returned twice: as "erwik service run …", and as "erwik run …".
func Examples(shortNames []string) (lines []string) {
	for line := range strings.Lines(exampleLines) {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		lines = append(lines, line)
		for _, name := range shortNames {
			if strings.Contains(line+" ", "erwik service "+name+" ") {
				lines = append(lines, strings.Replace(line, "erwik service ", "erwik ", 1))
			}
		}
	}
	return lines
}

// CalledBy returns the subcommand of root that a line of shell code invokes. For "echo hi | erwik page put Home" that
// is "page put". Only the first call of erwik counts. It returns root if the line names no subcommand.
func CalledBy(root *cobra.Command, line string) *cobra.Command {
	_, arguments, _ := strings.Cut(line, "erwik ")
	c := root
	for word := range strings.FieldsSeq(arguments) {
		sub := subcommand(c, word)
		if sub == nil {
			break
		}
		c = sub
	}
	return c
}

func subcommand(c *cobra.Command, name string) *cobra.Command {
	for _, sub := range c.Commands() {
		if sub.Name() == name {
			return sub
		}
	}
	return nil
}

func indented(lines []string) string { return "  " + strings.Join(lines, "\n  ") }
