package main

import (
	"fmt"
	"regexp"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/events"
)

// release is the number of this release, or of the coming one. deploy/version reads it here.
const release = "0.9.0"

func versionCommand(env *cli.Env) *cobra.Command {
	c := &cobra.Command{
		Use: "version", Short: "Print the version", Args: cobra.NoArgs,
		Long: "Print the version: the number of the release and, after a +, the commit, if the build knew it.",
		RunE: func(*cobra.Command, []string) error {
			if env.JSON {
				return env.PrintJSON(map[string]string{"version": programVersion()})
			}
			_, err := fmt.Fprintln(env.Stdout, "erwik", programVersion())
			return err
		},
	}
	c.Flags().BoolVar(&env.JSON, "json", false, "print JSON")
	return c
}

func programVersion() string {
	if version != "" {
		return shortVersion(version)
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		return moduleVersion(info.Main.Version)
	}
	return release
}

// pseudoVersion matches the end of a version that Go has made from a commit, such as v0.0.0-20261221153534-1a1bee305ccd.
var pseudoVersion = regexp.MustCompile(`\d{14}-([0-9a-f]{12})(\+dirty)?$`)

// moduleVersion returns the version of a binary that go build or go install has made.
func moduleVersion(ofModule string) string {
	match := pseudoVersion.FindStringSubmatch(ofModule)
	if match == nil {
		return release
	}
	return release + "+g" + match[1] + strings.Replace(match[2], "+", ".", 1)
}

// shortVersion returns a version that other nodes accept. Of a long one, it keeps the last part, which is the commit.
func shortVersion(v string) string {
	if len(v) > events.MaxVersion {
		v = v[strings.LastIndexByte(v, '-')+1:]
	}
	return v[:min(len(v), events.MaxVersion)]
}
