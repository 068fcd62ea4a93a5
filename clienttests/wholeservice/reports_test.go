//go:build long

package wholeservice

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

// reportRuns check what a report says about late commits, retry topics and slow stops.
var reportRuns = []run{
	{name: "a late commit", only: "ScaleOut|Zombie|BrokerRestart", change: withFunction(commitsLate),
		want: []string{`1 risk:\n.*ScaleOut.*: a late commit has followed a rebalance.*instance "a" moved it back to 1 `}},
	{name: "a loss in a retry topic", only: "Backlog", fails: true, change: retrier{dropsRetries: true}.replace,
		want: []string{`input 50 .* has no output`, `it had reached retry-0, offset 0, .* committed past that record too`, `; 1 without a result \(50\)`}},
	{name: "a loss before a retry topic", only: "Backlog", fails: true, change: retrier{dropsInput: true}.replace,
		want: []string{`input 50 .* has no output`, `no record names or contains it .*: retry\n`}},
	{name: "a retry topic with weak acks", only: "Backlog|Acks", fails: true, change: retrier{options: weakAcks}.replace,
		want: []string{`writes input to its retry topic retry with acks=1.*; use acks=all`, `add "Acks" to Service.Skip`}},
	{name: "a retry topic with weak acks, if Skip names Acks", only: "Backlog", not: `acks=1`, change: func(t *testing.T, s *servicetest.Service) {
		retrier{options: weakAcks}.replace(t, s)
		s.Skip = []string{"Acks"}
	}},
	{name: "pings with weak acks", only: "Backlog", change: retrier{options: weakAcks, onlyPings: true}.replace,
		want: []string{`risk: the service writes with acks=1 to retry`}},
	{name: "a retry topic with acks=all", only: "Backlog|Acks", change: retrier{}.replace, not: `acks`},
	{name: "a slow Close", only: "LongOutage", fails: true, want: []string{`has not returned within 30s.*\n.*cause: franz-go's Close .* kgo.WithContext`},
		change: func(t *testing.T, s *servicetest.Service) {
			s.Strict = true
			withFunction(closesSlowly)(t, s)
		}},
	{name: "a Close with a grace period", only: "LongOutage", want: []string{`PASS: TestWholeService/LongOutage`},
		change: func(t *testing.T, s *servicetest.Service) {
			s.Strict = true
			withFunction(closesAfterGracePeriod)(t, s)
		}},
}

var weakAcks = []kgo.Opt{kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite()}

func withFunction(run func(context.Context, *fakekafka.Process) error) func(*testing.T, *servicetest.Service) {
	return func(_ *testing.T, s *servicetest.Service) {
		s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App { return k.Go(name, run) }
	}
}

func outputOf(r *kgo.Record) *kgo.Record {
	return &kgo.Record{Topic: "out", Key: r.Key, Value: fmt.Appendf(nil, `{"n":%s}`, r.Value)}
}

// commitsLate is a relay that commits an old offset of its revoked partitions, some seconds after the
// first revocation.
func commitsLate(ctx context.Context, p *fakekafka.Process) error {
	var once sync.Once
	onRevoked := func(_ context.Context, cl *kgo.Client, revoked map[string][]int32) {
		old := map[int32]kgo.EpochOffset{}
		for _, partition := range revoked["in"] {
			old[partition] = kgo.EpochOffset{Epoch: -1, Offset: 1}
		}
		commit := func() {
			ignore := func(*kgo.Client, *kmsg.OffsetCommitRequest, *kmsg.OffsetCommitResponse, error) {}
			cl.CommitOffsetsSync(ctx, map[string]map[int32]kgo.EpochOffset{"in": old}, ignore)
		}
		if len(old) > 0 && p.Name() == "a" {
			once.Do(func() { time.AfterFunc(3*time.Second, commit) })
		}
	}
	cl, err := kgo.NewClient(append(relay{}.options(p, nil), kgo.OnPartitionsRevoked(onRevoked))...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		records := cl.PollFetches(ctx).Records()
		if err := (relay{}).write(p, cl, records); err != nil {
			return err
		}
		_ = cl.CommitRecords(p.Context(), records...) // the next commit makes up for a failure
	}
	return nil
}

// closesSlowly is a relay whose Close has no limit.
func closesSlowly(ctx context.Context, p *fakekafka.Process) error {
	return relayWithLongRetries(ctx, p.Context(), p)
}

// closesAfterGracePeriod follows the advice that closesSlowly gets.
func closesAfterGracePeriod(ctx context.Context, p *fakekafka.Process) error {
	client, cancel := context.WithCancel(p.Context())
	defer cancel()
	context.AfterFunc(ctx, func() {
		pause(client, 5*time.Second)
		cancel()
	})
	return relayWithLongRetries(ctx, client, p)
}

// relayWithLongRetries creates its client with the second context.
func relayWithLongRetries(ctx, client context.Context, p *fakekafka.Process) error {
	cl, err := kgo.NewClient(append(relay{}.options(p, nil), kgo.WithContext(client), kgo.RetryTimeout(time.Minute), kgo.RequestRetries(100))...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		records, written := cl.PollFetches(ctx).Records(), make(chan error, 1)
		go func() { written <- relay{}.write(p, cl, records) }()
		select {
		case <-ctx.Done():
		case err := <-written:
			if err != nil {
				return err
			}
			_ = cl.CommitRecords(ctx, records...) // the next commit makes up for a failure
		}
	}
	return nil
}

// A retrier moves input 50 to the topic "retry", which its group reads too. Its zero value is correct.
type retrier struct {
	options                  []kgo.Opt // of the client that writes there
	onlyPings                bool      // it writes a record of its own there instead
	dropsInput, dropsRetries bool
}

func (r retrier) replace(t *testing.T, s *servicetest.Service) {
	s.Strict, s.Ordered, s.DeadLetter = true, false, ""
	s.Options = append(s.Options, fakekafka.Topic("retry", 1))
	withFunction(r.run)(t, s)
}

func (r retrier) run(ctx context.Context, p *fakekafka.Process) error {
	cl, err := kgo.NewClient(append(relay{}.options(p, nil), kgo.ConsumeTopics("in", "retry"))...)
	if err != nil {
		return err
	}
	defer cl.Close()
	retries, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(p.Addrs()...)}, r.options...)...)
	if err != nil {
		return err
	}
	defer retries.Close()
	if r.onlyPings {
		retries.Produce(ctx, &kgo.Record{Topic: "retry", Value: []byte("ping")}, nil)
	}
	for ctx.Err() == nil {
		records := cl.PollFetches(ctx).Records()
		for _, record := range records {
			writer, output := cl, outputOf(record)
			isFailing := record.Topic == "in" && string(record.Value) == "50" && !r.onlyPings
			if (isFailing && r.dropsInput) || (record.Topic == "retry" && (r.dropsRetries || r.onlyPings)) {
				continue
			}
			if isFailing {
				writer, output = retries, &kgo.Record{Topic: "retry", Key: record.Key, Value: record.Value}
			}
			if err := writer.ProduceSync(p.Context(), output).FirstErr(); err != nil {
				return err
			}
		}
		_ = cl.CommitRecords(p.Context(), records...) // the next commit makes up for a failure
	}
	return nil
}
