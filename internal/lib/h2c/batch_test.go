package h2c

import (
	"bytes"
	"crypto/rand"
	"io"
	"net"
	"slices"
	"testing"
	"testing/synctest"
)

func TestBatchesArriveWholeBeforeTheClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		want := make([]byte, 20*maxBatch)
		rand.Read(want)
		go func() {
			c := newBatchedConn(near)
			defer c.Close()
			for part := range slices.Chunk(want, 777) {
				c.Write(part)
			}
		}()
		if got, err := io.ReadAll(far); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%d bytes, %v", len(got), err)
		}
	})
}

func TestUnreadBatchesAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, _ := net.Pipe()
		c, accepted := newBatchedConn(near), make(chan int64)
		go func() {
			size, _ := io.CopyBuffer(c, rand.Reader, make([]byte, 1<<10))
			accepted <- size
		}()
		synctest.Wait()
		c.Close()
		if size := <-accepted; size > 2*maxBatch {
			t.Errorf("%d bytes were accepted", size)
		}
	})
}
