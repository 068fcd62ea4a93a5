//go:build long

package search

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
)

const rejectedWrite = "rejected-write:worker/Produce/out#1"

// loneFirst has a record that is alone in partition 0, and three in partition 1.
var loneFirst = []fakekafka.Record{fakekafka.V("0").On(0), fakekafka.V("1").On(1), fakekafka.V("2").On(1), fakekafka.V("3").On(1)}

// byPartition sorts the records of a poll, because franz-go rotates the partitions of its fetches.
func byPartition(records []*kgo.Record) []*kgo.Record {
	slices.SortStableFunc(records, func(a, b *kgo.Record) int { return int(a.Partition - b.Partition) })
	return records
}

// committingEach returns a worker that commits each record that it has written, and passes the
// others to onError.
func committingEach(onError func(context.Context, *kgo.Client, *kgo.Record, error) error) worker {
	return batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
		for _, r := range byPartition(records) {
			err := forward(p, cl, r)
			if err == nil {
				err = cl.CommitRecords(p.Context(), r)
			} else {
				err = onError(ctx, cl, r, err)
			}
			if err != nil {
				return err
			}
		}
		return nil
	}, kgo.DisableAutoCommit())
}

var skipsFailed = committingEach(func(context.Context, *kgo.Client, *kgo.Record, error) error { return nil })

func withInput(s explore.Scenario, w worker, input []fakekafka.Record) explore.Scenario {
	s.Options = []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.Topic("in", 2), fakekafka.Topic("out", 1)}
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		k.Topic("in").Produce(input...)
		k.Go("worker", w)
		k.Group("g").AwaitLag(t, 0)
	}
	return s
}

func TestCoreFindsASkippedRecord(t *testing.T) {
	t.Parallel()
	s := relay(skipsFailed, fakekafka.InMemoryNetwork())
	explore.Replay(t, s, permanentError) // no later commit covers the record
	requireFinding(t, s, rejectedWrite)
}

func TestRejectedWriteMovesToARecordWithSuccessors(t *testing.T) {
	t.Parallel()
	s := withInput(relay(nil), skipsFailed, loneFirst)
	explore.Replay(t, s, rejectedWrite)
	requireFinding(t, s, "rejected-write:worker/Produce/out#2")
}

// A test that has left out permanent errors accepts what its application does after one.
func TestFilterOfPermanentErrorsCoversRejectedWrites(t *testing.T) {
	t.Parallel()
	s := relay(skipsFailed, fakekafka.InMemoryNetwork())
	s.Filter = func(f explore.Fault) bool { return f.Kind != explore.PermanentError }
	explore.Run(t, s)
	s.Faults = []explore.Kind{explore.RejectedWrite}
	requireFinding(t, s, rejectedWrite)
}

func TestWorkerMayStopRetryOrParkAtARejectedWrite(t *testing.T) {
	t.Parallel()
	writingTo := func(topic string) worker {
		return committingEach(func(ctx context.Context, cl *kgo.Client, r *kgo.Record, _ error) error {
			if err := cl.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: r.Value}).FirstErr(); err != nil {
				return err
			}
			return cl.CommitRecords(ctx, r)
		})
	}
	for name, w := range map[string]worker{
		"exits with the error": correct,
		"exits without one": func(ctx context.Context, p *fakekafka.Process) error {
			_ = correct(ctx, p)
			return nil
		},
		"stays in its group": committingEach(func(ctx context.Context, _ *kgo.Client, _ *kgo.Record, err error) error {
			<-ctx.Done()
			return err
		}),
		"retries": writingTo("out"),
		"parks":   writingTo("dlq"),
	} {
		t.Run(name, func(t *testing.T) {
			s := relay(w, fakekafka.InMemoryNetwork(), fakekafka.Topic("dlq", 1))
			s.Promises = []explore.Promise{{Topic: "out", Guarantee: explore.ExactlyOnce, DeadLetter: "dlq"}}
			s.Faults = []explore.Kind{explore.RejectedWrite}
			r := explore.Search(t, s)
			require.Empty(t, r.Failures)
			require.Equal(t, 1, r.Passed, "the first record has shown enough")
		})
	}
}

// With adapters, an outage is shorter than the silence after which the search restarts a worker.
func TestStoppedWorkerIsRestartedOverTCP(t *testing.T) {
	t.Parallel()
	explore.Replay(t, relay(committingEach(func(ctx context.Context, _ *kgo.Client, _ *kgo.Record, err error) error {
		<-ctx.Done()
		return err
	})), rejectedWrite)
}

func TestMovedFailureCountsOnce(t *testing.T) {
	t.Parallel()
	s := withInput(relay(nil), skipsFailed, loneFirst)
	s.Faults, s.MaxFaults, s.CoreOnly, s.MaxFailures = []explore.Kind{explore.RejectedWrite}, 1, false, 0
	r := explore.Search(t, s)
	require.Equal(t, []int{2, 2}, []int{r.Passed, r.Failed}, "two records have successors")
}

// No application can keep its later sends from overtaking the rejected one.
func TestRejectedWriteDoesNotBlameAPipeliningWorkerForItsOrder(t *testing.T) {
	t.Parallel()
	s := relay(pipelining, fakekafka.InMemoryNetwork())
	s.Promises = append(s.Promises, explore.Promise{Topic: "out", Guarantee: explore.OrderPerKey})
	explore.Replay(t, s, rejectedWrite)

	s.Promises, s.Filter = s.Promises[1:], func(f explore.Fault) bool {
		assert.NotEqual(t, explore.RejectedWrite, f.Kind, "its run would check nothing")
		return f.Kind == explore.PermanentError
	}
	explore.Run(t, s)
}

