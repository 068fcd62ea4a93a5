package fakekafka_test

import (
	"log/slog"
	"maps"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// These tests send the requests of librdkafka and Java by hand. clienttests follows each remedy with
// the real client.

func fetchOffsets(m *rawMember) {
	topics := []kmsg.OffsetFetchRequestTopic{{Topic: "orders", Partitions: []int32{0}}}
	m.Do(&kmsg.OffsetFetchRequest{Version: 7, Group: m.group, Topics: topics})
}

func TestFailureNamesAnAbandonedOffsetFetch(t *testing.T) {
	const cause = "librdkafka does not repeat that request; call AwaitFetching before a fault"
	file := newFailureFile(t)
	for name, c := range map[string]struct {
		software string
		code     fk.ErrorCode
		then     func(*rawMember)
		shown    bool
	}{
		"moved":       {"librdkafka", fk.NotCoordinator, func(*rawMember) {}, true},
		"unavailable": {"librdkafka", fk.CoordinatorNotAvailable, func(*rawMember) {}, true},
		"loading":     {"librdkafka", fk.CoordinatorLoadInProgress, func(*rawMember) {}, false},
		"java":        {"apache-kafka-java", fk.NotCoordinator, func(*rawMember) {}, false},
		"repeated":    {"librdkafka", fk.NotCoordinator, fetchOffsets, false},
		"fetched":     {"librdkafka", fk.NotCoordinator, func(m *rawMember) { m.fetchAt(0) }, false},
		"assigned-again": {"librdkafka", fk.NotCoordinator, func(m *rawMember) {
			time.Sleep(time.Second)
			m.rejoinWith(0)
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			file.run(t, func(t *testing.T, k *fk.Cluster, f *failures) {
				produceOrders(k, 1)
				g, m := k.Group("g"), joinAs(t, k, c.software)
				k.On(fk.OffsetFetch).Times(1).Fail(c.code)
				fetchOffsets(m)
				c.then(m)
				if !c.shown {
					require.NotContains(t, timeoutMessage(t, caughtUp(g)), "does not repeat")
					return
				}
				f.timeout(name+"/lag", cause, caughtUp(g))
				f.timeout(name+"/fetching", cause, g.Fetching)
			}, fk.Topic("orders", 1))
		})
	}
}

// adapterCase is a client that has taken its properties from ClientConfig.
type adapterCase struct {
	software string
	settings map[string]string
	options  []fk.ClientOption
}

// start returns a cluster with records in orders-0, and that client as the member of the group g.
// The cluster has no test, because the adapters for properties fail a test in a bubble.
func (c adapterCase) start(t *testing.T) (*fk.Cluster, *rawMember) {
	k, err := fk.New(fk.Seed(1), fk.InMemoryNetwork(), fk.Topic("orders", 1), fk.Logger(slog.New(slog.DiscardHandler)))
	require.NoError(t, err)
	t.Cleanup(k.Close)
	produceOrders(k, 5)
	app := map[string]string{"group.id": "g"}
	maps.Copy(app, c.settings)
	if config := k.ClientConfig("app", c.options...); c.software == "librdkafka" {
		config.Librdkafka(app)
	} else {
		config.Java(app)
	}
	return k, joinAs(t, k, c.software)
}

var keepTimers = []fk.ClientOption{fk.KeepTimers()}

func TestFailureNamesPiledUpCommits(t *testing.T) {
	const delay = 200 * time.Millisecond
	file := newFailureFile(t)
	librdkafka := adapterCase{software: "librdkafka"}
	for name, c := range map[string]struct {
		adapterCase
		delay   time.Duration
		commits int
		idle    time.Duration // after the last commit
		shown   bool
	}{
		"piled-up":     {librdkafka, delay, 3, 0, true},
		"short-delay":  {librdkafka, 50 * time.Millisecond, 3, 0, false},
		"one-commit":   {librdkafka, delay, 1, 0, false},
		"ended":        {librdkafka, delay, 3, 2 * time.Second, false},
		"java":         {adapterCase{software: "apache-kafka-java"}, delay, 3, 0, false},
		"keeps-timers": {adapterCase{"librdkafka", nil, keepTimers}, delay, 3, 0, false},
		"manual":       {adapterCase{"librdkafka", map[string]string{"enable.auto.commit": "false"}, nil}, delay, 3, 0, false},
		"own-interval": {adapterCase{"librdkafka", map[string]string{"auto.commit.interval.ms": "5"}, nil}, delay, 3, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			file.run(t, func(t *testing.T, _ *fk.Cluster, f *failures) {
				k, m := c.start(t)
				g := k.Group("g")
				m.fetchAt(0)
				k.On(fk.OffsetCommit).Delay(c.delay)
				for range c.commits {
					m.commitAll(2)
				}
				time.Sleep(c.idle)
				if c.shown {
					f.timeout(name, "every 100ms, which is the adapter's auto.commit.interval.ms; pass fakekafka.KeepTimers()", caughtUp(g))
				} else {
					require.NotContains(t, timeoutMessage(t, caughtUp(g)), "KeepTimers")
				}
			})
		})
	}
}

