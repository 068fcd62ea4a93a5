package consumer

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/consumer/reconcile"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/internal/offsetstore"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// A rollback must restore the durable state, the indexes and the timers.

// txSteps lists changes to the group g of newTxFixture. They are tried alone and in random sequences.
var txSteps = map[string]func(*Tx){
	"increment the epoch":     func(tx *Tx) { tx.putGroup(6, 8) },
	"delete the group":        func(tx *Tx) { tx.put(records.TypeConsumerGroup, "", nil) },
	"set the target epoch":    func(tx *Tx) { tx.putTarget(6, 123) },
	"delete the target epoch": func(tx *Tx) { tx.put(records.TypeConsumerTarget, "", nil) },
	"add a member": func(tx *Tx) {
		tx.putMember("new", attributes{topics: []string{"bar"}, assignor: kmsg.StringPtr("range")})
	},
	"add a static member":  func(tx *Tx) { tx.putMember("new", attributes{instanceID: kmsg.StringPtr("k")}) },
	"make a member static": func(tx *Tx) { tx.putMember("c", attributes{instanceID: kmsg.StringPtr("j")}) },
	"move an instance ID": func(tx *Tx) {
		tx.putMember("new", attributes{instanceID: kmsg.StringPtr("i"), regex: "f.*"})
	},
	"change an instance ID": func(tx *Tx) {
		tx.putMember("a", attributes{instanceID: kmsg.StringPtr("k"), topics: []string{"bar", "foo"}, regex: "b.*"})
	},
	"make a member dynamic": func(tx *Tx) { tx.putMember("a", attributes{topics: []string{"foo"}}) },
	"switch to the classic protocol": func(tx *Tx) {
		tx.putMember("c", attributes{classic: &records.ClassicMember{Protocols: []records.ClassicProtocol{{Name: "sticky"}, {Name: "range"}}}})
	},
	"switch to the consumer protocol": func(tx *Tx) {
		tx.putMember("b", attributes{topics: []string{"foo"}, rebalanceTimeoutMs: 7})
	},
	"remove a":                 func(tx *Tx) { tx.removeMember("a") },
	"remove b":                 func(tx *Tx) { tx.removeMember("b") },
	"remove c":                 func(tx *Tx) { tx.removeMember("c") },
	"remove d":                 func(tx *Tx) { tx.removeMember("d") },
	"remove an unknown member": func(tx *Tx) { tx.removeMember("nobody") },
	"set an unsorted target": func(tx *Tx) {
		tx.putTargetMember("a", []assignors.Share{{Topic: topicID(1), Partitions: []int32{2, 0}}})
	},
	"set a sorted target": func(tx *Tx) {
		tx.putTargetMember("a", []assignors.Share{{Topic: topicID(1), Partitions: []int32{0, 2}}})
	},
	"set the target of a new member": func(tx *Tx) {
		tx.putTargetMember("new", []assignors.Share{{Topic: topicID(2), Partitions: []int32{1, 0}}})
	},
	"delete a target": func(tx *Tx) { tx.put(records.TypeConsumerTargetMember, "b", nil) },
	"revoke all partitions": func(tx *Tx) {
		tx.putCurrent("a", reconcile.Assignment{Epoch: 5, Previous: 4, State: reconcile.Stable})
	},
	"start a revocation": func(tx *Tx) {
		own := func(p int32) reconcile.Ownership { return reconcile.OwnershipOf(partitionSet{topicID(1): {p}}, 4) }
		tx.putCurrent("a", reconcile.Assignment{Epoch: 4, Previous: 4, State: reconcile.Unrevoked, Assigned: own(1), Pending: own(3)})
	},
	"assign partitions": func(tx *Tx) {
		tx.putCurrent("c", reconcile.Assignment{Epoch: 5, Previous: 4, Assigned: reconcile.OwnershipOf(partitionSet{topicID(2): {0, 1}}, 5)})
	},
	"delete an assignment": func(tx *Tx) { tx.put(records.TypeConsumerCurrentMember, "b", nil) },
	"resolve a regex":      func(tx *Tx) { tx.putRegex("b.*", &resolvedRegex{topics: []string{"bar"}, version: 4, at: 5}) },
	"resolve a regex again": func(tx *Tx) {
		tx.putRegex("f.*", &resolvedRegex{topics: []string{"bar", "foo"}, version: 4, at: 5})
	},
	"delete a regex":               func(tx *Tx) { tx.put(records.TypeConsumerRegex, "f.*", nil) },
	"add a record of another type": func(tx *Tx) { tx.add(foreignRecord) },
}

