package servicecmd

import (
	"slices"
	"testing"

	"github.com/erwik/erwik/cmd/erwik/cli"
)

func TestShortNames(t *testing.T) {
	var names []string
	for _, c := range (app{&cli.Env{Getenv: func(string) string { return "" }}}).deploymentCommands() {
		names = append(names, c.Name())
	}
	if !slices.Equal(names, ShortNames()) {
		t.Errorf("the commands for deployments are %v, and their short names %v", names, ShortNames())
	}
}
