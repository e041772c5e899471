//go:build foreign

package secret

import (
	"bytes"
	"math/rand/v2"
	"os/exec"
	"testing"
)

func piped(t *testing.T, program string, content []byte) []byte {
	command := exec.Command(program)
	command.Stdin = bytes.NewReader(content)
	out, err := command.Output()
	must(t, err)
	return out
}

func TestContentPackedByOtherPrograms(t *testing.T) {
	s := newSample(t)
	noise := make([]byte, 100<<10)
	rand.NewChaCha8([32]byte{}).Read(noise)
	wantKinds(t, s, map[string]contentCase{
		"xz":          {piped(t, "xz", tarred("x", noise, s.key)), NodeKey},
		"half an xz":  {piped(t, "xz", tarred("x", noise, s.key))[:50<<10], CutOff},
		"bzip2":       {piped(t, "bzip2", s.backup), Backup},
		"harmless xz": {piped(t, "xz", tarred("x", noise)), ""},
	})
}
