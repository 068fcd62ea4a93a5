package judge_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/judge"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

type application func(ctx context.Context, p *fakekafka.Process, publish func(value string))

// execute runs an application in a bubble until the judge stops it.
func execute(t *testing.T, j *judge.Judge, app application) (inject.Result, *judge.Run) {
	run := j.NewRun()
	config := &inject.Config{
		TB:      t,
		Options: []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.Topic("out", 1), fakekafka.WaitLimit(10 * time.Minute)},
		Begin:   []func(*inject.Run){run.Begin}, Finish: run.Finish, InMemory: true, Bubble: true, RunTimeout: time.Minute,
		Test: func(_ testing.TB, k *fakekafka.Cluster) {
			k.On(fakekafka.ListGroups).Optional().Before(func(c *fakekafka.Call) {
				for !c.Process.Stopping() {
					time.Sleep(time.Minute)
				}
			})
			k.Go("app", func(ctx context.Context, p *fakekafka.Process) error {
				app(ctx, p, func(value string) { k.Topic("out").Produce(fakekafka.KV("k", value)) })
				<-ctx.Done()
				return nil
			})
		},
	}
	return config.Execute(t.Context()), run
}

func learn(t *testing.T, g judge.Guarantee, app application) *judge.Judge {
	j := judge.New([]judge.Promise{{Topic: "out", Guarantee: g}}, func(name string) string { return name })
	res, run := execute(t, j, app)
	require.Nil(t, res.Failure)
	require.False(t, res.TimedOut())
	require.NoError(t, j.Learn(run, nil))
	j.Confirm()
	return j
}

func publishing(pause time.Duration, values ...string) application {
	return func(ctx context.Context, p *fakekafka.Process, publish func(string)) {
		for _, value := range values {
			if ctx.Err() == nil {
				_ = p.Step("publish", func() error { publish(value); return nil })
			}
			select {
			case <-time.After(pause):
			case <-ctx.Done():
			}
		}
	}
}

func TestOnlyAWaitForTheApplicationTimesOut(t *testing.T) {
	j := learn(t, judge.ExactlyOnce, publishing(0, "1", "2"))
	blocked := func(ctx context.Context, p *fakekafka.Process, _ func(string)) {
		conn, err := p.DialContext(ctx, "tcp", p.Bootstrap())
		if !assert.NoError(t, err) {
			return
		}
		p.Cleanup(func() { conn.Close() })
		_, _ = rawclient.RoundTrip(conn, "test", new(kmsg.ListGroupsRequest)) // execute holds it
	}
	for name, c := range map[string]struct {
		app                       application
		failed, timedOut, stalled bool
	}{
		"complete":  {publishing(time.Second, "1", "2"), false, false, false},
		"duplicate": {publishing(0, "1", "1", "2"), true, false, false},
		"lost":      {publishing(0, "1"), true, true, false},
		"blocked":   {blocked, true, true, true},
	} {
		res, _ := execute(t, j, c.app)
		require.Equal(t, []bool{c.failed, c.timedOut, c.stalled}, []bool{res.Failure != nil, res.TimedOut(), res.Wait == inject.Stalled}, name)
	}
}

// The pause exceeds the shortest quiet period of a bubble.
func TestReferenceIsNoIntermediateValue(t *testing.T) {
	const pause = 90 * time.Second
	j := learn(t, judge.LastPerKey, publishing(pause, "1", "2"))
	res, _ := execute(t, j, publishing(0, "2"))
	require.Nil(t, res.Failure)
	res, _ = execute(t, j, publishing(pause, "2", "3"))
	require.NotNil(t, res.Failure)
	require.Contains(t, res.Failure.Text, `"3" instead of "2"`)
}