func TestFailureNamesOvertakenCommits(t *testing.T) {
	file := newFailureFile(t)
	librdkafka := adapterCase{software: "librdkafka"}
	manual := adapterCase{"librdkafka", map[string]string{"enable.auto.commit": "false"}, nil}
	rejectCommit := func(code fk.ErrorCode) func(*fk.Cluster, *rawMember) {
		return func(k *fk.Cluster, m *rawMember) {
			k.On(fk.OffsetCommit).Times(1).Fail(code)
			m.requireCommit(m.commit(1), code)
		}
	}
	moved := rejectCommit(fk.NotCoordinator)
	rejectHeartbeat := func(k *fk.Cluster, m *rawMember) {
		k.On(fk.Heartbeat).Times(1).Fail(fk.NotCoordinator)
		m.Do(m.heartbeat())
	}
	longAgo := func(k *fk.Cluster, m *rawMember) {
		moved(k, m)
		time.Sleep(20 * time.Second)
	}
	errorAfterwards := func(k *fk.Cluster, m *rawMember) {
		m.commitAll(3, 2)
		time.Sleep(time.Millisecond)
		moved(k, m)
	}
	queued := []int64{3, 2, 4}
	for name, c := range map[string]struct {
		adapterCase
		fault func(*fk.Cluster, *rawMember)
		then  []int64
		shown bool
	}{
		"queued":           {librdkafka, moved, queued, true},
		"not-restored":     {librdkafka, moved, []int64{3, 1}, true},
		"heartbeat":        {librdkafka, rejectHeartbeat, queued, true},
		"no-error":         {librdkafka, func(*fk.Cluster, *rawMember) {}, queued, false},
		"other-error":      {librdkafka, rejectCommit(fk.RebalanceInProgress), queued, false},
		"long-ago":         {librdkafka, longAgo, queued, false},
		"error-afterwards": {librdkafka, errorAfterwards, nil, false},
		"beyond-the-end":   {librdkafka, moved, []int64{9}, false},
		"keeps-timers":     {adapterCase{"librdkafka", nil, keepTimers}, moved, queued, false},
		"manual":           {manual, moved, queued, false},
		"java":             {adapterCase{software: "apache-kafka-java"}, moved, queued, false},
	} {
		t.Run(name, func(t *testing.T) {
			file.run(t, func(t *testing.T, _ *fk.Cluster, f *failures) {
				k, m := c.start(t)
				g := k.Group("g")
				m.fetchAt(0)
				c.fault(k, m)
				m.commitAll(c.then...)
				if c.shown {
					f.assertion(name, "pass fakekafka.KeepTimers()", g.RequireSafeCommits)
				} else {
					require.NotContains(t, failure(t, g.RequireSafeCommits), "KeepTimers")
				}
			})
		})
	}
}

func TestFailureNamesJavasEarlyCommits(t *testing.T) {
	const java = "apache-kafka-java"
	file := newFailureFile(t)
	kip848 := map[string]string{"group.protocol": "consumer"}
	manual := map[string]string{"group.protocol": "consumer", "enable.auto.commit": "false"}
	for name, c := range map[string]struct {
		adapterCase
		handled, shown bool
	}{
		"early":         {adapterCase{java, kip848, nil}, true, true},
		"never-handled": {adapterCase{java, kip848, nil}, false, false},
		"classic":       {adapterCase{java, nil, nil}, true, false},
		"keeps-timers":  {adapterCase{java, kip848, keepTimers}, true, false},
		"manual":        {adapterCase{java, manual, nil}, true, false},
		"librdkafka":    {adapterCase{"librdkafka", kip848, nil}, true, false},
	} {
		t.Run(name, func(t *testing.T) {
			file.run(t, func(t *testing.T, _ *fk.Cluster, f *failures) {
				k, m := c.start(t)
				g := k.Group("g")
				m.fetchAt(0)
				m.commitAll(1)
				if c.handled {
					g.MarkHandled("orders", 0, 0)
				}
				if c.shown {
					f.assertion(name, "the adapter's auto.commit.interval.ms of 100ms", g.RequireHandled)
				} else {
					require.NotContains(t, failure(t, g.RequireHandled), "KeepTimers")
				}
			})
		})
	}
}
