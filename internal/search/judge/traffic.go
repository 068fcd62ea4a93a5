package judge

import (
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/search/decode"
)

// traffic follows how the processes of a run consume.
type traffic struct {
	mu        sync.Mutex
	consumers map[string]*consumer // by process name: the latest incarnation that has consumed
	events    int                  // joins, and fetches that returned records
}

// consumer is an incarnation that has used a group or sent a fetch. The groups of earlier
// incarnations do not count, because some workers choose a new group ID at each start.
type consumer struct {
	process  *fakekafka.Process
	groups   map[string]bool      // true if it has joined, false if it has only committed
	offsets  map[decode.Ref]int64 // of its latest fetch, by decode.Ref.AsSent
	from     int64                // the sum of the offsets at which it began to fetch
	shares   bool                 // it uses a share group, whose fetches have no offsets
	received bool                 // a fetch has returned records
}

func (t *traffic) watch(k *fakekafka.Cluster) {
	t.consumers = map[string]*consumer{}
	k.On(fakekafka.AnyAPI).Optional().Before(t.request)
	k.On(fakekafka.AnyAPI).Optional().Observe(t.response)
}

func (t *traffic) request(call *fakekafka.Call) {
	group, joins := groupOf(call.Request)
	isFetch := call.API == fakekafka.Fetch
	if call.Process == nil || (group == "" && !isFetch) {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	c := t.consumers[call.Process.Name()]
	switch {
	// An application that takes the name of one that has ended counts its incarnations from 1 again.
	case c == nil || c.process.Incarnation() < call.Process.Incarnation() || ended(c.process) && !ended(call.Process):
		next := &consumer{process: call.Process, groups: map[string]bool{}, offsets: map[decode.Ref]int64{}}
		c, t.consumers[call.Process.Name()] = next, next
	case c.process != call.Process:
		return
	}
	if !isFetch {
		if joined, known := c.groups[group]; !known || joins && !joined {
			c.groups[group] = joins
			t.events++
		}
		c.shares = c.shares || call.API == fakekafka.ShareGroupHeartbeat
		return
	}
	for _, p := range decode.FetchPositions(call.Request) {
		if _, known := c.offsets[p.AsSent()]; !known {
			c.from += p.Offset
		}
		c.offsets[p.AsSent()] = p.Offset
	}
}

func ended(p *fakekafka.Process) bool { return p.Context().Err() != nil }

func (t *traffic) response(call *fakekafka.Call) {
	hasRecords := len(decode.Delivered(call.Response)) > 0
	if call.Process == nil || (!hasRecords && call.API != fakekafka.SyncGroup) {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.events++
	if c := t.consumers[call.Process.Name()]; c != nil && c.process == call.Process && hasRecords {
		c.received = true
	}
}

// groupOf returns the group that a request joins as a consumer, or commits to. A group of another
// protocol type does not count, because it has no lag to wait for.
func groupOf(req kmsg.Request) (group string, joins bool) {
	key, joins := wire.Key(req.Key()), wire.IdentifiesConsumer(req)
	if joins || key == wire.OffsetCommit || key == wire.TxnOffsetCommit {
		return wire.GroupOf(req), joins
	}
	return "", false
}

// usage is a summary of the traffic.
type usage struct {
	events    int
	groups    []string        // sorted
	joined    []string        // those of the groups that a process has joined
	consumers map[string]bool // the names of the processes that have consumed
	// The rest is about the current incarnations.
	consuming         map[string]bool // by process name
	fetched, received bool
	from              int64 // see consumer.from
}

// usage takes the current incarnation of each application.
func (t *traffic) usage(current []*fakekafka.Process) usage {
	t.mu.Lock()
	defer t.mu.Unlock()
	u := usage{events: t.events, consumers: map[string]bool{}, consuming: map[string]bool{}}
	for name, c := range t.consumers {
		u.consumers[name] = true
		for group, joined := range c.groups {
			if u.groups = append(u.groups, group); joined {
				u.joined = append(u.joined, group)
			}
		}
		if slices.Contains(current, c.process) {
			u.consuming[name], u.received = true, u.received || c.received
			u.fetched, u.from = u.fetched || len(c.offsets) > 0, u.from+c.from
		}
	}
	slices.Sort(u.groups)
	u.groups = slices.Compact(u.groups)
	return u
}

// reached reports whether one of the incarnations has asked for the records from this offset on. It
// has then received all earlier ones that it is going to handle.
func (t *traffic) reached(current []*fakekafka.Process, topic fakekafka.TopicInfo, index int32, offset int64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.ContainsFunc(current, func(p *fakekafka.Process) bool {
		c := t.consumers[p.Name()]
		if c == nil || c.process != p {
			return false
		}
		asked := max(c.offsets[decode.ByName(topic.Name, index)], c.offsets[decode.ByID(topic.ID, index)])
		return c.shares || asked >= offset
	})
}
