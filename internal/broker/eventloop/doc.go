// Package eventloop runs a cluster's control loop, clock, periodic tasks, goroutines and user
// callbacks.
package eventloop
