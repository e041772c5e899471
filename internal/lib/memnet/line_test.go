package memnet

import (
	"io"
	"testing"
	"testing/synctest"
	"time"
)

func TestLineDelaysAndPaces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		line, began := NewLine(time.Second, 1000), time.Now()
		near, far := line.Pipe()
		near.Write(make([]byte, 5000))
		near.Close()
		if queue := line.Queue(); queue != 5*time.Second {
			t.Errorf("the queue takes %v", queue)
		}
		got, err := io.ReadAll(far)
		if took := time.Since(began); err != nil || len(got) != 5000 || took != 5500*time.Millisecond {
			t.Errorf("%d bytes after %v: %v", len(got), took, err)
		}
	})
}
