package main

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/erwik/erwik/cmd/erwik/cli"
)

func TestEveryDurationTakesDays(t *testing.T) {
	aboutDuration := regexp.MustCompile("^(`duration`|validity|time |how long)|for a time|a duration")
	count := 0
	var check func(*cobra.Command)
	check = func(c *cobra.Command) {
		c.Flags().VisitAll(func(f *pflag.Flag) {
			_, err := time.ParseDuration(f.DefValue)
			if (err != nil || f.DefValue == "0") && f.Value.Type() != "duration" && !aboutDuration.MatchString(f.Usage) {
				return
			}
			count++
			if err := f.Value.Set("30d"); err != nil || !strings.HasPrefix(f.Value.String(), "720h") {
				t.Errorf("%s --%s 30d is %s: %v", c.CommandPath(), f.Name, f.Value, err)
			}
		})
		for _, child := range c.Commands() {
			check(child)
		}
	}
	check(assemble(&cli.Env{Getenv: func(string) string { return "" }}))
	if count < 20 {
		t.Errorf("only %d flags take a duration", count)
	}
}
