package ledger

import "slices"

// This file follows the reset with which a client leaves an offset beyond the log end. Its next
// commit continues from the new position, and not from the committed offset. Some clients notice the
// problem with ListOffsets and never get OFFSET_OUT_OF_RANGE, so the evidence is where they fetch.

// reset is the state of an out-of-range reset since the last commit.
type reset struct {
	due  bool // the committed offset or an owner's position went beyond the log end
	done bool // an owner has then started below the committed offset, at to
	to   int64
}

// setCommitted records the committed offset, which is -1 if there is none.
func (a *account) setCommitted(offset int64, log Log) {
	// A client may repeat its last commit before it notices that it is out of range.
	if offset != a.committed || a.reset.done {
		a.committed, a.reset = offset, reset{due: offset > log.Bounds().To}
	}
}

// followReset records an owner's fetch while a reset is due. first is true for the reader's first
// fetch in the period.
func (r *reader) followReset(offset int64, first bool) {
	switch a := r.a; {
	case r.attribution() == foreign:
	case offset >= a.committed: // the owner is in range without going back
		a.reset.due = false
	case first || offset < r.next:
		a.reset = reset{done: true, to: offset}
	}
}

// commitBase returns the offset that the next commit continues from, or -1 if there is none.
func (a *account) commitBase(log Log) int64 {
	switch {
	case a.reset.done:
		return a.reset.to
	case a.committed > log.Bounds().To && !slices.ContainsFunc(a.readers, (*reader).current):
		return -1 // the owner commits its new position before it fetches
	}
	return a.committed
}
