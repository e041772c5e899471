package blob

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestBlobCrossesPacedAndOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMesh(t, 2)
		m.far[1] = true
		id := put(t, m.stores[0], "film")
		var readers sync.WaitGroup
		for range 5 {
			readers.Go(func() {
				file, err := m.stores[1].Get(t.Context(), id)
				if err != nil {
					t.Error(err)
					return
				}
				file.Close()
			})
		}
		readers.Wait()
		if m.opened != 1 || m.paced.Load() == 0 {
			t.Errorf("five readers opened %d streams, and %d bytes were paced", m.opened, m.paced.Load())
		}
	})
}

func TestRepairLeavesLineAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMesh(t, 2)
		m.far[1] = true
		m.pins = []ID{put(t, m.stores[0], "film")}
		for range 3 {
			m.rounds(t, 0, 1)
			<-time.After(listEvery)
		}
		if m.opened > 0 {
			t.Errorf("the repair opened %d streams across the line", m.opened)
		}
	})
}
