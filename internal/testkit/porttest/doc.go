// Package porttest inspects the TCP ports of the test's own program, on Linux.
package porttest
