package inject

import "time"

// httpError follows an incarnation that has received a 503. The run's mutex guards it.
type httpError struct {
	name    string          // of the call
	retries *permanentError // nil until the fault fires
}

// beginHTTPError fails one call, and restarts the process if it exits or stops making that call.
func beginHTTPError(in *injector, r *request) bool {
	retries := newPermanentError(r.fault)
	in.mu.Lock()
	r.failed, r.client.httpError = true, httpError{r.Resource, retries}
	in.mu.Unlock()
	in.restartAfter(r, retries, "is restarted, in case it has stopped at the failed call")
	return true
}

func (e httpError) noteCall(name string) {
	if e.retries != nil && e.name == name {
		e.retries.last = time.Now()
	}
}
