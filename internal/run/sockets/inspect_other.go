//go:build !unix && !windows

package sockets

// The sockets of these systems cannot be inspected.

type handle = int

func poll(handle) (ready, hungUp bool) { return false, false }

func hasUnread(handle) bool { return false }

const reportsFull = false

func isFull(handle) bool { return false }
