package leave

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// slowReader has read all after its first run, which takes a time.
type slowReader struct {
	takes   time.Duration
	arrived bool
}

func (r *slowReader) run(ctx context.Context, _ question) ([]int, error) {
	if r.takes > 0 && task.Sleep(ctx, r.takes) {
		r.takes = 0
	}
	return nil, ctx.Err()
}

func (r *slowReader) left() int64     { return 7 }
func (r *slowReader) hasUnread() bool { return r.arrived }

// askReadings returns a function that asks, and checks the answer and the number of readers so far.
func askReadings(t *testing.T, disk slowReader) func(name string, want progress, wantReaders int) {
	work := task.NewGroup(t.Context())
	t.Cleanup(func() { work.Close() })
	readers := 0
	s := Service{readings: &readings{work: work, byNode: map[storage.NodeID]*reading{}, newReader: func() reader {
		readers++
		return new(disk)
	}}}
	return func(name string, want progress, wantReaders int) {
		t.Helper()
		got, err := s.read(t.Context(), storage.NodeID{1}, question{Verify: true, Reading: name}, func() error { return nil })
		if err != nil || got.Done != want.Done || got.Left != want.Left || readers != wantReaders {
			t.Errorf("got %+v, %v, from reader %d; want %+v from reader %d", got, err, readers, want, wantReaders)
		}
	}
}

func TestLongReadingGoesOnBetweenQuestions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ask := askReadings(t, slowReader{takes: 3 * keepTime})
		ask("a", progress{Left: 7}, 1)
		ask("a", progress{Left: 7}, 1)
		task.Sleep(t.Context(), 3*keepTime+keepTime/2)
		ask("a", progress{Done: true}, 1)
		ask("a", progress{Done: true}, 1)

		ask("after a yes", progress{Left: 7}, 2)
		task.Sleep(t.Context(), 5*keepTime)
		ask("after a yes", progress{Left: 7}, 3)
	})
}

func TestQuestionsDoNotKeepAReading(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ask := askReadings(t, slowReader{takes: 2 * readTime})
		ask("a", progress{Left: 7}, 1)
		task.Sleep(t.Context(), keepTime*2/3)
		ask("a", progress{Done: true}, 1)
		task.Sleep(t.Context(), keepTime*2/3)
		ask("a", progress{Left: 7}, 2)
	})
}

func TestShortReadingIsRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ask := askReadings(t, slowReader{takes: readTime / 2})
		ask("a", progress{Done: true}, 1)
		ask("a", progress{Done: true}, 2)
	})
}

func TestChunkThatArrivesBehindTheReaderIsNotRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		askReadings(t, slowReader{arrived: true})("a", progress{}, 1)
	})
}

func TestMinimumReleaseIsAnsweredAtTheEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		askReadings(t, slowReader{takes: 10 * readTime})("", progress{Done: true}, 1)
	})
}
