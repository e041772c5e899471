package importer

import (
	"context"
	"slices"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/naming"
	"github.com/erwik/erwik/internal/api"
)

// maxRounds bounds the levels of a page tree whose names are recognized.
const maxRounds = 32

// keepNames gives files the names under which they were imported before. The names of their children then
// change, so it asks again.
func (im *Import) keepNames(ctx context.Context, node Node) error {
	if im.folder == nil {
		return nil
	}
	exists := map[source]bool{}
	for range maxRounds {
		probes, err := im.probeChoices(ctx, node, exists)
		if err != nil {
			return err
		}
		if !im.keepBest(probes) {
			break
		}
		im.folder.assignNames()
	}
	return nil
}

// probeChoices asks the node how much each file resembles what it has under the possible names. It leaves out the
// files for which the node has none but the first. exists keeps the answers, by name and sum.
func (im *Import) probeChoices(ctx context.Context, node Node, exists map[source]bool) ([]*entry, error) {
	var open []source
	var questions []*entry
	for _, s := range im.inventory.Items() {
		choices := im.names.Choices(s.file)
		if len(choices) < 2 || im.names.Kept(s.file) != "" {
			continue
		}
		open = append(open, s)
		for _, c := range choices[1:] {
			key := source{name: c.Name, sum: s.sum}
			if _, asked := exists[key]; !asked {
				questions = append(questions, &entry{source: key, tip: &api.ImportItem{Path: c.Name, SHA256: s.sum}})
			}
		}
	}
	if err := im.submit(ctx, node, questions, true); err != nil {
		return nil, err
	}
	for _, e := range questions {
		exists[e.source] = e.result.Outcome != api.ImportCreated
	}
	var probes []*entry
	for _, s := range open {
		choices := im.names.Choices(s.file)
		if !slices.ContainsFunc(choices[1:], func(c naming.Choice) bool { return exists[source{name: c.Name, sum: s.sum}] }) {
			continue
		}
		for _, c := range choices {
			probes = append(probes, &entry{source: source{name: c.Name, file: s.file, sum: s.sum}})
		}
	}
	return probes, im.submit(ctx, node, probes, true)
}

// keepBest gives each name to the file that resembles its page most. It reports whether a name has changed.
func (im *Import) keepBest(probes []*entry) (changed bool) {
	holder := map[string]string{}
	for _, s := range im.inventory.Items() {
		holder[s.name] = s.file
	}
	slices.SortStableFunc(probes, func(a, b *entry) int { return b.resemblance() - a.resemblance() })
	for _, e := range probes {
		isFree := holder[e.name] == "" || holder[e.name] == e.file
		if !isFree || im.names.Kept(e.file) != "" || !im.wasNamed(e) {
			continue
		}
		changed = changed || holder[e.name] == ""
		holder[e.name] = e.file
		im.names.Keep(e.file, e.name)
	}
	return changed
}

// wasNamed reports whether a probe has found the page or file of an earlier import.
func (im *Import) wasNamed(e *entry) bool {
	if e.result.Outcome == api.ImportCreated {
		return false
	}
	exclusive := slices.Contains(im.names.Choices(e.file), naming.Choice{Name: e.name, Exclusive: true})
	return e.resemblance() >= halfOfWords || exclusive && (e.wasImported() || hasNotionID(e.name))
}
