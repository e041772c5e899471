package slot

import (
	"bytes"
	"testing"
)

type memory []byte

func (m memory) WriteAt(b []byte, at int64) (int, error) { return copy(m[at:], b), nil }

func TestDamageCostsOnlyItsSlot(t *testing.T) {
	const size = 16
	file, payloads := make(memory, 2*size), []string{"", "one", "two"}
	for turn := uint64(1); turn <= 2; turn++ {
		if err := Write(file, size, turn, []byte(payloads[turn])); err != nil {
			t.Fatal(err)
		}
	}
	for at := range file {
		damaged := bytes.Clone(file)
		damaged[at] ^= 1
		for index, want := range []uint64{2, 1} {
			if index == at/size {
				want = 0
			}
			if turn, payload := Read(bytes.NewReader(damaged), size, index); turn != want || string(payload) != payloads[want] {
				t.Errorf("after a change of byte %d, slot %d has turn %d and %q, want turn %d", at, index, turn, payload, want)
			}
		}
		if turn, _ := Read(bytes.NewReader(file[:at]), size, 1); turn != 0 {
			t.Errorf("after a cut at byte %d, the last slot has turn %d, want 0", at, turn)
		}
	}
}
