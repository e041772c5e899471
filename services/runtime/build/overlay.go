package build

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
)

// patch changes a file of Go's standard library. In a release of Go that lacks the text, it changes nothing.
type patch struct{ file, old, new string }

// wasmPatches adapt the standard library to a server behind package pipe.
func wasmPatches() []patch {
	const family = "\tfamily, ipv6only := favoriteAddrFamily(net, laddr, raddr, mode)\n\treturn socket("
	const nameOtherPort = `if a, ok := laddr.(*TCPAddr); ok && a != nil && mode == "listen" && a.Port != 0 && a.Port != 8080 && a.Port != 7999 {
		println("erwik: the program listens on port", a.Port, "but calls arrive only at $PORT, which is 8080;",
			"if it reads another variable, add --env NAME=8080")
	}
`
	return []patch{
		// Package net files a listener on 0.0.0.0 or [::] under that very address, but redirects every dial of it.
		{"net/ipsock_posix.go", `mode == "dial" && raddr.isWildcard()`, "false"},
		{"net/ipsock_posix.go", family, nameOtherPort + family},
		// No signal ever arrives, and waiting for one spins, so that the scheduler never polls the pipe.
		{"os/signal/signal_unix.go", "watchSignalLoop = loop", "watchSignalLoop = func() {}"},
		{"os/signal/signal.go", "\tsignalWaitUntilIdle()\n", "\n"},
	}
}

// overlay writes the patched files, and returns the argument of go build -overlay.
func (b *Build) overlay(goroot string) (string, error) {
	texts := make(map[string][]byte)
	for _, p := range wasmPatches() {
		original := filepath.Join(goroot, "src", p.file)
		if texts[original] == nil {
			text, err := os.ReadFile(original)
			if err != nil {
				continue // another release of Go; the trial shows whether the program works
			}
			texts[original] = text
		}
		texts[original] = bytes.Replace(texts[original], []byte(p.old), []byte(p.new), 1)
	}
	replace := make(map[string]string)
	for original, text := range texts {
		replace[original] = filepath.Join(b.Work, fmt.Sprintf("patched%d.go", len(replace)))
		if err := os.WriteFile(replace[original], text, 0o600); err != nil {
			return "", err
		}
	}
	list, err := json.Marshal(map[string]map[string]string{"Replace": replace})
	if err != nil {
		return "", err
	}
	overlay := filepath.Join(b.Work, "overlay.json")
	return overlay, os.WriteFile(overlay, list, 0o600)
}