// foreignRecord is a record that a consumer group never writes, and that changes nothing.
var foreignRecord = model.Record{Key: records.OffsetKey{Group: "g", Topic: "none"}.Encode()}

func topicID(n byte) assignors.TopicID { return assignors.TopicID{n} }

// newTxFixture returns a coordinator with four groups. The consumer group g has a static member with a
// regex, a classic member that must revoke, and a member that waits for partitions. The others are
// classic, empty and pending deletion.
func newTxFixture(t *testing.T) *fixture {
	f := newFixture()
	subscribed := (&kmsg.ConsumerMemberMetadata{Version: 1, Topics: []string{"foo"}}).AppendTo(nil)
	tx := f.begin("g")
	tx.putGroup(5, 7)
	for _, id := range []string{"d", "a"} { // d keeps an instance ID that a has taken and then left behind
		tx.putMember(id, attributes{instanceID: kmsg.StringPtr("left behind")})
	}
	tx.putMember("a", attributes{
		instanceID: kmsg.StringPtr("i"), rackID: kmsg.StringPtr("r"), clientID: "x", clientHost: "/h", topics: []string{"foo"}, regex: "f.*", rebalanceTimeoutMs: 9,
		assignor: kmsg.StringPtr("range"),
	})
	tx.putMember("b", attributes{topics: []string{"bar", "foo"}, classic: &records.ClassicMember{SessionTimeoutMs: 10_000, Protocols: []records.ClassicProtocol{
		{Name: "range", Metadata: subscribed},
	}}})
	tx.putMember("c", attributes{topics: []string{"bar"}, assignor: kmsg.StringPtr("uniform")})
	tx.putTarget(4, 99)
	tx.putTargetMember("a", []assignors.Share{{Topic: topicID(1), Partitions: []int32{16, 0, 3}}}) // in the order of Kafka's sets
	tx.putTargetMember("b", []assignors.Share{{Topic: topicID(1), Partitions: []int32{2}}})
	tx.putCurrent("a", reconcile.Assignment{Epoch: 4, Previous: 3, State: reconcile.Stable, Assigned: reconcile.OwnershipOf(partitionSet{topicID(1): {1, 3}}, 4)})
	tx.putCurrent("b", reconcile.Assignment{
		Epoch: 3, Previous: 3, State: reconcile.Unrevoked,
		Assigned: reconcile.OwnershipOf(partitionSet{topicID(1): {2}}, 2), Pending: reconcile.OwnershipOf(partitionSet{topicID(1): {0}}, 2),
	})
	tx.putCurrent("c", reconcile.Assignment{Epoch: 4, Previous: 2, State: reconcile.Unreleased})
	tx.putRegex("f.*", &resolvedRegex{topics: []string{"foo"}, version: 1, at: 2})
	tx.Commit()
	for _, m := range f.Group("g").members {
		f.Group("g").renewSession(m)
	}
	for _, id := range []string{"empty", "deleted"} {
		tx = f.begin(id)
		tx.putGroup(3, 0)
		tx.Commit()
	}
	f.Group("deleted").MarkDeleted()

	for _, id := range []string{"one", "two"} {
		f.classic.Join(model.Command{Ticket: 1, Client: model.Client{ID: id}}, &kmsg.JoinGroupRequest{
			Version: 5, Group: "classic", InstanceID: &id, SessionTimeoutMillis: 45_000, RebalanceTimeoutMillis: 60_000,
			ProtocolType: "consumer", Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "range", Metadata: subscribed}},
		}, &f.begin("classic").Tx)
	}
	for range 2 { // the initial delay is extended once
		for timer := range f.ctx.Timers.Due(f.ctx.Now) {
			timer.(*effects.Timer).Fire()
		}
	}
	state := f.classic.Group("classic").Snapshot()
	require.Equal(t, "CompletingRebalance", state.State)
	for _, id := range []string{"g", "classic"} {
		f.groups.Entry(id).Offsets.Committed.Set(offsetstore.TopicPartition{Topic: "foo"}, offsetstore.Entry{})
	}
	f.ctx.EndStep()
	return f
}

