package fakekafka_test

import (
	"fmt"
	"runtime"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestRestartAfterRefusesConnectionsOnTheClientsClock(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		began, brokersTime, dialed := time.Now(), k.Now(), make(chan error, 1)
		time.AfterFunc(time.Minute-time.Millisecond, func() {
			_, err := k.DialContext(t.Context(), "tcp", k.Bootstrap())
			dialed <- err
		})
		require.NoError(t, k.Broker(1).RestartAfter(time.Minute))
		require.Equal(t, time.Minute, time.Since(began))
		require.Equal(t, brokersTime, k.Now())
		require.ErrorIs(t, <-dialed, syscall.ECONNREFUSED)
		dialRaw(t, k, "a").Do(metadataRequest())
	}, fk.ManualClock(time.Now()))
}

// joinAsProcess creates a classic group whose only member belongs to the process.
func joinAsProcess(t *testing.T, k *fk.Cluster, app *fk.App, group string, instance *string) *rawMember {
	conn := dialBroker(t, k, "client", app.Process().Bootstrap())
	m := &rawMember{raw: conn, group: group, software: "apache-kafka-java", instance: instance}
	m.joinAndSync()
	return m
}

func TestRestartAfterEndsWhatRestartedProcessesLeft(t *testing.T) {
	t.Parallel()
	restart := func(_ *fk.Cluster, a *fk.App) { a.Restart(); a.Restart() }
	restartInstance := func(k *fk.Cluster, a *fk.App) {
		link := core.Of(k).Link(a.Process())
		link.BeginStop()
		link.Stopped()
		link.StartAgain()
	}
	for name, c := range map[string]struct {
		before, during func(*fk.Cluster, *fk.App)
		opts           []fk.Option
		instance       *string
		stopAndStart   bool
		members        int
		aborted        bool
	}{
		"restarted":                 {during: restart, aborted: true},
		"restarted instance":        {during: restartInstance, aborted: true},
		"static member":             {during: restart, instance: new("i"), members: 1, aborted: true},
		"running":                   {members: 1},
		"restarted before":          {before: restart, members: 1},
		"instance restarted before": {before: restartInstance, members: 1},
		"crashed":                   {during: func(_ *fk.Cluster, a *fk.App) { a.Crash() }, members: 1},
		"KafkaTimings":              {during: restart, opts: []fk.Option{fk.KafkaTimings()}, members: 1},
		"Stop and Start":            {during: restart, stopAndStart: true, members: 1},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				app := k.Go("worker", idleApp)
				if c.before != nil {
					c.before(k, app)
				}
				warm := dialRaw(t, k, "other") // with KafkaTimings, the first requests create the topics
				warm.Do(findGroup("g"))
				warm.Do(&kmsg.FindCoordinatorRequest{Version: 3, CoordinatorKey: "x", CoordinatorType: 1})
				time.Sleep(time.Second)
				txn := joinAsProcess(t, k, app, "g", c.instance).transaction("x")
				txn.add("orders", 0)
				if c.during != nil {
					time.AfterFunc(time.Second, func() { c.during(k, app) })
				}
				if c.stopAndStart {
					k.Broker(1).Stop()
					time.Sleep(2 * time.Second)
					k.Broker(1).Start()
				} else {
					k.Broker(1).RestartAfter(2 * time.Second)
				}
				require.Len(t, k.Group("g").State().Members, c.members)
				resp := dialRaw(t, k, "admin").Do(&kmsg.DescribeTransactionsRequest{TransactionalIDs: []string{"x"}})
				want := map[bool]string{true: "CompleteAbort", false: "Ongoing"}[c.aborted]
				require.Equal(t, want, resp.(*kmsg.DescribeTransactionsResponse).TransactionStates[0].State)
			}, append(c.opts, fk.Topic("orders", 1))...)
		})
	}
}

// A join that came before the end of the restart would not count, so a fifth one would be rejected.
func TestRestartAfterServesNoClientBeforeOldMembersAreGone(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		app := k.Go("worker", idleApp)
		dialRaw(t, k, "other").Do(findGroup("g"))
		for i := range 20 {
			done := make(chan error)
			go func() { done <- k.Broker(1).RestartAfter(time.Second) }()
			synctest.Wait()
			app.Restart()
			time.Sleep(time.Second)
			for !core.Of(k).Brokers()[0].Running {
				runtime.Gosched()
			}
			join := (&manualMember{protocol: "consumer", id: fmt.Sprint("m", i)}).heartbeat(nil).(*kmsg.ConsumerGroupHeartbeatRequest)
			join.InstanceID = new("i")
			client := dialBroker(t, k, "client", app.Process().Bootstrap())
			resp := client.Do(join)
			require.NoError(t, <-done)
			for range 4 * min(i, 1) {
				require.EqualValues(t, fk.UnreleasedInstanceID, resp.(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
				resp = client.Do(join)
			}
			require.Zero(t, resp.(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
		}
	}, fk.Topic("o", 1))
}

func TestRestartAfterRejectsInvalidCalls(t *testing.T) {
	t.Parallel()
	withAppCluster(t, func(t *testing.T, k *fk.Cluster) {
		began := time.Now()
		require.ErrorContains(t, k.Broker(1).RestartAfter(-time.Second), "RestartAfter(-1s) of broker 1: the duration must be at least 0")
		require.ErrorContains(t, k.Broker(2).RestartAfter(time.Hour), "there is no broker 2")
		require.NoError(t, k.Broker(1).RestartAfter(0))
		require.NoError(t, k.Broker(1).Stop())
		require.ErrorContains(t, k.Broker(1).RestartAfter(time.Hour), "already stopped")
		require.Zero(t, time.Since(began))
	})
}

func TestRestartAfterEndsWithItsTestOrCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		k, tb, began, result := fk.Start(t, fk.InMemoryNetwork()), faketb.New(t), time.Now(), make(chan error)
		scope := k.Scope(tb, fk.Topic("o", 1))
		go func() { result <- scope.Broker(1).RestartAfter(time.Hour) }()
		synctest.Wait()
		require.Empty(t, tb.End())
		require.True(t, core.Of(k).Brokers()[0].Running, "the next test needs the broker")
		require.NoError(t, <-result)

		go func() { result <- k.Broker(1).RestartAfter(time.Hour) }()
		synctest.Wait()
		k.Close()
		require.ErrorContains(t, <-result, "the cluster is closed")
		require.Zero(t, time.Since(began))
	})
}
