package guest

import (
	"context"
	"fmt"
	"os"
	"runtime/debug"

	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/js"
)

func evaluate(ctx context.Context, f *child.Function) error {
	if err := child.LimitData(f.Memory + dataSlack); err != nil {
		return err
	}
	debug.SetMemoryLimit(f.Memory)
	ctx, cancel := context.WithTimeout(ctx, f.Timeout)
	defer cancel()
	result, err := js.Evaluate(ctx, f.Script, f.Name, f.Arguments)
	switch {
	case err != nil && ctx.Err() != nil:
		return fmt.Errorf("it ran for more than %s", f.Timeout)
	case err != nil:
		return fmt.Errorf("%.1000s", err)
	}
	_, err = os.Stderr.WriteString(result)
	return err
}
