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

// RemoteOf returns the Remote that tb embeds. Its fields are nil for a local test.
func RemoteOf(tb testing.TB) Remote {
	if r, ok := tb.(interface{ coreRemote() Remote }); ok {
		return r.coreRemote()
	}
	return Remote{}
}
