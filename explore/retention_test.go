package explore_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

const secondWriteFails = "outage:job/External/publish#2"

// shortRetention has a topic that keeps its records for 10 seconds, and a job that writes two of them.
// The job retries each write, so an outage lasts until its limit. Its test ends with check.
func shortRetention(check func(testing.TB, *fakekafka.Cluster, *fakekafka.App)) explore.Scenario {
	return explore.Scenario{
		Options: []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.Topic("out", 1, fakekafka.With("retention.ms", "10000"))},
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			check(t, k, k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
				for _, value := range []string{"1", "2"} {
					for p.Step("publish", func() error { return k.Topic("out").Produce(fakekafka.V(value)) }) != nil {
						time.Sleep(20 * time.Second)
					}
				}
				return nil
			}))
		},
	}
}

func TestOutageLetsNoRecordExpire(t *testing.T) {
	explore.Replay(t, shortRetention(func(t testing.TB, k *fakekafka.Cluster, app *fakekafka.App) {
		app.AwaitExit(t)
		require.Len(t, k.Topic("out").Records(), 2)
	}), secondWriteFails)
}

func TestRetentionNeitherBreaksNorKeepsAPromise(t *testing.T) {
	s := shortRetention(func(_ testing.TB, k *fakekafka.Cluster, _ *fakekafka.App) {
		k.Go("idle", func(ctx context.Context, _ *fakekafka.Process) error { // the search waits until it is quiet
			<-ctx.Done()
			return nil
		})
	})
	s.Promises = []explore.Promise{{Topic: "out", Guarantee: explore.ExactlyOnce}}
	explore.Replay(t, s, secondWriteFails)

	s.Filter = func(f explore.Fault) bool { return f.String() == "outage-after:job/External/publish#1" }
	r := explore.Search(t, s)
	require.Len(t, r.Failures, 1)
	require.Contains(t, r.Failures[0].Message, `"1" (2 times instead of 1)`)
}

func TestTestThatReliesOnRetentionKeepsIt(t *testing.T) {
	for _, pass := range []func(*fakekafka.Cluster){
		func(k *fakekafka.Cluster) { k.FastForward(6 * time.Minute) },
		func(*fakekafka.Cluster) { time.Sleep(6 * time.Minute) },
	} {
		explore.Replay(t, shortRetention(func(t testing.TB, k *fakekafka.Cluster, app *fakekafka.App) {
			app.AwaitExit(t)
			pass(k)
			require.Empty(t, k.Topic("out").Records())
		}), secondWriteFails)
	}
}

func TestRetentionIsKeptForRecordsThatOnlyAFaultCauses(t *testing.T) {
	s := shortRetention(nil)
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
			if err := p.Step("publish", func() error { return nil }); err != nil {
				return k.Topic("out").Produce(fakekafka.V("parked"))
			}
			return nil
		}).AwaitExit(t)
		k.FastForward(6 * time.Minute)
		require.Empty(t, k.Topic("out").Records())
	}
	explore.Replay(t, s, "drop-connection:job/External/publish#1")
}

func TestCheckBeforeRetentionIsDueKeepsThePause(t *testing.T) {
	s := shortRetention(func(t testing.TB, k *fakekafka.Cluster, app *fakekafka.App) {
		app.AwaitExit(t)
		time.Sleep(40 * time.Second) // the first check comes after 30 seconds
		require.Len(t, k.Topic("out").Records(), 2)
	})
	s.Options = []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.Topic("out", 1, fakekafka.With("retention.ms", "60000"))}
	explore.Replay(t, s, secondWriteFails)
}

func TestFastForwardExpiresRecordsOfATopicThatOnlyAFaultCreates(t *testing.T) {
	for name, c := range map[string]struct {
		delay, age, skip time.Duration
		left             int
	}{
		"a long skip":      {skip: 2 * time.Hour},
		"a late write":     {delay: 10 * time.Minute, skip: 66 * time.Minute},
		"an old timestamp": {age: 2 * time.Hour, skip: 10 * time.Minute},
		"a short skip":     {skip: 10 * time.Minute, left: 1},
	} {
		s := explore.Scenario{Options: []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.WaitLimit(time.Hour)}}
		s.Test = func(t testing.TB, k *fakekafka.Cluster) {
			isParked := false
			k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
				if p.Step("publish", func() error { return nil }) == nil {
					return nil
				}
				time.Sleep(c.delay)
				isParked = true
				k.Topic("dead").Create(1, fakekafka.With("retention.ms", "3600000"))
				return k.Topic("dead").Produce(fakekafka.V("parked").At(k.Now().Add(-c.age)))
			}).AwaitExit(t)
			k.FastForward(c.skip)
			if isParked {
				require.Len(t, k.Topic("dead").Records(), c.left, name)
			}
		}
		explore.Replay(t, s, "drop-connection:job/External/publish#1")
	}
}
