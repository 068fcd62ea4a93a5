package supervisor

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"reflect"
)

// stopAtCancel makes the cancel of a command's context call stop instead of the command's Cancel. A
// deadline still calls Cancel, which kills the child by default. Call it before the command starts.
func stopAtCancel(cmd *exec.Cmd, stop func()) {
	cancel, ctx := cmd.Cancel, contextOf(cmd)
	if cancel == nil || ctx == nil {
		return
	}
	cmd.Cancel = func() error {
		if !errors.Is(ctx.Err(), context.Canceled) {
			return cancel()
		}
		stop()
		return os.ErrProcessDone // Wait then returns the child's own result
	}
}

// contextOf returns the context from exec.CommandContext, or nil. It reads an unexported field, because
// Cancel is not told why the context has ended.
func contextOf(cmd *exec.Cmd) context.Context {
	field := reflect.ValueOf(cmd).Elem().FieldByName("ctx")
	if !field.IsValid() || field.Type() != reflect.TypeFor[context.Context]() {
		return nil
	}
	return *(*context.Context)(field.Addr().UnsafePointer())
}
