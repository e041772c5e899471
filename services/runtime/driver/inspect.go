package driver

import "github.com/erwik/erwik/services/runtime/child"

// Exceeds is [child.Process.Exceeds].
func (g *Guest) Exceeds(memory int64) bool {
	process, isChild := g.runner.(*child.Process)
	return isChild && process.Exceeds(memory)
}

// Ports is [child.Process.Ports].
func (g *Guest) Ports() []int {
	if process, isChild := g.runner.(*child.Process); isChild {
		return process.Ports()
	}
	return nil
}
