package cli

import (
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// withHours rewrites the days at the start of duration as hours: "1d12h" becomes "24h12h". Neither [time.ParseDuration]
// nor a node knows the unit d. Any other text is returned as it is.
func withHours(duration string) string {
	number, rest, found := strings.Cut(duration, "d")
	days, err := strconv.ParseFloat(number, 64)
	if !found || err != nil {
		return duration
	}
	return strconv.FormatFloat(24*days, 'f', -1, 64) + "h" + rest
}

// daysValue wraps the value of a flag for a duration, so that the flag also accepts days, as in --ttl 30d.
type daysValue struct{ pflag.Value }

func (v daysValue) Set(text string) error { return v.Value.Set(withHours(text)) }

// TakeDays lets the flags with the given names accept days, such as 30d. A command calls it for flags that keep a
// duration as a string; [Env.Root] does the same for all flags of the type duration.
func TakeDays(flags *pflag.FlagSet, names ...string) {
	for _, name := range names {
		f := flags.Lookup(name)
		f.Value = daysValue{f.Value}
		if f.DefValue == "0s" {
			f.DefValue = "0" // the help shows no such default
		}
	}
}

// takeDaysEverywhere lets each flag of the type duration accept days, in the command c and all its subcommands.
func takeDaysEverywhere(c *cobra.Command) {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Value.Type() == "duration" {
			TakeDays(c.Flags(), f.Name)
		}
	})
	for _, child := range c.Commands() {
		takeDaysEverywhere(child)
	}
}
