//go:build !linux

package driver

// reserveHighPort leaves the choice to other systems; see the file for Linux.
func (g *Guest) reserveHighPort() (port int, ok bool) { return 0, false }
