package core

import (
	"context"
	"testing"
)

// Remote is embedded in the testing.TB with which the HTTP API runs an assertion for a test in
// another process. Its context replaces WaitLimit.
type Remote struct {
	Limit context.Context
	// WithoutLimit is the parent of Limit if the request has set no timeout, and otherwise nil.
	WithoutLimit context.Context
}

func (r Remote) coreRemote() Remote { return r }

func remoteOf(tb testing.TB) Remote {
	if r, ok := tb.(interface{ coreRemote() Remote }); ok {
		return r.coreRemote()
	}
	return Remote{}
}

// RemoteLimit returns the context that bounds the waits of tb, or nil if tb does not embed Remote.
func RemoteLimit(tb testing.TB) context.Context { return remoteOf(tb).Limit }

// RemoteWithoutLimit returns the field WithoutLimit of tb, or nil if tb does not embed Remote.
func RemoteWithoutLimit(tb testing.TB) context.Context { return remoteOf(tb).WithoutLimit }
