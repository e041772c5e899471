package cli

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Every command takes --yes, so that a script can pass it without knowing whether a question will come. It sets
// [Env.Yes], and has an effect only where the help of a command lists it.
const (
	yesFlag       = "yes"
	yesAnnotation = "meaning of --yes"
)

// ExplainYes says in the help of c what --yes accepts there.
func ExplainYes(c *cobra.Command, meaning string) { annotate(c, yesAnnotation, meaning) }

func annotate(c *cobra.Command, key, value string) {
	if c.Annotations == nil {
		c.Annotations = map[string]string{}
	}
	c.Annotations[key] = value
}

// ListedFlags returns the flags that the help of c lists: its own, and --yes if that has a meaning there.
func ListedFlags(c *cobra.Command) *pflag.FlagSet {
	listed := pflag.NewFlagSet("", pflag.ContinueOnError)
	listed.SortFlags = c.Flags().SortFlags
	listed.AddFlagSet(c.LocalFlags())
	if meaning, isMeant := c.Annotations[yesAnnotation]; isMeant {
		listed.Bool(yesFlag, false, meaning)
	}
	return listed
}
