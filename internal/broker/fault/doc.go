// Package fault applies a test's fault rules, holds and pauses to requests.
package fault
