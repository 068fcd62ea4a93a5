package kfake

import (
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
)

// An idle consumer always has a fetch waiting. When that wait ends, kfake passes the fetch to the control
// functions and faults that were added meanwhile. This file does so for control functions and TopLevel
// faults. The rules of the other faults meet such a fetch by themselves.

// newcomer tells which calls a control function or TopLevel fault has missed at their arrival.
type newcomer struct {
	addedAfter uint64   // the ID of the latest call at that time
	met        []uint64 // the IDs up to addedAfter of the calls that it has seen since

	// skipsShareFetch is set for a control function. The broker has applied the acknowledgements and the
	// session epoch of a waiting ShareFetch, so the function's edit would be lost.
	skipsShareFetch bool
}

func arrive() newcomer { return newcomer{addedAfter: fault.LatestCallID()} }

func (n *newcomer) hasMissed(call *fakekafka.Call) bool {
	if n.skipsShareFetch && call.API == fakekafka.ShareFetch {
		return false
	}
	return call.ID <= n.addedAfter && !slices.Contains(n.met, call.ID)
}

func (n *newcomer) meet(call *fakekafka.Call) {
	if n.hasMissed(call) {
		n.met = append(n.met, call.ID)
	}
}

// A selection chooses among the control functions and TopLevel faults of a call's API.
type selection func(*newcomer, *fakekafka.Call) bool

func everyone(*newcomer, *fakekafka.Call) bool { return true }

func (cs *controls) hasNewcomers(fetch *fakekafka.Call) bool {
	functions, faults := cs.forCall(fetch, (*newcomer).hasMissed)
	return len(functions)+len(faults) > 0
}

func (c *Cluster) runNewcomers(fetch *fakekafka.Call) { c.runControls(fetch, (*newcomer).hasMissed) }
