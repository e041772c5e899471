package cli

import (
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// AddAuthorFlags adds --author and --message to c, a command that saves. Their values are stored in name and summary.
func (env *Env) AddAuthorFlags(c *cobra.Command, name, summary *string) {
	c.Flags().StringVarP(summary, "message", "m", "", "summary of the change")
	c.Flags().StringVar(name, "author", Author(env.Getenv), "your name in the history (ERWIK_AUTHOR)")
}

// Repeatable reports whether the flag f collects several values, as --join does, instead of keeping only the last.
func Repeatable(f *pflag.Flag) bool {
	_, several := f.Value.(pflag.SliceValue)
	return several
}

// SetFromFile sets the flag f to v, a value that was decoded from a TOML file. A list is accepted only for a repeatable
// flag, and a table never. origin names the file or key in the usage error.
func SetFromFile(f *pflag.Flag, origin string, v any) error {
	list, isList := v.([]any)
	if isList && !Repeatable(f) {
		return Usage(fmt.Errorf("%s: want one value, not a list", origin))
	}
	if !isList {
		list = []any{v}
	}
	texts := make([]string, len(list))
	for i, item := range list {
		switch item.(type) {
		case string, bool, int64, float64:
			texts[i] = fmt.Sprint(item)
		default:
			return Usage(fmt.Errorf("%s: want text or a number", origin))
		}
	}
	return SetFlag(f, origin, texts)
}

// SetFlag gives each of values to the flag f, as if the flag were typed once for each. origin says in the usage error
// where a wrong value came from, such as ERWIK_DRAIN.
func SetFlag(f *pflag.Flag, origin string, values []string) error {
	for _, v := range values {
		if err := f.Value.Set(v); err != nil {
			return Usage(fmt.Errorf("%s: %w", origin, err))
		}
	}
	return nil
}
