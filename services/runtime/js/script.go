// Package js runs JavaScript functions with goja, in a new VM for each call. It bounds time and stack depth, but not
// memory, so it belongs in a child process. script.go and loop.go are the engine, handler.go binds it to HTTP, and
// web.go adds APIs of the web.
package js

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"unicode/utf8"

	"github.com/dop251/goja"
	"github.com/dop251/goja/parser"
)

const maxStack = 5000

// script is compiled source. It is safe for concurrent use.
type script struct{ program *goja.Program }

func compile(source string, strict bool) (script, error) {
	if !utf8.ValidString(source) {
		return script{}, errors.New("the script is not UTF-8; save it as UTF-8")
	}
	// A source map comment would make the parser read a file.
	tree, err := goja.Parse("script", source, parser.WithDisableSourceMaps)
	if err != nil {
		return script{}, err
	}
	program, err := goja.CompileAST(tree, strict)
	return script{program}, err
}

// withVM lets use work with a new VM. The end of ctx interrupts all JavaScript, also the getters that use may trigger.
func withVM(ctx context.Context, use func(*loop) error) error {
	vm := goja.New()
	vm.SetParserOptions(parser.WithDisableSourceMaps)
	vm.SetMaxCallStackSize(maxStack)
	working, stop := context.WithCancel(ctx)
	l := &loop{ctx: working, vm: vm}
	defer l.workers.Wait()
	defer stop()
	defer context.AfterFunc(ctx, func() { vm.Interrupt(ctx.Err()) })()
	return describe(vm, use(l))
}

// try turns the panics by which goja reports exceptions and interrupts into errors.
func try(vm *goja.Runtime, f func() error) error {
	var failure error
	call, _ := goja.AssertFunction(vm.ToValue(func(goja.FunctionCall) goja.Value {
		failure = f()
		return goja.Undefined()
	}))
	_, err := call(goja.Undefined())
	return cmp.Or(err, failure)
}

// describe detaches an error from its VM, because the text of an exception comes from JavaScript.
func describe(vm *goja.Runtime, err error) error {
	if err == nil {
		return nil
	}
	if _, overflow := err.(*goja.StackOverflowError); overflow {
		return fmt.Errorf("stack overflow: more than %d nested function calls", maxStack)
	}
	text := "the script was interrupted, or threw a value without a text"
	try(vm, func() error {
		text = err.Error()
		return nil
	})
	return errors.New(text)
}

func absent(v goja.Value) bool { return v == nil || goja.IsUndefined(v) || goja.IsNull(v) }
