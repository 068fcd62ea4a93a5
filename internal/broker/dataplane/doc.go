// Package dataplane serves the APIs that read and write partition logs, without the control loop
// or a global lock.
package dataplane
