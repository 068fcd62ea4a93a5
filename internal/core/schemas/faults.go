package schemas

import "fmt"

// Faulty is a [Registry] that a test can make fail.
type Faulty interface {
	// ActiveFaults returns the faults that have not been released, oldest first.
	ActiveFaults() []Fault
}

// Fault is an active fault of a registry.
type Fault struct {
	Name     string // the call that added it, such as "Fail(503)"
	Stalls   bool
	Requests int // that it has acted on
	Release  func()
}

// String describes the fault in a failure message.
func (f Fault) String() string {
	requests := fmt.Sprintf("%d requests", f.Requests)
	if f.Requests == 1 {
		requests = "1 request"
	}
	return fmt.Sprintf("the schema registry's %s is in effect and has acted on %s", f.Name, requests)
}
