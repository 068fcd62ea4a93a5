// Package virtual tests the build tag faketime from outside: it builds the tests in the folder tagged
// with the tag, runs them, and checks their output. "bash .ci/run virtual" runs that folder's own tests.
package virtual
