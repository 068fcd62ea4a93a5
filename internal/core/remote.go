package core

import (
	"context"
	"testing"
)

// Remote is embedded in the testing.TB with which the HTTP API runs an assertion for a test in
// another process. Its context replaces WaitLimit.
type Remote struct{ Limit context.Context }

func (r Remote) coreLimit() context.Context { return r.Limit }

// RemoteLimit returns the context that bounds the waits of tb, or nil if tb does not embed Remote.
func RemoteLimit(tb testing.TB) context.Context {
	if r, ok := tb.(interface{ coreLimit() context.Context }); ok {
		return r.coreLimit()
	}
	return nil
}
