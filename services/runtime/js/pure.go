package js

import (
	"context"
	"errors"
	"fmt"

	"github.com/dop251/goja"
)

const maxResult = 256 << 10

// pureCall follows a script, and calls the function whose name it is formatted with.
const pureCall = `
;function __call(text) {
	return typeof %[1]s === "undefined" ? "" : JSON.stringify(%[1]s(...JSON.parse(text))) ?? "null"
}`

// Evaluate calls a function with a JSON array of arguments, without Date, Math.random or any other access to the
// world. The result is JSON, or empty if there is no such function. Without a name, it only checks the syntax.
func Evaluate(ctx context.Context, source, name string, arguments []byte) (result string, err error) {
	if name != "" {
		source += fmt.Sprintf(pureCall, name)
	}
	s, err := compile(source, false)
	if err != nil || name == "" {
		return "", err
	}
	err = withVM(ctx, func(l *loop) error {
		vm := l.vm
		vm.GlobalObject().Delete("Date")
		vm.Get("Math").ToObject(vm).Delete("random")
		return try(vm, func() error {
			if _, err := vm.RunProgram(s.program); err != nil {
				return err
			}
			call, ok := goja.AssertFunction(vm.Get("__call"))
			if !ok {
				return errors.New("the script has changed __call")
			}
			value, err := call(goja.Undefined(), vm.ToValue(string(arguments)))
			if err == nil {
				result = value.String()
			}
			return err
		})
	})
	if len(result) > maxResult {
		return "", fmt.Errorf("the result is longer than %d KiB", maxResult>>10)
	}
	return result, err
}
