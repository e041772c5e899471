package runtime

import (
	"bytes"
	"context"
	"time"

	"github.com/erwik/erwik/services/runtime/child"
)

// Evaluate calls a pure function of a script in a child process, as js.Evaluate describes. It needs no driver.
func Evaluate(script, function string, arguments []byte) ([]byte, error) {
	call := child.Function{Script: script, Name: function, Arguments: arguments, Timeout: time.Second, Memory: 64 << 20}
	ctx, cancel := context.WithTimeout(context.Background(), 5*call.Timeout) // built-in functions cannot be interrupted
	defer cancel()
	var result bytes.Buffer
	if err := child.Run(ctx, child.Job{Function: &call}, &result); err != nil {
		return nil, err
	}
	return result.Bytes(), nil
}
