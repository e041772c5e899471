package folder

import (
	"sync"
	"time"
)

// queue runs a function for each path that is added, on several goroutines, but never
// twice at once for the same path.
type queue struct {
	run     func(path string)
	begin   func() // if not nil, is called under the lock when an empty queue gets a path
	workers sync.WaitGroup

	mu     sync.Mutex // guards all below
	wake   *sync.Cond
	jobs   map[string]*job
	ready  []string
	closed bool
	after  func(time.Duration, func()) *time.Timer // time.AfterFunc, except in tests
}

// job is a path that waits or runs.
type job struct {
	timer   *time.Timer // until it is ready
	ready   bool
	running bool
	again   bool          // added while it ran
	delay   time.Duration // for again
}

func newQueue(workers int, run func(path string)) *queue {
	q := &queue{run: run, jobs: map[string]*job{}, after: time.AfterFunc}
	q.wake = sync.NewCond(&q.mu)
	for range workers {
		q.workers.Go(q.work)
	}
	return q
}

// Add runs a path after a delay. If it waits already, the delay begins again.
func (q *queue) Add(path string, delay time.Duration) { q.AddAll([]string{path}, delay) }

// AddAll adds paths at once, so that the queue does not run empty between them.
func (q *queue) AddAll(paths []string, delay time.Duration) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, path := range paths {
		q.add(path, delay)
	}
}

func (q *queue) add(path string, delay time.Duration) {
	if q.closed {
		return
	}
	if len(q.jobs) == 0 && q.begin != nil {
		q.begin()
	}
	j := q.jobs[path]
	if j == nil {
		j = &job{}
		q.jobs[path] = j
	}
	switch {
	case j.running:
		j.again, j.delay = true, delay
	case j.ready:
	default:
		q.schedule(path, j, delay)
	}
}

func (q *queue) schedule(path string, j *job, delay time.Duration) {
	if j.timer != nil {
		j.timer.Stop()
	}
	if delay == 0 {
		q.push(path, j)
		return
	}
	j.timer = q.after(delay, func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		if q.jobs[path] == j && !j.ready && !j.running {
			q.push(path, j)
		}
	})
}

func (q *queue) push(path string, j *job) {
	j.ready = true
	q.ready = append(q.ready, path)
	q.wake.Signal()
}

// isDue reports whether a path runs, or only waits for a worker.
func (q *queue) isDue(path string) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	j := q.jobs[path]
	return j != nil && (j.ready || j.running)
}

// has reports whether a path waits or runs.
func (q *queue) has(path string) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.jobs[path] != nil
}

// Len returns how many paths wait or run.
func (q *queue) Len() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.jobs)
}

func (q *queue) work() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for {
		for len(q.ready) == 0 && !q.closed {
			q.wake.Wait()
		}
		if q.closed {
			return
		}
		path := q.ready[0]
		q.ready = q.ready[1:]
		j := q.jobs[path]
		j.ready, j.running = false, true
		q.mu.Unlock()
		q.run(path)
		q.mu.Lock()
		if j.running = false; j.again && !q.closed {
			j.again = false
			q.schedule(path, j, j.delay)
		} else {
			delete(q.jobs, path)
		}
		if len(q.jobs) == 0 { // a map keeps the memory of its largest size
			q.jobs, q.ready = map[string]*job{}, nil
		}
	}
}

// Close drops the paths that wait, and returns when none runs any more.
func (q *queue) Close() {
	q.mu.Lock()
	q.closed = true
	for _, j := range q.jobs {
		if j.timer != nil {
			j.timer.Stop()
		}
	}
	q.wake.Broadcast()
	q.mu.Unlock()
	q.workers.Wait()
}
