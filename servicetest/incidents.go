package servicetest

import (
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/servicetest/internal/plan"
)

// This file has the events and the conditions from which the workloads are made.

const (
	// heartbeatTime exceeds the default intervals of both group protocols.
	heartbeatTime = 6 * time.Second
	// slowTime is the delay of a slow request or call.
	slowTime = 300 * time.Millisecond
	// backlogTime replaces it during a whole rebalance. A member that finishes a poll of 500 records before
	// it rejoins is then in time for a rebalance timeout of 60 s.
	backlogTime = 100 * time.Millisecond
	// failureTime is the duration of a failing one. It slows a loop of retries without a backoff.
	failureTime = 10 * time.Millisecond
)

var commitAPIs = []fakekafka.API{fakekafka.OffsetCommit, fakekafka.TxnOffsetCommit}

func (b *testbed) hasPeer() bool { return b.apps["b"] != nil && !b.isStopped["b"] }

// startPeer starts instance b, and waits until instance a has learned of the rebalance.
func (b *testbed) startPeer() {
	news := b.watchGroup()
	isNews := func(e fakekafka.Event) bool {
		showsRebalance := e.Kind == groups.EventToldToRebalance || e.Kind == groups.EventToldToRevoke || e.Kind == groups.EventRejoined
		return showsRebalance && e.ClientID == "a"
	}
	b.restart("b")
	b.linger(b.profile.startup+heartbeatTime, func() bool { return slices.ContainsFunc(news(), isNews) })
}

// crash keeps an instance down, and skips its timeouts.
func (b *testbed) crash(name string) {
	b.isStopped[name] = true
	b.meanwhile(b.apps[name].Crash)
	b.apps[name].Process().Expire()
}

// expire pauses an instance, and ends its session. MemberHandle would fail the test if the instance were
// restarting.
func (b *testbed) expire(name string) (resume func()) {
	paused, faults := b.apps[name].Process(), core.Of(b.k).Embedded().Faults
	_ = faults.Pause(fault.Target{Client: name, Shown: name, Group: b.service.Group, Called: name}) // nothing else is paused
	b.linger(time.Second/4, never)                                                                  // its next write and commit are now held
	paused.Expire()
	return func() { faults.LiftPauses() }
}

// restartBrokers makes all brokers refuse connections for d, and calls during at the start of that time.
func (b *testbed) restartBrokers(d time.Duration, during func()) {
	endBackoff := func() {}
	if d >= longOutageTime {
		endBackoff = b.backoff.beginOutage()
	}
	var brokers, outage sync.WaitGroup
	b.t.Cleanup(outage.Wait)
	for _, broker := range core.Of(b.k).Brokers() {
		brokers.Go(func() { _ = b.k.Broker(broker.ID).RestartAfter(d) })
	}
	outage.Go(func() {
		brokers.Wait()
		endBackoff()
	})
	during()
	b.meanwhile(outage.Wait)
}

// topics omits those of Kafka and of the schema registry.
func (b *testbed) topics() []fakekafka.TopicInfo {
	return slices.DeleteFunc(b.k.Topics(), func(t fakekafka.TopicInfo) bool { return strings.HasPrefix(t.Name, "_") && t.Name != b.service.In })
}

// electLeaders moves each partition to the next broker. A single broker is elected again.
func (b *testbed) electLeaders() {
	brokers := slices.DeleteFunc(core.Of(b.k).Brokers(), func(broker core.Broker) bool { return !broker.Running })
	for _, info := range b.topics() {
		topic := b.k.Topic(info.Name)
		for p := range int32(len(info.Partitions)) {
			leader := slices.IndexFunc(brokers, func(broker core.Broker) bool { return broker.ID == topic.Leader(p) })
			if len(brokers) > 1 {
				_ = topic.MoveLeader(p, brokers[(leader+1)%len(brokers)].ID)
			} else {
				_ = topic.BumpLeaderEpoch(p)
			}
		}
	}
}

// onEach adds a rule for each API, until the call of end.
func (b *testbed) onEach(apis []fakekafka.API, action func(*fakekafka.FaultRule) *fakekafka.FaultRule) (end func()) {
	var added []*fakekafka.FaultRule
	for _, api := range apis {
		added = append(added, action(b.k.On(api).Optional()))
	}
	return func() {
		for _, rule := range added {
			rule.Remove()
		}
	}
}

// delay delays the requests that arrive before the call of end. FaultRule.Delay would fill the timeline.
func (b *testbed) delay(d time.Duration, apis ...fakekafka.API) (end func()) {
	return b.onEach(apis, func(rule *fakekafka.FaultRule) *fakekafka.FaultRule {
		return rule.Before(func(c *fakekafka.Call) {
			time.Sleep(d)
			if b.aim.isOfVictim(c) { // a crash loses the requests that the broker has not yet received
				c.Disconnect()
			}
		})
	})
}

// slowWork delays each write and call that begins before the call of end.
func (b *testbed) slowWork(d time.Duration) (end func()) {
	endWrites := b.delay(d, fakekafka.Produce)
	endCalls := b.calls.impair(func(core.Call) (time.Duration, error) { return d, nil })
	return func() { endWrites(); endCalls() }
}

// impose begins the condition of a round, which lasts for at most limit. Any goroutine may call lift.
func (b *testbed) impose(r plan.Round, limit time.Duration) (lift func()) {
	var count atomic.Int64
	fails := func() bool { return count.Add(1)%2 == 1 || !r.IsPartial }
	apis, code := commitAPIs, fakekafka.CoordinatorNotAvailable
	if r.Condition == plan.SlowWrites || r.Condition == plan.FailingWrites {
		apis, code = []fakekafka.API{fakekafka.Produce}, fakekafka.NotEnoughReplicas
	}
	switch {
	case r.Condition == plan.Healthy:
		return func() {}
	case r.IsStall && r.IsPartial:
		return b.calls.holdNext("a", 0, limit).release
	case r.IsStall:
		return b.calls.stall(limit)
	case r.OutlastsRebalance():
		return b.slowWork(backlogTime)
	case r.Condition == plan.SlowWork:
		return b.slowWork(slowTime)
	case r.Condition == plan.SlowCalls: // the delays differ, so that concurrent calls overtake each other
		return b.calls.impair(func(core.Call) (time.Duration, error) { return slowTime / time.Duration(1+(count.Add(1)-1)%3), nil })
	case r.Condition == plan.FailingCalls:
		return b.calls.impair(func(call core.Call) (time.Duration, error) {
			if !fails() {
				return 0, nil
			}
			return failureTime, callError(call.HTTP && r.IsRefusal)
		})
	case !r.Condition.IsFailure():
		return b.delay(slowTime, apis...)
	}
	endDelay := b.delay(failureTime, apis...)
	endFailure := b.onEach(apis, func(rule *fakekafka.FaultRule) *fakekafka.FaultRule {
		rule = rule.When(func(*fakekafka.Call) bool { return fails() })
		if r.IsRefusal {
			return rule.Fail(code)
		}
		return rule.Drop()
	})
	return func() { endFailure(); endDelay() }
}
