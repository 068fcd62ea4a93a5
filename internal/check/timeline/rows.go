package timeline

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// row is one line of a timeline.
type row struct {
	event int // index of the first event
	times int // not printed, because the history drops some repetitions
	last  time.Time

	summary    string // if set, it describes several events, of any members
	followsGap bool   // the rows before it are omitted
}

// subject identifies whom an event is about: a member, or a client that has no member ID.
type subject struct{ group, member, client string }

// repetition is what the merged events of one subject have in common.
type repetition struct {
	epoch                 int32
	instance, description string
}

// rows merges the repetitions in events[from:]. A fenced client may retry a hundred times a second,
// and some idle consumers commit their offsets at every interval.
func rows(events []model.Event, from int) []row {
	var all []row
	repeated := map[subject]map[repetition]int{}
	commits := newCommitRuns(events)
	for i := from; i < len(events); i++ {
		e := &events[i]
		if at, ok := commits.extend(i, len(all)); ok {
			all[at].times++
			all[at].last = e.At
			continue
		}
		who := subject{group: e.Group, member: e.Member}
		if e.Member == "" {
			who.client = e.ClientID
		}
		switch e.Kind {
		case model.EventRefused, model.EventFenced, model.EventToldToRebalance:
		default:
			delete(repeated, who)
			all = append(all, row{event: i, times: 1, last: e.At})
			continue
		}
		what := repetition{e.Epoch, e.InstanceID, Describe(*e)}
		if at, ok := repeated[who][what]; ok {
			all[at].times++
			all[at].last = e.At
			continue
		}
		if repeated[who] == nil {
			repeated[who] = map[repetition]int{}
		}
		repeated[who][what] = len(all)
		all = append(all, row{event: i, times: 1, last: e.At})
	}
	return all
}

// commitRuns finds the commits that only repeat an earlier one. A run of them ends with any event of
// its group or its client that is not routine, so the retry after a fault has its own row.
type commitRuns struct {
	events []model.Event
	runs   map[groupPartition]commitRun
	// The index of the latest event that ends runs.
	groupChanged, clientChanged map[string]int
}

type groupPartition struct {
	group, topic string
	index        int32
}

// commitRun has the indexes of a run's first event and of its row.
type commitRun struct{ event, row int }

func newCommitRuns(events []model.Event) *commitRuns {
	return &commitRuns{events, map[groupPartition]commitRun{}, map[string]int{}, map[string]int{}}
}

// extend reads event i, and returns the row of the commit that it repeats, if there is one. Any
// other commit starts a run at newRow.
func (c *commitRuns) extend(i, newRow int) (row int, repeats bool) {
	e := &c.events[i]
	if !journal.Routine(e.Kind) {
		c.groupChanged[e.Group] = i
		if e.Group == "" {
			c.clientChanged[e.ClientID] = i
		}
	}
	if e.Kind != model.EventCommitted {
		return 0, false
	}
	p := groupPartition{group: e.Group}
	for topic, indexes := range e.Partitions { // a commit has one partition
		p.topic, p.index = topic, indexes[0]
	}
	run, exists := c.runs[p]
	unbroken := run.event >= max(c.groupChanged[e.Group], c.clientChanged[e.ClientID])
	if exists && unbroken && sameCommit(&c.events[run.event], e) {
		return run.row, true
	}
	c.runs[p] = commitRun{i, newRow}
	return 0, false
}

func sameCommit(a, b *model.Event) bool {
	return a.Offset == b.Offset && a.Member == b.Member && a.ClientID == b.ClientID && a.Epoch == b.Epoch && a.Cause == b.Cause
}

// cut omits the oldest rows beyond limit. Routine rows go first, until they take only a quarter of
// the limit. The note counts the omitted events and ends with suffix; it is "" if there are none.
func cut(events []model.Event, all []row, limit int, suffix string) (shown []row, note string) {
	excess := len(all) - limit
	if excess <= 0 {
		return all, ""
	}
	routineRows := 0
	for _, r := range all {
		if journal.Routine(events[r.event].Kind) {
			routineRows++
		}
	}
	var commits, others omission
	commits.rows = min(excess, max(routineRows-limit/4, 0))
	others.rows = excess - commits.rows
	shown = slices.DeleteFunc(all, func(r row) bool {
		if journal.Routine(events[r.event].Kind) {
			return commits.take(r)
		}
		return others.take(r)
	})
	what := textfmt.Count(commits.events+others.events, "earlier event")
	if others.events == 0 {
		what = textfmt.Count(commits.events, "earlier commit event")
	}
	return shown, "   … " + what + suffix + "\n"
}

// omission has the number of rows that remain to be omitted, and counts the events of omitted rows.
type omission struct{ rows, events int }

func (o *omission) take(r row) bool {
	if o.rows == 0 {
		return false
	}
	o.rows, o.events = o.rows-1, o.events+r.times
	return true
}
