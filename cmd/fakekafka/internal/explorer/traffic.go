package explorer

import (
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// traffic follows the requests of a run's workers.
type traffic struct {
	mu                sync.Mutex
	members           map[string]membership // by process name
	started, produces int
	joins             int
	deliveries        int // fetches that returned records
	fetches           bool
}

// membership has the groups of the latest incarnation that used any. Those of earlier ones do not
// count, because some workers choose a new group ID at each start.
type membership struct {
	incarnation int
	groups      []string
}

func (t *traffic) watch(k *fakekafka.Cluster) {
	t.members = map[string]membership{}
	k.On(fakekafka.AnyAPI).Optional().Observe(t.observe)
}

func (t *traffic) observe(c *fakekafka.Call) {
	if c.Process == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.fetches = t.fetches || c.API == fakekafka.Fetch
	if c.API == fakekafka.Produce {
		t.produces++
	}
	if hasRecords(c.Response) {
		t.deliveries++
	}
	group, m := consumerGroup(c.Request), t.members[c.Process.Name()]
	if group == "" || c.Process.Incarnation() < m.incarnation {
		return
	}
	if c.Process.Incarnation() > m.incarnation {
		m = membership{incarnation: c.Process.Incarnation()}
	}
	if !slices.Contains(m.groups, group) {
		m.groups = append(m.groups, group)
		t.joins++
	}
	t.members[c.Process.Name()] = m
}

func hasRecords(resp kmsg.Response) bool {
	switch resp := resp.(type) {
	case *kmsg.FetchResponse:
		return slices.ContainsFunc(resp.Topics, func(t kmsg.FetchResponseTopic) bool {
			return slices.ContainsFunc(t.Partitions, func(p kmsg.FetchResponseTopicPartition) bool { return len(p.RecordBatches) > 0 })
		})
	case *kmsg.ShareFetchResponse:
		return slices.ContainsFunc(resp.Topics, func(t kmsg.ShareFetchResponseTopic) bool {
			return slices.ContainsFunc(t.Partitions, func(p kmsg.ShareFetchResponseTopicPartition) bool { return len(p.AcquiredRecords) > 0 })
		})
	}
	return false
}

// consumerGroup returns the group that a request joins as a consumer or commits to.
func consumerGroup(req kmsg.Request) string {
	switch req := req.(type) {
	case *kmsg.JoinGroupRequest:
		if req.ProtocolType == "consumer" {
			return wire.GroupOf(req)
		}
	case *kmsg.ConsumerGroupHeartbeatRequest, *kmsg.ShareGroupHeartbeatRequest, *kmsg.StreamsGroupHeartbeatRequest,
		*kmsg.OffsetCommitRequest, *kmsg.TxnOffsetCommitRequest:
		return wire.GroupOf(req)
	}
	return ""
}

func (t *traffic) noteStart() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.started++
}

// groups returns the sorted groups that the workers use.
func (t *traffic) groups() (ids []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, m := range t.members {
		ids = append(ids, m.groups...)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// starting reports whether the worker's latest incarnation has yet to use a group.
func (t *traffic) starting(w *fakekafka.App) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := w.Process()
	return t.members[p.Name()].incarnation != p.Incarnation()
}

func (t *traffic) starts() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.started
}

func (t *traffic) fetched() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.fetches
}

// activity returns a number that grows when a worker starts, joins, receives records or produces.
func (t *traffic) activity() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.started + t.joins + t.deliveries + t.produces
}

// writes returns the number of Produce requests.
func (t *traffic) writes() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.produces
}
