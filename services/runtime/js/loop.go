package js

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"sync"
	"time"

	"github.com/dop251/goja"
)

// maxWaiting bounds the timers and fetches that one call waits for at a time.
const maxWaiting = 1000

var promiseType = reflect.TypeFor[*goja.Promise]()

// loop is the event loop of one VM. What is still waiting when the call has its result never continues.
type loop struct {
	ctx     context.Context
	vm      *goja.Runtime
	ready   chan func() error
	waiting int
	workers sync.WaitGroup
}

// start does work beside the script. The function that it returns then runs in the script's goroutine.
func (l *loop) start(work func(context.Context) (then func() error)) {
	if l.waiting >= maxWaiting {
		panic(l.vm.NewTypeError("a call may wait for %d timers and fetches at a time", maxWaiting))
	}
	if l.ready == nil {
		l.ready = make(chan func() error)
	}
	l.waiting++
	l.workers.Go(func() {
		then := work(l.ctx)
		select {
		case l.ready <- then:
		case <-l.ctx.Done():
		}
	})
}

// await returns a value, or that of a promise once it is settled. It must not be called from JavaScript, because goja
// runs the reactions to promises when the outermost call returns.
func (l *loop) await(value goja.Value) (goja.Value, error) {
	object, ok := value.(*goja.Object)
	if !ok || object.ExportType() != promiseType {
		return value, nil
	}
	promise := object.Export().(*goja.Promise)
	for promise.State() == goja.PromiseStatePending {
		if l.waiting == 0 {
			return nil, errors.New("the function waits for a promise that nothing will settle")
		}
		select {
		case then := <-l.ready:
			l.waiting--
			if err := try(l.vm, then); err != nil {
				return nil, err
			}
		case <-l.ctx.Done():
			return nil, l.ctx.Err()
		}
	}
	if promise.State() == goja.PromiseStateRejected {
		return nil, l.reason(promise.Result())
	}
	return promise.Result(), nil
}

// reason returns the error for what a promise was rejected with, with the place where that was thrown.
func (l *loop) reason(thrown goja.Value) error {
	return try(l.vm, func() error {
		if object, ok := thrown.(*goja.Object); ok && object.ClassName() == "Error" && !absent(object.Get("stack")) {
			return errors.New(strings.Join(strings.Fields(object.Get("stack").String()), " "))
		}
		return errors.New(thrown.String())
	})
}

// bindTimers defines setTimeout and clearTimeout.
func (l *loop) bindTimers() {
	stops, last := map[int64]context.CancelFunc{}, int64(0)
	l.vm.Set("clearTimeout", func(id int64) {
		if stop, ok := stops[id]; ok {
			stop()
			delete(stops, id)
		}
	})
	l.vm.Set("setTimeout", func(c goja.FunctionCall) goja.Value {
		callback, ok := goja.AssertFunction(c.Argument(0))
		if !ok {
			panic(l.vm.NewTypeError("setTimeout: the first argument must be a function"))
		}
		arguments := append([]goja.Value(nil), c.Arguments[min(2, len(c.Arguments)):]...)
		delay := time.Duration(min(c.Argument(1).ToInteger(), 1<<31)) * time.Millisecond
		timer, stop := context.WithTimeout(l.ctx, delay)
		last++
		id := last
		stops[id] = stop
		l.start(func(context.Context) func() error {
			<-timer.Done()
			return func() error {
				if _, isDue := stops[id]; !isDue {
					return nil
				}
				delete(stops, id)
				_, err := callback(goja.Undefined(), arguments...)
				return err
			}
		})
		return l.vm.ToValue(id)
	})
}
