package importer

import (
	"context"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/notion"
)

// maxRounds bounds the levels of a page tree whose names are recognized.
const maxRounds = 32

// keepNames gives files the names under which they were imported before. The names of their children then
// change, so it asks again.
func (im *Import) keepNames(ctx context.Context, node Node) error {
	arranged, ok := im.source.(Arranged)
	if !ok {
		return nil
	}
	exists := map[inventory.Item]bool{}
	for range maxRounds {
		probes, err := im.probeChoices(ctx, node, exists)
		if err != nil {
			return err
		}
		if !im.keepBest(probes) {
			break
		}
		arranged.AssignNames()
	}
	return nil
}

// probeChoices asks the node how much each file resembles what it has under the possible names. It leaves out the
// files for which the node has none but the first. exists keeps the answers, by name and sum.
func (im *Import) probeChoices(ctx context.Context, node Node, exists map[inventory.Item]bool) ([]*entry, error) {
	var open []inventory.Item
	var questions []*entry
	for _, s := range im.inventory.Items() {
		choices := im.names.Choices(s.File)
		if len(choices) < 2 || im.names.Kept(s.File) != "" {
			continue
		}
		open = append(open, s)
		for _, c := range choices[1:] {
			key := inventory.Item{Name: c.Name, Sum: s.Sum}
			if _, asked := exists[key]; !asked {
				questions = append(questions, &entry{Item: key, tip: &api.ImportItem{Path: c.Name, SHA256: s.Sum}})
			}
		}
	}
	if err := im.submit(ctx, node, questions, true); err != nil {
		return nil, err
	}
	for _, e := range questions {
		exists[e.Item] = e.result.Outcome != api.ImportCreated
	}
	var probes []*entry
	for _, s := range open {
		choices := im.names.Choices(s.File)
		if !slices.ContainsFunc(choices[1:], func(c inventory.NameChoice) bool { return exists[inventory.Item{Name: c.Name, Sum: s.Sum}] }) {
			continue
		}
		for _, c := range choices {
			probes = append(probes, &entry{Item: inventory.Item{Name: c.Name, File: s.File, Sum: s.Sum}})
		}
	}
	if err := im.submit(ctx, node, probes, true); err != nil {
		return nil, err
	}
	return probes, im.compareFormer(ctx, node, probes)
}

// keepBest gives each name to the file that resembles its page most. It reports whether a name has changed.
func (im *Import) keepBest(probes []*entry) (changed bool) {
	holder := map[string]string{}
	for _, s := range im.inventory.Items() {
		holder[s.Name] = s.File
	}
	slices.SortStableFunc(probes, func(a, b *entry) int { return b.resemblance() - a.resemblance() })
	for _, e := range probes {
		isFree := holder[e.Name] == "" || holder[e.Name] == e.File
		if !isFree || im.names.Kept(e.File) != "" || !im.wasNamed(e) {
			continue
		}
		changed = changed || holder[e.Name] == ""
		holder[e.Name] = e.File
		im.names.Keep(e.File, e.Name)
	}
	return changed
}

// wasNamed reports whether a probe has found the page or file of an earlier import.
func (im *Import) wasNamed(e *entry) bool {
	if e.result.Outcome == api.ImportCreated {
		return false
	}
	exclusive := slices.Contains(im.names.Choices(e.File), inventory.NameChoice{Name: e.Name, Exclusive: true})
	return e.resemblance() >= halfOfWords || exclusive && (e.wasImported() || notion.HasID(e.Name))
}
