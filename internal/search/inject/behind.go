package inject

// noteBehind notes whether the applications of a failed run have work left. Without that, a wait that
// has expired was for a record or an effect that they have lost.
func (in *Injector) noteBehind() {
	if !in.t.Failed() || !in.timedOut.Load() {
		return
	}
	groups := in.Observed().Groups
	behind := len(groups) == 0 && (len(in.running()) > 0 || len(in.Baseline.Groups) > 0)
	for _, id := range groups {
		behind = behind || in.k.Group(id).Lag() > 0
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	if !in.judged {
		in.behind = behind
	}
}
