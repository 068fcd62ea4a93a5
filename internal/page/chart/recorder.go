package chart

import (
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/check/progress"
	"github.com/fakekafka/fakekafka/internal/core"
)

// eventsPerRead bounds how long one read occupies the broker's control loop.
const eventsPerRead = 4096

// Recorder keeps one group's chart up to date. It reads events only when it is asked for the chart,
// and reads them again only if the members' labels have changed. It is safe for concurrent use.
type Recorder struct {
	cluster *fakekafka.Cluster
	ends    endOf

	mu      sync.Mutex
	next    int64          // the first event not read yet
	missed  bool           // some events were dropped unread, or happened before a restart
	ended   []core.Absence // those that end at events that are not read yet
	history *history
}

// NewRecorder returns a recorder for a group, which need not exist.
func NewRecorder(k *fakekafka.Cluster, group string) *Recorder {
	numbers := progress.Numbers(core.Of(k).Backend)
	ends := core.Of(k).Embedded().Processes.EndOf
	return &Recorder{cluster: k, ends: ends, history: newHistory(k.Group(group).ID(), numbers, k.StartedAt())}
}

// Chart returns the chart up to now.
func (r *Recorder) Chart() Chart {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.history.isRenumbered() {
		r.next, r.history = 0, r.history.emptied()
	}
	absences := core.Of(r.cluster).Embedded().Groups.Absences(r.history.group)
	r.ended = absences.Ended
	catchUp(r.cluster, r.next, absences.NextEvent, r)
	state, now := r.cluster.Group(r.history.group).State(), r.cluster.Now()
	if r.missed {
		r.missed = false
		r.history.adopt(state, now)
		r.history.adoptEnds(r.next, r.ends)
	}
	r.ended = r.history.applyEndedAbsences(r.ended, r.next)
	for _, a := range absences.Open {
		r.history.applyAbsence(a)
	}
	c := r.history.snapshot(now)
	c.Protocol = state.Protocol
	c.Skipped = r.skipped(c.Steps, now)
	return c
}

// skipped returns the value of Chart.Skipped.
func (r *Recorder) skipped(steps []Step, now time.Time) (all []float64) {
	clock := core.Of(r.cluster).Embedded().Clock
	for _, s := range steps {
		at := r.history.started.Add(time.Duration(s.At * float64(time.Millisecond)))
		all = append(all, toMillis(clock.SkippedBefore(at)))
	}
	return append(all, toMillis(clock.SkippedBefore(now)))
}

// Of returns the charts of the given groups, or of all groups if none is given.
func Of(k *fakekafka.Cluster, ids ...string) []Chart {
	if len(ids) == 0 {
		for _, g := range k.Groups() {
			ids = append(ids, g.ID())
		}
	}
	recorders, charts := make([]*Recorder, len(ids)), make([]Chart, len(ids))
	end := k.Events(0, 0).Total // read first, so that the recorders know all absences up to there
	for i, id := range ids {
		recorders[i] = NewRecorder(k, id)
		recorders[i].ended = core.Of(k).Embedded().Groups.Absences(k.Group(id).ID()).Ended
	}
	catchUp(k, 0, end, recorders...)
	for i, r := range recorders {
		charts[i] = r.Chart()
	}
	return charts
}

// catchUp passes the events from number next up to end to recorders that have read up to next.
func catchUp(k *fakekafka.Cluster, next, end int64, recorders ...*Recorder) {
	for next < end {
		page := k.Events(next, int(min(end-next, eventsPerRead)))
		for _, r := range recorders {
			r.read(page)
		}
		next = page.Next
	}
}

func (r *Recorder) read(page fakekafka.EventPage) {
	if page.First > r.next {
		r.missed, r.history = true, r.history.emptied()
		r.history.truncated = true
		r.history.protocol = r.cluster.Group(r.history.group).State().Protocol
	}
	for i := range page.Events {
		e := &page.Events[i]
		r.missed = r.missed || e.Kind == groups.EventLoaded && e.Group == r.history.group
		r.ended = r.history.applyEndedAbsences(r.ended, page.First+int64(i))
		if e.Kind == core.EventProcess {
			r.history.applyProcess(e, page.First+int64(i), r.ends)
		}
		r.history.apply(e)
	}
	r.next = page.Next
}
