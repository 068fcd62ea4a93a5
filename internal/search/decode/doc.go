// Package decode converts the messages of a hook's call into flat lists of plain values: fetched
// ranges, written batches and committed offsets.
//
// Each function accepts any request or response, including nil, and returns nothing for the APIs
// that it does not cover. Lists keep the order and the duplicates of their message, and share its
// record bytes.
//
// The package installs no hook. A fault can hold, fail or rewrite a call between two hooks, so each
// caller decodes the call as it is at the caller's own place among the fault rules.
package decode
