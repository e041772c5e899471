package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/pflag"

	"github.com/erwik/erwik/cmd/erwik/cli/helpcmd"
	"github.com/erwik/erwik/cmd/erwik/cli/servicecmd"
)

// TestOverview: the help of erwik fits a terminal of 80 by 24, and lists exactly the commands that there are.
func TestOverview(t *testing.T) {
	var help strings.Builder
	run(t.Context(), []string{"--help"}, func(string) string { return "" }, nil, &help, &help)
	lines := slices.Collect(strings.Lines(help.String()))
	if len(lines) > 24 {
		t.Errorf("the help has %d lines", len(lines))
	}
	var listed, want []string
	for _, line := range lines {
		if utf8.RuneCountInString(strings.TrimSuffix(line, "\n")) > 80 {
			t.Errorf("too long: %s", line)
		}
		if row, isRow := strings.CutPrefix(line, "  "); isRow {
			names, _, _ := strings.Cut(row, "  ")
			listed = append(listed, strings.Split(names, ", ")...)
		}
	}
	for _, c := range newRoot().Commands() {
		if !c.IsAdditionalHelpTopicCommand() {
			want = append(want, c.Name())
		}
	}
	if slices.Sort(listed); !slices.Equal(listed, want) {
		t.Errorf("the help lists\n%v, but there are\n%v", listed, want)
	}
}

// TestOverviewExampleIsRun: its command is one of those that TestExamples runs.
func TestOverviewExampleIsRun(t *testing.T) {
	for _, match := range regexp.MustCompile(`(?m)(?:To start one|Try): (.*)$`).FindAllStringSubmatch(helpcmd.Overview, -1) {
		if !slices.Contains(helpcmd.Examples(servicecmd.ShortNames()), match[1]) {
			t.Errorf("examples.sh lacks: %s", match[1])
		}
	}
}

func TestFlagsOfServeHaveGroups(t *testing.T) {
	helpcmd.CalledBy(newRoot(), "erwik serve").Flags().VisitAll(func(f *pflag.Flag) {
		if f.Annotations[helpcmd.GroupAnnotation] == nil {
			t.Errorf("--%s is in no group", f.Name)
		}
	})
}
