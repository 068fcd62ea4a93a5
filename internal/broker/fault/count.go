package fault

import "fmt"

// Acted returns the number of requests on which the rule has acted.
func (r *Rule) Acted() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.acted
}

// spent reports whether the rule has been removed or has reached its limit.
func (r *Rule) spent() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.removed || r.isAtLimit()
}

// isAtLimit requires r.mu.
func (r *Rule) isAtLimit() bool { return r.Times > 0 && r.acted+r.reserved >= r.Times }

// isSkipping reports whether After would skip the next matching request.
func (r *Rule) isSkipping() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.matched < r.After
}

// noteMatch counts a matching request, and reports whether the rule may act on it.
func (r *Rule) noteMatch() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.removed || r.isAtLimit() {
		return false
	}
	r.matched++
	return r.matched > r.After
}

// reserve takes one of the rule's Times for a request. It returns false if the rule is no longer
// available. The caller must then call count or free.
func (r *Rule) reserve() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	// A Handle rule is reserved after its function has run, which may have removed it.
	if r.isAtLimit() || (r.removed && r.Action.Handle == nil) {
		return false
	}
	r.reserved++
	return true
}

// count turns a reservation into a count, which never goes down.
func (in *Injector) count(r *Rule, client string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.reserved--
	r.acted++
	in.Loop.Notify() // a test may wait for the count
	causesRetries := r.Action.Fail != nil || r.Action.Drop || r.Action.LoseReply
	if r.Times == 0 && causesRetries && r.endless.add(client) {
		in.Log.Warn(fmt.Sprintf("a rule without a bound has acted %d times on one client, which may retry forever; %s bounds it", endlessTries, in.Audience.Pick("Times(n)", "times=N")),
			"rule", r.Name, location(r), "client", client)
	}
}

// free ends a reservation without a count. wasDiscarded is false if another rule has replaced the outcome.
func (in *Injector) free(r *Rule, wasDiscarded bool) {
	in.rules.mu.Lock()
	defer in.rules.mu.Unlock()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.reserved--
	r.lostRequest = r.lostRequest || wasDiscarded
	if r.removed { // the reservation has kept RemoveRule from reporting it
		in.keepIfUnused(r)
	}
}

// noteRejection records that a Fail rule has kept a request from taking effect, although another rule has
// hidden its error. The rule is then not unused.
func (r *Rule) noteRejection() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.hasRejected = true
}

// isUnused reports whether the rule must fail its test. It requires r.mu.
func (r *Rule) isUnused() bool {
	return !r.Internal && !r.Optional && r.acted == 0 && !r.hasRejected
}

// retryCounter detects a client that a rule keeps failing forever.
type retryCounter struct {
	acts  map[string]int // by client; limited to endlessClients, because clients choose their IDs
	noted bool
}

const (
	endlessTries   = 1000 // more retries than any transient fault needs
	endlessClients = 64
)

// add counts one action on a client. It returns true, once per rule, when a warning is due.
func (e *retryCounter) add(client string) bool {
	if n, known := e.acts[client]; e.noted || !known && len(e.acts) >= endlessClients {
		return false
	} else if n+1 < endlessTries {
		if e.acts == nil {
			e.acts = map[string]int{}
		}
		e.acts[client] = n + 1
		return false
	}
	e.acts, e.noted = nil, true
	return true
}
