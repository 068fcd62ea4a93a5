package fakekafka_test

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// waitFixture is a cluster in a bubble, with the topic "o" and the group "g".
type waitFixture struct {
	t        *testing.T
	owner    *faketb.TB // the cluster's test
	k        *fk.Cluster
	g        *fk.Group
	o        *fk.TopicHandle
	protocol string
	a        *manualMember // nil until it joins
	session  int32         // the epoch of a's share session
}

func withWaitFixture(t *testing.T, protocol string, opts []fk.Option, test func(*waitFixture)) {
	synctest.Test(t, func(t *testing.T) {
		owner := faketb.New(t)
		k := fk.Start(owner, append([]fk.Option{
			fk.InMemoryNetwork(), fk.Topic("o", 1), fk.Config("offsets.topic.num.partitions", "1"),
			fk.Config("share.coordinator.state.topic.num.partitions", "1"), fk.Config("transaction.state.log.num.partitions", "1"),
			fk.Config("group.consumer.heartbeat.interval.ms", "5000"), fk.Config("group.share.heartbeat.interval.ms", "5000"),
		}, opts...)...)
		test(&waitFixture{t: t, owner: owner, k: k, g: k.Group("g"), o: k.Topic("o"), protocol: protocol})
	})
}

// join makes the client "a" a member, unless it is one.
func (fx *waitFixture) join() {
	if fx.a == nil {
		fx.a = joinManualMember(fx.t, fx.k, fx.protocol, "a")
		fx.a.sendHeartbeat(fx.a.assigned)
	}
}

func (fx *waitFixture) produce() { fx.o.Produce(fk.V("x")) }

// commit makes "a" commit offset 1.
func (fx *waitFixture) commit() {
	req := (&rawMember{group: "g", id: "a", generation: fx.a.epoch}).commit(1)
	req.Version, req.Topics[0].Topic = 9, "o"
	require.Zero(fx.t, fx.a.Do(req).(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode)
}

// startShare gives the share group a member and one record.
func (fx *waitFixture) startShare() {
	fx.g.SetConfig("share.auto.offset.reset", "earliest")
	fx.produce()
	fx.join()
	time.Sleep(time.Second) // until the next assignment is due
	fx.a.sendHeartbeat(nil)
}

// Types of acknowledgement.
const ackAccept, ackReject = 1, 3

// acquire makes "a" acquire the record, and then send these acknowledgements for it.
func (fx *waitFixture) acquire(acks ...int8) {
	topic := fx.a.Do(versioned(metadataOf("o"), 12)).(*kmsg.MetadataResponse).Topics[0].TopicID
	fetch := func(acks ...kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch) {
		resp := fx.a.Do(&kmsg.ShareFetchRequest{
			Version: 1, GroupID: new("g"), MemberID: new("a"), ShareSessionEpoch: fx.session, MaxBytes: 1 << 20, MaxRecords: 1, BatchSize: 1,
			Topics: []kmsg.ShareFetchRequestTopic{{TopicID: topic, Partitions: []kmsg.ShareFetchRequestTopicPartition{{AcknowledgementBatches: acks}}}},
		})
		require.Zero(fx.t, resp.(*kmsg.ShareFetchResponse).ErrorCode)
		fx.session++
	}
	if fetch(); len(acks) > 0 {
		fetch(kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch{AcknowledgeTypes: acks})
	}
}

// fakeSearch implements the part of core.Run that waits use.
type fakeSearch struct {
	core.Run
	disturbing atomic.Bool

	mu   sync.Mutex
	last string // how the latest wait has ended: "", "passed" or "expired"
}

func (*fakeSearch) Limit(d time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), d)
}

func (*fakeSearch) Started(core.Process, core.Controls)     {}
func (*fakeSearch) GateRetention(_ bool, check func() bool) { check() }
func (*fakeSearch) HasFaults() bool                         { return true }
func (*fakeSearch) Stopping() bool                          { return false }
func (*fakeSearch) HidesGuests(string) bool                 { return false }
func (s *fakeSearch) Disturbing() bool                      { return s.disturbing.Load() }

func (s *fakeSearch) WaitEnded(expired bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.last = map[bool]string{false: "passed", true: "expired"}[expired]
}

func (s *fakeSearch) lastWait() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.last
}

// options returns the options of a cluster in this search. A search always sets WaitLimit.
func (s *fakeSearch) options() []fk.Option {
	return []fk.Option{fk.WaitLimit(10 * time.Second), core.InSearch(s)}
}
