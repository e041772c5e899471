//go:build linux

package main

import (
	"cmp"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

// sweepCall is one way to call a route, a tool or a command.
type sweepCall struct {
	source   string // the route, tool or command, as the samples name it
	detail   string // how this call differs from the others of its source
	before   []step // run by the operator, and not timed
	do       step
	skip     string // why the sweep does not make the call
	isChange bool   // it may change something
}

func (c sweepCall) String() string { return strings.TrimSpace(c.source + " " + c.detail) }

// sweepCalls returns the calls of all routes, tools and commands. Where [sweepSamples] has none for a source,
// its arguments are chosen by their names.
func (b sweepBench) sweepCalls(w *sweepWiki) ([]sweepCall, error) {
	routes, err := routeCalls(w)
	if err != nil {
		return nil, err
	}
	tools, err := toolCalls(w)
	if err != nil {
		return nil, err
	}
	commands, err := b.commandCalls(nil)
	if err != nil {
		return nil, err
	}
	calls, err := withSamples(slices.Concat(routes, tools, commands), sweepSamples())
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(calls, func(x, y sweepCall) int { return x.turn() - y.turn() })
	return append(calls, otherCalls()...), nil
}

// turn orders the calls. Those that only read come first, since changes leave work to the node. Those that may grow with
// the wiki come next, before the pages of other calls have made the sizes more alike.
func (c sweepCall) turn() int {
	switch {
	case !c.isChange:
		return 0
	case kindOf(c) != flatKind():
		return 1
	}
	return 2
}

// withSamples adds samples to the calls of their source. A sample replaces the call that has its detail.
func withSamples(calls, samples []sweepCall) ([]sweepCall, error) {
	for _, sample := range samples {
		at := slices.IndexFunc(calls, func(c sweepCall) bool { return c.source == sample.source })
		if at < 0 {
			return nil, fmt.Errorf("there is a sample of %q, but no such route, tool or command", sample.source)
		}
		sample.isChange = calls[at].isChange
		if same := slices.IndexFunc(calls, func(c sweepCall) bool { return c.String() == sample.String() }); same >= 0 {
			calls[same] = sample
		} else {
			calls = slices.Insert(calls, at+1, sample)
		}
	}
	return calls, nil
}

// preparation returns the steps before a call. The first ones make the page $PAGE and the file $FILE, if any step names them.
func (c sweepCall) preparation() (steps []step) {
	names := func(placeholder string) bool {
		isIn := func(s step) bool { return strings.Contains(s.text, placeholder) }
		return isIn(c.do) || slices.ContainsFunc(c.before, isIn)
	}
	if names("$PAGE") {
		steps = append(steps, request(`PUT ~pages/$PAGE {"text": "A page."}`))
	}
	if names("$FILE") {
		steps = append(steps, request("PUT /-/files/$FILE A file."))
	}
	return append(steps, c.before...)
}

// objectOf returns a JSON object with those names that have a sample value.
func objectOf(names []string, values map[string]string) string {
	var fields []string
	for _, name := range names {
		if value, isKnown := values[name]; isKnown {
			fields = append(fields, fmt.Sprintf("%q: %q", name, value))
		}
	}
	return "{" + strings.Join(fields, ", ") + "}"
}

// toolCalls asks a node for the tools of agents.
func toolCalls(w *sweepWiki) (calls []sweepCall, err error) {
	var list struct {
		Tools []struct {
			Name        string
			InputSchema struct{ Required []string }
			Annotations struct{ ReadOnlyHint bool }
		}
	}
	if err := w.callMCP(w.tokens["ada"], "tools/list", "{}", &list); err != nil {
		return nil, err
	}
	for _, t := range list.Tools {
		isChange := !t.Annotations.ReadOnlyHint
		arguments := objectOf(t.InputSchema.Required, sampleValues(isChange))
		calls = append(calls, sweepCall{source: "tool " + t.Name, do: tool(t.Name, arguments), isChange: isChange})
	}
	return calls, nil
}

// commandCalls returns a call of each command below some words, as the completion of the shell and the help tell them.
func (b sweepBench) commandCalls(words []string) (calls []sweepCall, err error) {
	help, err := exec.Command(b.erwik, slices.Concat(words, []string{"--help"})...).Output()
	if err != nil {
		return nil, fmt.Errorf("erwik %v --help: %w", words, err)
	}
	name := strings.Join(words, " ")
	usage := regexp.MustCompile(`Usage:\n +erwik ` + name + `(.*?)(?: \[flags\])?\n`).FindSubmatch(help)
	hasBelow := len(words) == 0 || strings.Contains(string(help), "[command] --help")
	if usage != nil && (!hasBelow || strings.Contains(string(help), "--node")) {
		calls = append(calls, commandCall(name, string(usage[1])))
	}
	if !hasBelow {
		return calls, nil
	}
	completions, err := exec.Command(b.erwik, slices.Concat([]string{"__complete"}, words, []string{""})...).Output()
	if err != nil {
		return nil, fmt.Errorf("complete erwik %s: %w", name, err)
	}
	for line := range strings.Lines(string(completions)) {
		word, _, isCommand := strings.Cut(line, "\t")
		if !isCommand || word == "completion" {
			continue
		}
		below, err := b.commandCalls(slices.Concat(words, []string{word}))
		if err != nil {
			return nil, err
		}
		calls = append(calls, below...)
	}
	return calls, nil
}

var optionalArgument = regexp.MustCompile(`\[[^\]]*\]|\.\.\.`)

// commandCall fills the required arguments of a usage line. Nothing tells which commands only read, so all count as changes.
func commandCall(name, usage string) sweepCall {
	values := sampleValues(true)
	line := name
	for argument := range strings.FieldsSeq(optionalArgument.ReplaceAllString(usage, "")) {
		line += " " + cmp.Or(values[strings.ToLower(argument)], argument)
	}
	return sweepCall{source: "erwik " + name, do: command(line), isChange: true}
}
