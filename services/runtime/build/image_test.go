package build

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"io"
	"strings"
	"testing"
)

func TestLimitOfAnImageCountsAfterCompression(t *testing.T) {
	const limit = 1 << 20
	if err := compressImage(io.Discard, bytes.NewReader(make([]byte, 2*limit)), limit); err != nil {
		t.Errorf("zeros: got %v, want no error", err)
	}
	if err := compressImage(io.Discard, io.LimitReader(rand.Reader, 2*limit), limit); !strings.Contains(fmt.Sprint(err), "image:NAME") {
		t.Errorf("random bytes: got %v, want the advice image:NAME", err)
	}
}
