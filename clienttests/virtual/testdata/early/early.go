// Package early is initialized as soon as package os is.
package early

import "os"

func init() {
	// The watchdog has this name, and a side effect would happen twice if it came this far.
	if os.Args[0] == "fakekafka-watchdog" {
		os.Exit(1)
	}
	if os.Getenv("VIRTUAL_SUBJECT") == "output" {
		os.Stdout.WriteString("from init\n")
	}
}
