package diagnose

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// LogUnassigned makes the broker log each finding of [Group.Unassigned] once.
//
// Heartbeats trigger the check. The first record would be a more exact trigger, but would add work
// to Produce, and a timer would keep a synctest bubble from ever being blocked for good.
func (c Cluster) LogUnassigned() {
	l := &unassignedLog{Cluster: c, due: map[string]bool{}}
	c.Broker.Loop.Post(func() { c.Broker.Groups.OnHeartbeat(l.heartbeat) })
}

// unassignedLog is used only on the loop.
type unassignedLog struct {
	Cluster
	due    map[string]bool // the groups that have sent a heartbeat since the last check
	next   time.Time       // the earliest time of the next check
	logged []Finding       // the latest maxFindings
}

// heartbeat checks at most once a second, and spends at most a hundredth of the time on that.
func (l *unassignedLog) heartbeat(group string) {
	l.due[group] = true
	start := time.Now()
	if start.Before(l.next) {
		return
	}
	for _, id := range sorted.Keys(l.due) {
		s, _ := l.Broker.Groups.State(id)
		for _, f := range l.Group(id).unassigned(s) {
			if !slices.Contains(l.logged, f) {
				l.logged = append(l.logged[max(0, len(l.logged)+1-maxFindings):], f)
				l.Broker.Log.Warn(f.Message, "diagnosis", f.Kind)
			}
		}
	}
	clear(l.due)
	l.next = start.Add(max(time.Second, 100*time.Since(start)))
}
