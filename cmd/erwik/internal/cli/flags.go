package cli

import (
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func (env *Env) AddAuthorFlags(c *cobra.Command, name, summary *string) {
	c.Flags().StringVarP(summary, "message", "m", "", "summary of the change")
	c.Flags().StringVar(name, "author", Author(env.Getenv), "your name in the history (ERWIK_AUTHOR)")
}

// Repeatable reports whether a flag takes several values.
func Repeatable(f *pflag.Flag) bool {
	_, several := f.Value.(pflag.SliceValue)
	return several
}

// SetFromFile sets a flag to a value of the TOML file.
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

func SetFlag(f *pflag.Flag, origin string, values []string) error {
	for _, v := range values {
		if err := f.Value.Set(v); err != nil {
			return Usage(fmt.Errorf("%s: %w", origin, err))
		}
	}
	return nil
}