// dump returns the whole state as text. It includes addresses, because a rollback must restore the
// objects that timers and waiting requests refer to.
func (f *fixture) dump() string {
	var b strings.Builder
	fmt.Fprintf(&b, "next offset %d\n", f.ctx.NextOffset)
	for _, id := range f.groups.IDs() {
		e := f.groups.Entry(id)
		fmt.Fprintf(&b, "%s: %p %p writable %t no offsets %t\n", id, e, e.Group, f.groups.ForWrite(id) != nil, e.Offsets.Empty())
		if g := f.classic.Group(id); g != nil {
			fmt.Fprintf(&b, "  %p %+v\n", g.Stored(), g.Snapshot())
		}
		g := f.Group(id)
		if g == nil {
			continue
		}
		cached := "none"
		if g.cachedHomogeneous != nil {
			cached = fmt.Sprint(*g.cachedHomogeneous)
		}
		fmt.Fprintln(&b, g.DurableState(), g.hasEpochRecord, g.target, g.targetOrder)
		fmt.Fprintln(&b, g.order, g.static, g.owners, g.topicUsers, g.regexTopics, g.regexUsers, g.votes)
		fmt.Fprintln(&b, g.classicMembers, g.classicProtocols, g.stableAt, cached)
		for _, id := range sorted.Keys(g.members) {
			fmt.Fprintf(&b, "  %s %p %s\n", id, g.members[id], g.members[id].id)
		}
	}
	var timers []string
	for t := range f.ctx.Timers.All() {
		timers = append(timers, fmt.Sprintf("%p %+v", t, t.(*effects.Timer).Describe()))
	}
	slices.Sort(timers)
	return b.String() + strings.Join(timers, "\n")
}

func TestRollbackOfRecords(t *testing.T) {
	t.Parallel()
	all := slices.Sorted(maps.Keys(txSteps))
	f := newTxFixture(t)
	before := f.dump()
	rollBack := func(t *testing.T, steps ...string) {
		tx := f.begin("g")
		for _, name := range steps {
			txSteps[name](tx)
		}
		tx.Rollback()
		require.Equal(t, before, f.dump(), "%v", steps)
		require.False(t, f.ctx.HasBatches())
	}
	for _, name := range all {
		rollBack(t, name)
	}
	rng := rand.New(rand.NewPCG(3, 4))
	for range 3000 {
		var steps []string
		for range 2 + rng.IntN(6) {
			steps = append(steps, all[rng.IntN(len(all))])
		}
		rollBack(t, steps...)
	}
}

func TestRollbackOfCreationDeletionAndConversion(t *testing.T) {
	t.Parallel()
	f := newTxFixture(t)
	before := f.dump()
	retire := func(tx *Tx) { f.classic.Group("classic").Retire(&tx.Tx, "", tx.Client) }
	for _, tc := range []struct {
		name, group string
		change      func(*Tx)
	}{
		{"create a group", "none", func(tx *Tx) {
			tx.putMember("m", attributes{instanceID: kmsg.StringPtr("i")})
			tx.putGroup(2, 0)
			tx.putCurrent("m", reconcile.Assignment{Epoch: 2})
		}},
		{"create, delete and create a group", "none", func(tx *Tx) {
			tx.putGroup(2, 0)
			tx.put(records.TypeConsumerGroup, "", nil)
			tx.putGroup(2, 0)
		}},
		{"delete a classic group", "classic", retire},
		{"replace a classic group", "classic", func(tx *Tx) {
			retire(tx)
			tx.putMember("m", attributes{})
			tx.putGroup(1, 0)
		}},
		{"dissolve an empty group", "empty", func(tx *Tx) { tx.Tx = *tx.group().Dissolve() }},
		{"delete a group with members", "g", func(tx *Tx) { tx.add(tx.group().Tombstones()...) }},
		{"downgrade a group", "g", func(tx *Tx) {
			g := tx.group()
			g.downgrade(tx, []*member{g.members["a"], g.members["c"], g.members["d"]}, "", membership.Downgrade{Generation: 5})
		}},
		{"replace a group that is pending deletion", "deleted", func(tx *Tx) {
			tx.group().discard(tx)
			tx.putMember("m", attributes{})
			tx.putGroup(2, 0)
		}},
		{"discard a group that is pending deletion", "deleted", func(tx *Tx) { tx.group().discard(tx) }},
	} {
		tx := f.begin(tc.group)
		tc.change(tx)
		require.NotEqual(t, before, f.dump(), tc.name)
		tx.Rollback()
		require.Equal(t, before, f.dump(), tc.name)
	}
}
