//go:build long

package pairs

import (
	"context"
	"slices"
	"time"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// A call is a control, a wait or a read. Only a control can be the first of a pair.
type call struct {
	name    string // TYPE.METHOD
	do      func(*world) any
	applies func(facts) bool // nil: always
	changes func(*facts)     // nil: nothing
	frees   bool             // its purpose is to let a request continue
}

func applicable(calls []call, f facts) []call {
	return slices.DeleteFunc(slices.Clone(calls), func(c call) bool { return c.applies != nil && !c.applies(f) })
}

func (c call) after(f facts) facts {
	if c.changes != nil {
		c.changes(&f)
	}
	return f
}

func isHeld(f facts) bool         { return f.holds > 0 }
func isUp(f facts) bool           { return !f.stopped }
func isStalled(f facts) bool      { return f.stalled }
func hasTransaction(f facts) bool { return f.transaction }
func isSecured(f facts) bool      { return f.secured }
func stopsBroker(f *facts)        { f.stopped = true }

// isSettled limits a control that neither ends nor frees a request of the other states.
func isSettled(f facts) bool { return f == facts{} }

var controls = slices.Concat(releases, groupControls, brokerControls, instanceControls, topicControls, otherControls)

var releases = []call{
	{name: "Hold.Release", frees: true, applies: isHeld, changes: func(f *facts) { f.holds-- }, do: func(w *world) any {
		w.holds[0].Release()
		w.holds = w.holds[1:]
		return nil
	}},
	{name: "Cluster.ReleaseAll", frees: true, do: func(w *world) any { w.k.ReleaseAll(); w.paused = false; return nil },
		changes: func(f *facts) { f.holds, f.paused, f.isolated, f.inLockstep = 0, false, false, false }},
	{name: "MemberHandle.Resume", frees: true, do: func(w *world) any { w.paused = false; return w.g.Member("a").Resume() },
		applies: func(f facts) bool { return f.paused }, changes: func(f *facts) { f.paused = false }},
	{name: "BrokerHandle.Heal", frees: true, do: func(w *world) any { return w.k.Broker(1).Heal() },
		applies: func(f facts) bool { return f.isolated }, changes: func(f *facts) { f.isolated = false }},
	{name: "ReplicaHandle.Resume", frees: true, do: func(w *world) any { return w.follower().Resume() },
		applies: isStalled, changes: func(f *facts) { f.stalled = false }},
	{name: "ReplicaHandle.DropFromISR", frees: true, do: func(w *world) any { return w.follower().DropFromISR() }, applies: isStalled},
	{name: "FaultRule.Remove", frees: true, do: func(w *world) any { w.rule.Remove(); return nil },
		applies: func(f facts) bool { return f.hasRule }},
}

var groupControls = []call{
	{name: "MemberHandle.Pause", do: func(w *world) any { return w.g.Member("a").Pause() },
		applies: func(f facts) bool { return !f.paused }, changes: func(f *facts) { f.paused = true }},
	{name: "MemberHandle.Evict", do: func(w *world) any { w.loseIf(w.paused); return w.g.Member("a").Evict() }},
	{name: "MemberHandle.Fence", do: func(w *world) any { return w.g.Member("a").Fence() }},
	{name: "Group.Rebalance", do: func(w *world) any { return w.g.Rebalance() }},
	{name: "Group.MoveCoordinator", do: func(w *world) any { return w.g.MoveCoordinator(2) }},
	{name: "Group.ReloadCoordinator", do: func(w *world) any { return w.g.ReloadCoordinator() }},
	{name: "Group.Hold", do: func(w *world) any { return w.g.Hold(fk.Beat).Err() }},
	{name: "Group.ExpectMembers", do: func(w *world) any { return w.g.ExpectMembers(2) }},
	{name: "Group.SetCommitted", do: func(w *world) any { return w.g.SetCommitted("orders", map[int32]int64{0: 0}) }},
	{name: "Group.Admit", do: func(w *world) any { return w.g.Admit("a") }, applies: func(f facts) bool { return f.inLockstep }},
	{name: "Group.Lockstep", do: func(w *world) any { return w.g.Lockstep() }, applies: isSettled},
	{name: "Group.LeaveTogether", do: func(w *world) any { return w.g.LeaveTogether() }, applies: isSettled},
	{name: "Group.SetConfig", do: func(w *world) any { return w.g.SetConfig("consumer.session.timeout.ms", "50000") }, applies: isSettled},
	{name: "Cluster.Join", applies: isSettled, do: func(w *world) any {
		return w.k.Join("other", fk.Member{ClientID: "c", Topics: []string{"orders"}}).Err()
	}},
}

var brokerControls = []call{
	{name: "BrokerHandle.Stop", do: func(w *world) any { return w.k.Broker(1).Stop() }, applies: isUp, changes: stopsBroker},
	{name: "BrokerHandle.Kill", do: func(w *world) any { return w.k.Broker(1).Kill() }, applies: isUp, changes: stopsBroker},
	{name: "BrokerHandle.Remove", do: func(w *world) any { return w.k.Broker(1).Remove() }, applies: isUp, changes: stopsBroker},
	{name: "BrokerHandle.Start", do: func(w *world) any { return w.k.Broker(1).Start() },
		applies: func(f facts) bool { return f.stopped }, changes: func(f *facts) { f.stopped = false }},
	{name: "BrokerHandle.Restart", do: func(w *world) any { return w.k.Broker(1).Restart() }, applies: isUp},
	{name: "BrokerHandle.RestartAfter", do: func(w *world) any { return w.k.Broker(1).RestartAfter(time.Millisecond / 2) }, applies: isSettled},
	{name: "BrokerHandle.RestartAtNewAddress", do: func(w *world) any { return w.k.Broker(1).RestartAtNewAddress() }, applies: isSettled},
	{name: "BrokerHandle.Isolate", do: func(w *world) any { return w.k.Broker(1).Isolate("a") },
		applies: func(f facts) bool { return !f.isolated }, changes: func(f *facts) { f.isolated = true }},
	{name: "BrokerHandle.Latency", do: func(w *world) any { return w.k.Broker(1).Latency(2 * latency) }, applies: isSettled},
	{name: "BrokerHandle.Bandwidth", do: func(w *world) any { return w.k.Broker(1).Bandwidth(1 << 20) }, applies: isSettled},
	{name: "BrokerHandle.Add", do: func(w *world) any { return w.k.Broker(4).Add("") }, applies: isSettled},
	{name: "Cluster.DropConnections", do: func(w *world) any { return w.k.DropConnections("a") > 0 }},
}

var instanceControls = []call{
	{name: "App.Crash", do: func(w *world) any { w.a.Crash(); return nil }},
	{name: "App.Stop", do: func(w *world) any { w.loseIf(true); return w.a.Stop() }},
	{name: "App.Restart", do: func(w *world) any { return w.a.Restart() }},
	{name: "Process.Evict", do: func(w *world) any { w.loseIf(w.paused); return w.a.Process().Evict() }},
	{name: "Process.Expire", do: func(w *world) any { w.loseIf(w.paused); w.a.Process().Expire(); return nil }},
}

var topicControls = []call{
	{name: "TopicHandle.MoveLeader", do: func(w *world) any { return w.orders.MoveLeader(0, 3) }},
	{name: "TopicHandle.BumpLeaderEpoch", do: func(w *world) any { return w.orders.BumpLeaderEpoch(0) }},
	{name: "TopicHandle.Produce", do: func(w *world) any { return w.orders.Produce(fk.V("p").On(0)) }},
	{name: "TopicHandle.Delete", do: func(w *world) any { return w.orders.Delete() }},
	{name: "TopicHandle.DeleteRecords", do: func(w *world) any { return w.orders.DeleteRecords(0, w.orders.EndOffset(0)) }},
	{name: "TopicHandle.AddPartitions", do: func(w *world) any { return w.orders.AddPartitions(1) }},
	{name: "TopicHandle.Create", do: func(w *world) any { return w.k.Topic("other").Create(1) }, applies: isSettled},
	{name: "TopicHandle.SetConfig", do: func(w *world) any { return w.orders.SetConfig("max.message.bytes", "1") }},
	{name: "TopicHandle.ApplyRetention", do: func(w *world) any { return w.orders.ApplyRetention() }, applies: isSettled},
	{name: "TopicHandle.Compact", do: func(w *world) any { return w.orders.Compact() }, applies: isSettled},
	{name: "ReplicaHandle.Stall", do: func(w *world) any { return w.follower().Stall() },
		applies: func(f facts) bool { return !f.stalled }, changes: func(f *facts) { f.stalled = true }},
	{name: "ReplicaHandle.ElectUnclean", do: func(w *world) any { return w.follower().ElectUnclean() }, applies: isStalled},
	{name: "ReplicaHandle.Corrupt", do: func(w *world) any { return w.orders.Replica(0, 1).Corrupt(0) }, applies: isSettled},
	{name: "ReplicaHandle.Repair", do: func(w *world) any { return w.orders.Replica(0, 1).Repair() }, applies: isSettled},
}

var otherControls = []call{
	{name: "Cluster.FastForward", do: func(w *world) any { w.loseIf(w.paused); return w.k.FastForward(time.Minute) }},
	{name: "FetchSessions.EvictAll", do: func(w *world) any { return w.k.FetchSessions().EvictAll() }},
	{name: "FaultRule.Fail", do: func(w *world) any { return w.k.On(fk.OffsetCommit).Fail(fk.CoordinatorLoadInProgress).Err() }},
	{name: "FaultRule.Hold", do: func(w *world) any { return w.k.On(fk.Produce).Hold().Err() }},
	{name: "FaultRule.HoldReply", do: func(w *world) any { return w.k.On(fk.Fetch).HoldReply().Err() }},
	{name: "FaultRule.LoseReply", do: func(w *world) any { return w.k.On(fk.Fetch).Times(1).LoseReply().Err() }},
	{name: "TransactionHandle.Abort", do: func(w *world) any { return w.k.Transaction("tx").Abort() }, applies: hasTransaction},
	{name: "TransactionHandle.Expire", do: func(w *world) any { return w.k.Transaction("tx").Expire() }, applies: hasTransaction},
	{name: "TransactionHandle.Fence", do: func(w *world) any { return w.k.Transaction("tx").Fence() }, applies: hasTransaction},
	{name: "Cluster.CreateACLs", do: func(w *world) any { return w.k.CreateACLs(denyGroup) }, applies: isSecured},
	{name: "Cluster.DeleteACLs", do: func(w *world) any { return w.k.DeleteACLs(w.k.ACLs()...) }, applies: isSecured},
	{name: "Cluster.RotateCertificate", do: func(w *world) any { return w.k.RotateCertificate() }, applies: isSecured},
	{name: "UserHandle.Revoke", do: func(w *world) any { return w.k.User("svc").Revoke() }, applies: isSecured},
	{name: "UserHandle.SetPassword", do: func(w *world) any { return w.k.User("svc").SetPassword("other") }, applies: isSecured},
	{name: "UserHandle.ExpireSessions", do: func(w *world) any { return w.k.User("svc").ExpireSessions() }, applies: isSecured},
}

var observers = []call{
	{name: "Group.AwaitStable", do: func(w *world) any {
		return w.wait(func(ctx context.Context) error { return w.g.Stable(ctx, w.size) })
	}},
	{name: "Group.AwaitFetching", do: func(w *world) any { return w.wait(w.g.Fetching) }},
	{name: "Hold.Await", do: func(w *world) any { return w.wait(w.holds[0].Reached) }, applies: isHeld},
	{name: "Group.Committed", do: func(w *world) any { return w.committed() }},
	{name: "Group.State", do: func(w *world) any { return w.members() }},
	{name: "TopicHandle.Records", do: func(w *world) any { return w.records() }},
	{name: "FetchSessions.List", do: func(w *world) any { return len(w.k.FetchSessions().List()) }},
	{name: "TransactionHandle.State", do: func(w *world) any { return w.k.Transaction("tx").State().State }, applies: hasTransaction},
}
