//go:build long

package search

import (
	"context"
	"errors"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
)

func parkInTable(p *fakekafka.Process, _ *kgo.Client, _ *kgo.Record) error {
	return p.Step("db INSERT parked", func() error { return nil })
}

// withoutPromise is a relay with the default faults, whose test requires each record in "out".
func withoutPromise(w worker) explore.Scenario {
	s := relay(w, fakekafka.InMemoryNetwork(), fakekafka.Topic("dlq", 1))
	start := s.Test
	s.Promises, s.Test = nil, func(t testing.TB, k *fakekafka.Cluster) {
		start(t, k)
		k.Topic("out").AwaitRecords(t, fakekafka.AtLeastOnce(fakekafka.V("1"), fakekafka.V("2"), fakekafka.V("3")))
	}
	return s
}

func TestIgnoredWriteErrorIsFoundWithoutAPromise(t *testing.T) {
	t.Parallel()
	s := withoutPromise(inOrder(ignoringErrors(forward)))
	requireFinding(t, s, permanentError)
	require.Contains(t, explore.Search(t, s).String(), "exclude permanent-error in Scenario.Filter")
	s.Filter = func(f explore.Fault) bool { return f.Kind != explore.PermanentError }
	explore.Run(t, s)
}

func TestWorkerMayStopAtARejectionWithoutAPromise(t *testing.T) {
	t.Parallel()
	explore.Run(t, withoutPromise(correct))
	explore.Run(t, withoutPromise(trying(3, func(ctx context.Context, _ *kgo.Client, _ *kgo.Record, err error) error {
		<-ctx.Done()
		return err
	})))
}

func TestParkingWithoutAPromiseIsNotCovered(t *testing.T) {
	t.Parallel()
	for target, fallback := range map[string]handler{"dlq": park, "db INSERT parked": parkInTable} {
		s := withoutPromise(inOrder(orElse(forward, fallback)))
		r := explore.Search(t, s)
		require.Empty(t, r.Failures, r)
		require.Regexp(t, "not covered: rejected-write, because the worker then wrote to .?"+target, r.String())

		s.Faults = append(explore.DefaultFaults(), explore.RejectedWrite)
		requireFinding(t, s, rejectedWrite)

		s.Faults, s.Promises = nil, []explore.Promise{{Topic: "out", Guarantee: explore.AtLeastOnce}}
		requireFinding(t, s, permanentError)
	}
}

func TestParkingExcusesNoPanic(t *testing.T) {
	t.Parallel()
	r := explore.Search(t, withoutPromise(inOrder(orElse(forward, func(p *fakekafka.Process, cl *kgo.Client, r *kgo.Record) error {
		_ = park(p, cl, r)
		panic("nil map")
	}))))
	require.NotEmpty(t, r.Failures, r)
	require.Contains(t, r.String(), "nil map")
}

func TestParkingExcusesNoLaterPanic(t *testing.T) {
	t.Parallel()
	r := explore.Search(t, withoutPromise(func(ctx context.Context, p *fakekafka.Process) error {
		hasParked := false
		err := inOrder(orElse(forward, func(p *fakekafka.Process, cl *kgo.Client, r *kgo.Record) error {
			hasParked = true
			return park(p, cl, r)
		}))(ctx, p)
		if hasParked {
			panic("at the stop")
		}
		return err
	}))
	require.NotEmpty(t, r.Failures, r)
}

func TestShareGroupMayArchiveARejectedRecord(t *testing.T) {
	t.Parallel()
	sharing := func(onError kgo.AckStatus) explore.Scenario {
		s := withoutPromise(func(ctx context.Context, p *fakekafka.Process) error {
			cl, err := kgo.NewClient(append(kgotest.Opts(p, p.Name()), kgo.ShareGroup("g"), kgo.ConsumeTopics("in"), kgo.DefaultProduceTopic("out"))...)
			if err != nil {
				return err
			}
			defer cl.Close()
			for ctx.Err() == nil {
				for r := range cl.PollFetches(ctx).RecordsAll() {
					status := kgo.AckAccept
					if string(r.Value) == "invalid" { // it is archived without any fault
						status = kgo.AckReject
					} else if forward(p, cl, r) != nil {
						status = onError
					}
					r.Ack(status)
				}
			}
			return nil
		})
		test := s.Test
		s.Filter = func(f explore.Fault) bool { return f.Kind == explore.PermanentError }
		s.Test = func(t testing.TB, k *fakekafka.Cluster) {
			k.Group("g").SetConfig("share.auto.offset.reset", "earliest")
			k.Topic("in").Produce(fakekafka.V("invalid"))
			test(t, k)
		}
		return s
	}
	r := explore.Search(t, sharing(kgo.AckRelease))
	require.Empty(t, r.Failures, r)
	require.Contains(t, r.String(), "not covered: permanent-error, because a share group then archived a record")
	requireFinding(t, sharing(kgo.AckAccept), permanentError)
}

func TestParkingAfterAnHTTPError(t *testing.T) {
	t.Parallel()
	calling := func(on503 handler, deadLetter string) explore.Scenario {
		s := relay(inOrder(func(p *fakekafka.Process, cl *kgo.Client, r *kgo.Record) error {
			client := &http.Client{Transport: external.RoundTripper(p, "api", new(eventStore))}
			resp, err := client.Post("http://api/events", "", nil)
			if err != nil {
				return err
			}
			resp.Body.Close()
			if resp.StatusCode != http.StatusOK {
				return on503(p, cl, r)
			}
			return forward(p, cl, r)
		}), fakekafka.InMemoryNetwork(), fakekafka.Topic("dlq", 1))
		s.Promises[0].DeadLetter = deadLetter
		s.Filter = func(f explore.Fault) bool { return f.Kind == explore.HTTPError }
		return s
	}
	r := explore.Search(t, calling(park, ""))
	require.Empty(t, r.Failures, r)
	require.Contains(t, r.String(), "not covered: http-error, because the worker then wrote to dlq")

	explore.Run(t, calling(park, "dlq"))

	parksNoContent := func(p *fakekafka.Process, cl *kgo.Client, _ *kgo.Record) error {
		return park(p, cl, &kgo.Record{Value: []byte("failed")})
	}
	const httpError = "http-error:worker/External/api+POST+%2Fevents#1"
	requireFinding(t, calling(parksNoContent, "dlq"), httpError)
	requireFinding(t, calling(parkInTable, "dlq"), httpError) // the promise says where records are parked

	repeats := calling(func(p *fakekafka.Process, cl *kgo.Client, r *kgo.Record) error {
		return errors.Join(parkInTable(p, cl, r), forward(p, cl, r), forward(p, cl, r))
	}, "")
	repeats.Promises[0].Guarantee = explore.ExactlyOnce
	requireFinding(t, repeats, httpError) // parking explains no duplicate
}