// rewinding is a transactional relay with one transaction for each record. After an abort it goes back
// to its commits. If fromStart is not set, it forgets a partition that has none.
func rewinding(fromStart bool) worker {
	return func(ctx context.Context, p *fakekafka.Process) error {
		session, err := newSession(p)
		if err != nil {
			return err
		}
		defer session.Close()
		for ctx.Err() == nil {
			for _, r := range session.PollRecords(ctx, 1).Records() {
				if err := session.Begin(); err != nil {
					return err
				}
				sendErr := session.ProduceSync(p.Context(), &kgo.Record{Value: r.Value}).FirstErr()
				committed, err := session.End(p.Context(), kgo.TransactionEndTry(sendErr == nil))
				if err != nil {
					return err
				}
				if !committed && r.Offset == 0 && !fromStart { // End has rewound it
					time.Sleep(time.Millisecond) // franz-go can stop fetching after two seeks in a row
					session.Client().SetOffsets(map[string]map[int32]kgo.EpochOffset{"in": {r.Partition: {Epoch: -1, Offset: 1}}})
				}
			}
		}
		return nil
	}
}

func TestRejectedWriteFindsAMissingRewind(t *testing.T) {
	t.Parallel()
	s := relay(rewinding(false), fakekafka.InMemoryNetwork())
	s.Faults = []explore.Kind{explore.RejectedWrite}
	requireFinding(t, s, rejectedWrite)
}

// store counts the calls for each value. It is an HTTP server and a database.
type store struct {
	driver.Conn
	mu     sync.Mutex
	values map[string]int
}

func (s *store) add(value string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.values[value]++
}

func (s *store) RoundTrip(req *http.Request) (*http.Response, error) {
	s.add(req.URL.RawQuery)
	return httptest.NewRecorder().Result(), nil
}

func (s *store) Connect(context.Context) (driver.Conn, error) { return s, nil }
func (s *store) Driver() driver.Driver                        { return nil }
func (s *store) Close() error                                 { return nil }

func (s *store) ExecContext(_ context.Context, _ string, args []driver.NamedValue) (driver.Result, error) {
	s.add(args[0].Value.(string))
	return driver.RowsAffected(1), nil
}

// A job that exits with a lag is run again, which hides the skipped record if it is the last of its
// partition.
func TestCoreFindsASkippedStep(t *testing.T) {
	t.Parallel()
	for step, call := range map[string]func(p *fakekafka.Process, s *store, value string) error{
		"shop+POST+%2Forders": func(p *fakekafka.Process, s *store, value string) error {
			resp, err := (&http.Client{Transport: external.RoundTripper(p, "shop", s)}).Post("http://shop.test/orders?"+value, "", nil)
			if err != nil {
				return err
			}
			return resp.Body.Close()
		},
		"db+INSERT+orders": func(p *fakekafka.Process, s *store, value string) error {
			db := sql.OpenDB(external.Connector(p, "db", s))
			defer db.Close()
			_, err := db.Exec("INSERT INTO orders VALUES (?)", value)
			return err
		},
	} {
		scenario := func(skips bool) explore.Scenario {
			return explore.Scenario{
				Options: []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.Topic("in", 2)}, CoreOnly: true, MaxFailures: 1,
				Faults: []explore.Kind{explore.DropConnection},
				Test: func(t testing.TB, k *fakekafka.Cluster) {
					s := &store{values: map[string]int{}}
					k.Topic("in").Produce(loneFirst...)
					k.Go("worker", batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) (failed error) {
						for _, r := range byPartition(records) {
							err := call(p, s, string(r.Value))
							if err == nil {
								err = cl.CommitRecords(ctx, r)
							}
							if failed = errors.Join(failed, err); failed != nil && !skips {
								break
							}
						}
						return failed
					}, kgo.DisableAutoCommit()))
					k.Group("g").AwaitLag(t, 0)
					s.mu.Lock()
					defer s.mu.Unlock()
					require.Len(t, s.values, len(loneFirst))
				},
			}
		}
		t.Run(step, func(t *testing.T) {
			requireFinding(t, scenario(true), "drop-connection:worker/External/"+step+"#2")
			explore.Run(t, scenario(false))
		})
	}
}

func TestSearchSaysIfNothingFollowedARejectedWrite(t *testing.T) {
	t.Parallel()
	const uncovered = "not covered: a commit past a rejected write to out"
	s := relay(nil)
	s.Faults = []explore.Kind{explore.RejectedWrite}
	require.NotContains(t, explore.Search(t, withInput(s, correct, loneFirst[:1])).String(), uncovered, "its exit shows that it stops")

	s = withInput(s, skipsFailed, loneFirst[:1])
	r := explore.Search(t, s)
	require.Empty(t, r.Failures)
	require.Contains(t, r.String(), uncovered)

	var next fakekafka.Record
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		k.Topic("in").Produce(fakekafka.V("1").On(0))
		k.Go("worker", skipsFailed)
		k.Requests(fakekafka.Produce).AwaitCount(t, 1)
		k.Topic("in").Produce(next)
	}
	next = fakekafka.V("2").On(1)
	require.Contains(t, explore.Search(t, s).String(), uncovered, "the commit of another partition shows nothing")

	next = next.On(0)
	r = explore.Search(t, s)
	require.Len(t, r.Failures, 1)
	require.NotContains(t, r.String(), uncovered)
}
