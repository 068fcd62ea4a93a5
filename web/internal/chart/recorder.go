package chart

import (
	"sync"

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
	next    int64 // the first event not read yet
	missed  bool  // some events were dropped unread, or happened before a restart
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
	catchUp(r.cluster, r.next, r)
	state, now := r.cluster.Group(r.history.group).State(), r.cluster.Now()
	if r.missed {
		r.missed = false
		r.history.adopt(state, now)
		r.history.adoptEnds(r.next, r.ends)
	}
	c := r.history.snapshot(now)
	c.Protocol = state.Protocol
	return c
}

// Of returns the charts of the given groups, or of all groups if none is given.
func Of(k *fakekafka.Cluster, ids ...string) []Chart {
	if len(ids) == 0 {
		for _, g := range k.Groups() {
			ids = append(ids, g.ID())
		}
	}
	recorders, charts := make([]*Recorder, len(ids)), make([]Chart, len(ids))
	for i, id := range ids {
		recorders[i] = NewRecorder(k, id)
	}
	catchUp(k, 0, recorders...)
	for i, r := range recorders {
		charts[i] = r.Chart()
	}
	return charts
}

// catchUp passes the events from number next on to recorders that have read up to there.
func catchUp(k *fakekafka.Cluster, next int64, recorders ...*Recorder) {
	for total := k.Events(0, 0).Total; next < total; {
		page := k.Events(next, eventsPerRead)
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
		if e.Kind == core.EventProcess {
			r.history.applyProcess(e, page.First+int64(i), r.ends)
		}
		r.history.apply(e)
	}
	r.next = page.Next
}
