package server

import (
	"testing"

	"github.com/erwik/erwik/wiki/page"
)

func TestPageAbove(t *testing.T) {
	isLive := func(name page.Name) bool { return name == "Office" || name == "Office/Lease" }
	for file, want := range map[string]string{"a.pdf": "", "Shop/a.pdf": "", "Office/scans/a.pdf": "Office", "Office/Lease/a.pdf": "Office/Lease"} {
		if got := pageAbove(isLive, file); got != want {
			t.Errorf("%s: got %q, want %q", file, got, want)
		}
	}
}
