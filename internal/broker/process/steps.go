package process

import (
	"cmp"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// stepGap is the longest pause between two steps of one series. It covers the moment in which a loop
// goes from one call to the next.
const stepGap = time.Millisecond

// maxEndedSeries limits the series that an incarnation remembers after their end.
const maxEndedSeries = 256

// Series is a sequence of calls to another system that have one name and follow each other without
// a pause, or overlap.
type Series struct {
	Process, Scope, Name string
	// Began is when the first step began, or when a search last released one.
	Began    time.Time
	Released time.Time // zero if no search has held a step
	Steps    int       // unfinished ones
	Held     bool      // a search holds one of them before or after its call
	Until    time.Time // without Steps, the next one is awaited until then
}

type series struct {
	Series
	calling   int // the Steps that are in their call
	suspended int // those of calling that wait for nothing
	ended     time.Time
}

// steps holds the series of an incarnation by name.
type steps struct {
	mu     sync.Mutex
	byName map[string]*series
}

// Step records a call to another system for as long as it lasts. around runs the call that it
// gets, unless it fails the step. It may hold the step before and after the call.
func (l *Link) Step(name string, call func() error, around func(call func() error) error) error {
	var s *series
	last := time.Now()
	// advance ends a phase of the step, and passes its duration to change.
	advance := func(change func(now time.Time, took time.Duration)) {
		l.steps.mu.Lock()
		now := time.Now()
		change(now, now.Sub(last))
		last = now
		l.steps.mu.Unlock()
		l.reg.Loop.Notify()
	}
	advance(func(now time.Time, _ time.Duration) { s = l.steps.join(name, now) })
	began := last
	defer advance(func(now time.Time, took time.Duration) {
		s.release(now, took)
		s.Steps--
		s.ended = now
		if now.Sub(began) >= stepGap { // a loop of quick calls is a poll
			s.Until = now.Add(stepGap)
		}
	})
	return around(func() error {
		advance(func(now time.Time, took time.Duration) {
			s.release(now, took)
			s.calling++
		})
		defer advance(func(time.Time, time.Duration) { s.calling-- })
		return call()
	})
}

// SuspendStep omits one step from Steps until resume is called. The step must be in its call for all
// of that time.
func (l *Link) SuspendStep(name string) (resume func()) {
	defer l.reg.Loop.Notify()
	l.steps.mu.Lock()
	defer l.steps.mu.Unlock()
	s := l.steps.byName[name]
	s.suspended++
	s.ended = time.Now()
	return func() {
		defer l.reg.Loop.Notify()
		l.steps.mu.Lock()
		defer l.steps.mu.Unlock()
		s.wake(time.Now())
		s.suspended--
	}
}

// wake restarts the series' time after a pause in which all of its steps were suspended.
func (s *series) wake(now time.Time) {
	if s.Steps == s.suspended && now.Sub(s.ended) > stepGap {
		s.Began = now
	}
}

// join adds a step to the series of its name, or begins a new one.
func (all *steps) join(name string, now time.Time) *series {
	over := func(_ string, s *series) bool { return s.Steps == 0 && now.Sub(s.ended) > stepGap }
	s := all.byName[name]
	if s == nil || over(name, s) {
		if all.byName == nil {
			all.byName = map[string]*series{}
		} else if len(all.byName) >= maxEndedSeries {
			maps.DeleteFunc(all.byName, over)
		}
		s = &series{Series: Series{Name: name, Began: now}}
		all.byName[name] = s
	}
	s.wake(now)
	s.Steps++
	return s
}

// heldAtLeast tells the hold of a search from a goroutine that had to wait for a processor.
const heldAtLeast = 100 * time.Millisecond

// release restarts the series' time if a step has been held.
func (s *series) release(now time.Time, outside time.Duration) {
	if outside >= heldAtLeast {
		s.Began, s.Released = now, now
	}
}

// Steps returns the series of the running incarnations that have not ended, sorted by process and name.
func (reg *Registry) Steps() (all []Series) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	now := time.Now()
	for owner, l := range reg.latest {
		if owner.CutOff.Load() {
			continue
		}
		l.steps.mu.Lock()
		for _, s := range l.steps.byName {
			if s.Steps > s.suspended || now.Before(s.Until) {
				view := s.Series
				view.Steps -= s.suspended
				view.Process, view.Scope, view.Held = owner.Name, l.Scope, s.Steps > s.calling
				all = append(all, view)
			}
		}
		l.steps.mu.Unlock()
	}
	sorted.Func(all, func(a, b Series) int {
		return cmp.Or(strings.Compare(a.Process, b.Process), strings.Compare(a.Name, b.Name))
	})
	return all
}

// Callers returns the sorted names of a scope's processes whose latest incarnation has made a step.
func (reg *Registry) Callers(scope string) (names []string) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	for owner, l := range reg.latest {
		l.steps.mu.Lock()
		if l.steps.byName != nil && strings.HasPrefix(l.Scope, scope) {
			names = append(names, owner.Name)
		}
		l.steps.mu.Unlock()
	}
	sorted.Sort(names)
	return names
}
