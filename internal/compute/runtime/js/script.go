// Package js runs JavaScript functions with goja, in a new VM for each call. It bounds time and stack depth, but not
// memory, so it belongs in a child process. script.go is the engine, and handler.go binds it to HTTP.
package js

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/dop251/goja"
	"github.com/dop251/goja/parser"
)

const maxStack = 5000

// script is compiled source. It is safe for concurrent use.
type script struct{ program *goja.Program }

func compile(source string) (script, error) {
	if !utf8.ValidString(source) {
		return script{}, errors.New("the script is not UTF-8; save it in that encoding")
	}
	// A source map comment would make the parser read a file.
	tree, err := goja.Parse("script", strings.TrimPrefix(source, "\ufeff"), parser.WithDisableSourceMaps)
	if err != nil {
		return script{}, err
	}
	program, err := goja.CompileAST(tree, false)
	return script{program}, err
}

// run lets prepare set the globals of a new VM, evaluates the script, and passes one of its functions to use.
// The end of ctx interrupts all JavaScript, also the getters that use may trigger.
func (s script) run(ctx context.Context, name string, prepare func(*goja.Runtime), use func(goja.Callable) error) error {
	vm := goja.New()
	vm.SetParserOptions(parser.WithDisableSourceMaps)
	vm.SetMaxCallStackSize(maxStack)
	defer context.AfterFunc(ctx, func() { vm.Interrupt(ctx.Err()) })()
	prepare(vm)
	var failure error
	err := protect(vm, func() {
		if _, failure = vm.RunProgram(s.program); failure != nil {
			return
		}
		if function, ok := goja.AssertFunction(vm.Get(name)); ok {
			failure = use(function)
		} else {
			failure = fmt.Errorf("the script defines no function %s", name)
		}
	})
	return describe(vm, cmp.Or(err, failure))
}

// protect turns the panics by which goja reports exceptions and interrupts into errors.
func protect(vm *goja.Runtime, f func()) error {
	call, _ := goja.AssertFunction(vm.ToValue(func(goja.FunctionCall) goja.Value {
		f()
		return goja.Undefined()
	}))
	_, err := call(goja.Undefined())
	return err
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
	protect(vm, func() { text = err.Error() })
	return errors.New(text)
}

func absent(v goja.Value) bool { return v == nil || goja.IsUndefined(v) || goja.IsNull(v) }
