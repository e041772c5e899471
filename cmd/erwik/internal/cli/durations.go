package cli

import (
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// withHours turns the days that begin a duration into hours, which Go and the nodes of all releases read. It returns
// any other text as it is.
func withHours(duration string) string {
	number, rest, found := strings.Cut(duration, "d")
	days, err := strconv.ParseFloat(number, 64)
	if !found || err != nil {
		return duration
	}
	return strconv.FormatFloat(24*days, 'f', -1, 64) + "h" + rest
}

// daysValue is a flag that takes days too.
type daysValue struct{ pflag.Value }

func (v daysValue) Set(text string) error { return v.Value.Set(withHours(text)) }

// TakeDays is for the flags that keep a duration as a string.
func TakeDays(flags *pflag.FlagSet, names ...string) {
	for _, name := range names {
		f := flags.Lookup(name)
		f.Value = daysValue{f.Value}
		if f.DefValue == "0s" {
			f.DefValue = "0" // the help shows no such default
		}
	}
}

// takeDaysEverywhere does that for all flags of the type duration.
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
