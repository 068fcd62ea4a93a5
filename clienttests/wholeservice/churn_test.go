//go:build long

package wholeservice

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/testkit/soak"
	"github.com/fakekafka/fakekafka/servicetest"
)

// A worker is a relay that keeps state between events. Its zero value is correct.
type worker struct {
	onRevoke    func(ctx context.Context, p *fakekafka.Process, count int32)
	options     []kgo.Opt
	perKey      bool // each key has a goroutine
	calls       bool
	callTimeout time.Duration
	transport   http.RoundTripper // of the calls; may be nil
	breaker     time.Duration     // it parks all input for this time after a failed call
	retries     int               // of input 5, in the topic "retry"
	backoff     time.Duration     // of those
	repeatsIf   func() bool       // as two relays of an outbox do; may be nil

	// The bugs.
	ignoresNewPartitions            bool
	staysPaused                     bool // a revoked partition
	panicsAtReturn, repeatsAtReturn bool // of a partition
	commitsWhenIdle                 bool
	endsWhenIdle                    bool // after ten minutes
	idleError                       error
}

// onlyDeployments leaves the rounds in which instance b starts or stops.
var onlyDeployments = []string{"Zombie", "BrokerRestart", "BrokenWrites", "Faults"}

// onlyCalls leaves the rounds with failing calls, and the call that hangs.
var onlyCalls = []string{"ScaleOut", "Zombie", "BrokerRestart", "BrokenWrites", "Trickle"}

func (w worker) skipping(subtests ...string) func(*testing.T, *servicetest.Service) {
	return func(_ *testing.T, s *servicetest.Service) {
		s.Churn, s.Skip, s.Options = true, subtests, append(s.Options, fakekafka.Topic("retry", 1))
		s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App { return k.Go(name, w.run) }
	}
}

func (w worker) run(ctx context.Context, p *fakekafka.Process) error {
	var revokes atomic.Int32
	var hasReturned atomic.Bool
	cl, err := kgo.NewClient(append(relay{}.options(p, nil), append(w.options, kgo.ConsumeTopics("in", "retry"),
		kgo.OnPartitionsRevoked(func(_ context.Context, cl *kgo.Client, revoked map[string][]int32) {
			if len(revoked) > 0 && revokes.Add(1) > 0 && w.onRevoke != nil {
				w.onRevoke(ctx, p, revokes.Load())
			}
			if w.staysPaused {
				cl.PauseFetchPartitions(revoked)
			}
		}),
		kgo.OnPartitionsAssigned(func(_ context.Context, _ *kgo.Client, added map[string][]int32) {
			hasReturned.CompareAndSwap(false, len(added) > 0 && revokes.Load() > 0)
		}))...)...)
	if err != nil {
		return err
	}
	defer cl.Close()
	if w.ignoresNewPartitions {
		cl.PauseFetchPartitions(map[string][]int32{"in": {4, 5}})
	}
	patience := 10 * time.Minute
	if w.commitsWhenIdle {
		patience = time.Second
	}
	var parksUntil time.Time
	keys := map[string]bool{}
	for ctx.Err() == nil {
		poll, cancel := context.WithTimeout(ctx, patience)
		records, isIdle := cl.PollFetches(poll).Records(), errors.Is(poll.Err(), context.DeadlineExceeded)
		cancel()
		switch {
		case isIdle && w.endsWhenIdle:
			return w.idleError
		case w.panicsAtReturn && hasReturned.Load():
			panic("the partition is closed")
		case w.repeatsAtReturn && hasReturned.Load(), w.repeatsIf != nil && w.repeatsIf():
			records = append(records, records...)
		}
		for _, r := range records {
			if w.perKey && !keys[string(r.Key)] {
				keys[string(r.Key)] = true
				go func() { <-ctx.Done() }()
			}
		}
		for w.calls && len(records) > 0 && time.Now().After(parksUntil) && w.call(p) != nil && p.Context().Err() == nil {
			parksUntil = time.Now().Add(w.breaker)
			time.Sleep(time.Second / 2)
		}
		if err := cl.ProduceSync(p.Context(), w.results(records, time.Now().Before(parksUntil))...).FirstErr(); err != nil {
			return err
		}
		if isIdle || !w.commitsWhenIdle {
			_ = cl.CommitUncommittedOffsets(p.Context()) // the next commit makes up for a failure
		}
	}
	return nil
}

func (w worker) call(p *fakekafka.Process) error {
	client := http.Client{Transport: external.RoundTripper(p, "api", cmp.Or[http.RoundTripper](w.transport, respondsOK{})), Timeout: w.callTimeout}
	resp, err := client.Get("http://api.invalid/")
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return errors.New(resp.Status)
	}
	return nil
}

// plainTransport needs no server.
func plainTransport(timeout time.Duration) *http.Transport {
	transport := &http.Transport{ResponseHeaderTimeout: timeout}
	transport.RegisterProtocol("http", respondsOK{})
	return transport
}

func (w worker) results(records []*kgo.Record, parks bool) (results []*kgo.Record) {
	for _, r := range records {
		isRetry := r.Topic == "retry"
		if (isRetry && r.Offset < int64(w.retries)) || (!isRetry && w.retries > 0 && string(r.Value) == "5") {
			time.Sleep(w.backoff)
			results = append(results, &kgo.Record{Topic: "retry", Value: r.Value})
		}
		switch {
		case isRetry:
		case parks:
			results = append(results, &kgo.Record{Topic: "dead", Key: r.Key, Value: r.Value})
		default:
			results = append(results, &kgo.Record{Topic: "out", Key: r.Key, Value: fmt.Appendf(nil, `{"n":%s}`, r.Value)})
		}
	}
	return results
}

// exitsWithoutBroker is a correct worker that dies if its broker refuses a connection.
func exitsWithoutBroker(ctx context.Context, p *fakekafka.Process) error {
	go func() {
		for ; ctx.Err() == nil; pause(ctx, 20*time.Second) {
			conn, err := net.Dial("tcp", p.Bootstrap())
			if err != nil {
				p.Crash()
				return
			}
			_ = conn.Close()
		}
	}()
	return worker{}.run(ctx, p)
}

func requireNoCrash(t testing.TB, k *fakekafka.Cluster, _ *servicetest.Service) {
	t.Cleanup(func() { assert.NotContains(t, k.Timeline(), "crashed") })
}

func leakGoroutine(ctx context.Context, _ *fakekafka.Process, _ int32) { go pause(ctx, 100*time.Hour) }

func leakConnection(_ context.Context, p *fakekafka.Process, _ int32) {
	if conn, err := net.Dial("tcp", p.Bootstrap()); err == nil {
		p.Cleanup(func() { _ = conn.Close() })
	}
}

// growPools has one pool with a limit, and one with an idle timeout.
func growPools(ctx context.Context, _ *fakekafka.Process, count int32) {
	if count < 20 {
		go func() { <-ctx.Done() }()
	}
	go pause(ctx, time.Hour)
}

const (
	short, long = "^Churn", "LongChurn"
	forever     = 1 << 30
)

// churnRuns need virtual time.
var churnRuns = []run{
	{name: "a timeout, a circuit breaker and limited retries", only: "Churn", not: `risk:`,
		change: worker{calls: true, transport: plainTransport(0), callTimeout: 10 * time.Second, breaker: time.Minute, retries: 3}.skipping()},
	{name: "long churn, with TLS, brokers and a data directory", only: long, inSoak: true, relay: relay{hasInvalid: true, adapter: true},
		change: func(t *testing.T, s *servicetest.Service) {
			churnWithTLS(t, s)
			s.Skip = []string{"Trickle"} // the adapter's short heartbeats make idle time expensive
		}, want: []string{`PASS: TestWholeService/LongChurn`}},
	{name: "pools", only: long, inSoak: true, change: worker{onRevoke: growPools}.skipping(onlyDeployments...)},
	{name: "a goroutine for each key", only: long, want: []string{`risk: .*may leak goroutines.* new keys`},
		change: func(t *testing.T, s *servicetest.Service) {
			worker{perKey: true}.skipping(append(onlyDeployments, "ScaleOut", "Trickle")...)(t, s)
			s.Input = func(i int) fakekafka.Record { return fakekafka.KV(fmt.Sprint(i/2%10_000), fmt.Sprint(i)) }
		}},
	{name: "risks that take minutes", only: long,
		change: worker{calls: true, options: []kgo.Opt{kgo.MetadataMaxAge(time.Hour)}}.skipping("ScaleOut", "Zombie", "BrokerRestart", "BrokenWrites"),
		want:   []string{`risk: the call "api GET /" has no timeout`, `risk: .* not read the new partitions of in .*MetadataMaxAge .* in franz-go`}},
	{name: "a timeout in the transport", only: long, want: []string{`risk: the call "api GET /" has no timeout that the test can see`},
		change: worker{calls: true, transport: plainTransport(time.Second)}.skipping(onlyCalls...)},
	{name: "retries for ten minutes", only: short, not: `circling`, change: worker{retries: 3000, backoff: time.Second / 5}.skipping(onlyDeployments...)},
	{name: "circles, if Skip names Trickle", only: short, want: []string{`risk: .*circling in topic retry`},
		change: worker{retries: forever, backoff: time.Second / 5}.skipping(append(onlyDeployments, "Trickle")...)},

	{name: "circles", only: short, fails: true, change: worker{retries: forever, backoff: 2 * time.Second}.skipping(onlyDeployments...),
		want: []string{`input 5 keeps circling in topic retry.*\n.*cause: .* 1h5m`, `limit the number of attempts`, `add "Churn" to Service.Skip`}},
	{name: "circles without a backoff", only: long, fails: true, change: worker{retries: forever}.skipping(), want: []string{`input 5 keeps circling in topic retry`}},
	{name: "a call without a timeout", only: long, fails: true, change: worker{calls: true, transport: plainTransport(0)}.skipping(onlyCalls...),
		want: []string{`the call "api GET /" has no timeout; it has blocked`, `give the request a deadline`, `add "LongChurn" to Service.Skip`}},
	{name: "ignores new partitions", only: long, fails: true, want: []string{`does not read the new partitions of in, even after a restart`},
		change: worker{ignoresNewPartitions: true}.skipping(append(onlyDeployments, "ScaleOut", "Trickle")...)},
	{name: "stays paused", only: short, fails: true, change: worker{staysPaused: true}.skipping(),
		want: []string{anInput + `has no output`, `event: in round 2 of seed 1, `, `earlier rounds:\s+1 start with slow writes\n`}},
	{name: "panics at a return, with a seed", only: short, fails: true, panics: true, want: []string{`the partition is closed`, `round 2 of seed 7`},
		change: func(t *testing.T, s *servicetest.Service) {
			worker{panicsAtReturn: true}.skipping()(t, s)
			s.Options = append(s.Options, fakekafka.Seed(7))
		}},
	{name: "panics at a return, with a seed from the environment", only: short, fails: true, panics: true,
		change: worker{panicsAtReturn: true}.skipping(), env: "FAKEKAFKA_CHURN_SEED=42",
		want: []string{`round 2 of seed 42`, `replay: CGO_ENABLED=0 FAKEKAFKA_CHURN_SEED='?42'? go test -tags \S*faketime\S* -run '\^TestWholeService\$/\^Churn\$'`}},
	{name: "a bad seed", fails: true, change: worker{}.skipping(), env: "FAKEKAFKA_CHURN_SEED=0", want: []string{`FAKEKAFKA_CHURN_SEED is "0"`}},
	{name: "the check for leaks follows Skip", only: short, want: []string{`risk: instance "a" may leak`},
		env: "FAKEKAFKA_CHURN_SEED=5", // instance b is running after the last round
		change: func(t *testing.T, s *servicetest.Service) {
			worker{onRevoke: leakGoroutine}.skipping("Faults")(t, s)
			s.Setup = requireNoCrash
		}},
	{name: "a leak, if Skip names Trickle", only: long, want: []string{`risk: instance "a" may leak .*Skip names Trickle`},
		change: worker{onRevoke: leakGoroutine, endsWhenIdle: true}.skipping(append(onlyDeployments, "Trickle")...)},
	{name: "two instances repeat outputs, beside a retry topic", only: short,
		env: "FAKEKAFKA_CHURN_SEED=3", // instance b is running after the last round
		change: func(t *testing.T, s *servicetest.Service) {
			worker{}.skipping()(t, s)
			s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
				hasPeer := func() bool { return len(k.Group("relay").State().Members) > 1 }
				return k.Go(name, worker{retries: 3, repeatsIf: hasPeer}.run)
			}
		}},
	{name: "exits in an outage", only: long, change: func(t *testing.T, s *servicetest.Service) {
		var starts atomic.Int32
		worker{}.skipping("ScaleOut", "Zombie", "BrokenWrites", "Faults", "Trickle")(t, s)
		s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
			return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
				starts.Add(1)
				return exitsWithoutBroker(ctx, p)
			})
		}
		t.Cleanup(func() { assert.Less(t, starts.Load(), int32(100), "a start every second would make 300") })
	}},
	{name: "blocks a rebalance while its calls fail", only: long, want: []string{`risk: .*did not complete a rebalance during failing calls`},
		change: func(t *testing.T, s *servicetest.Service) {
			blocker{batch: 10, backoff: time.Second}.replace(t, s)
			s.Churn, s.Skip = true, []string{"Zombie", "BrokerRestart", "BrokenWrites", "Trickle", "HeldCalls"}
		}},
	{name: "keeps repeating", only: short, fails: true, change: worker{repeatsAtReturn: true}.skipping(), want: []string{`duplicate output, although nothing was disturbed for 1m`}},
	{name: "keeps parking", only: short, fails: true, change: worker{calls: true, breaker: time.Hour}.skipping(),
		want: []string{`it was parked, although`, `event: .*failing calls`}},
	{name: "blocks a rebalance", only: long, fails: true, want: []string{missesRebalance + `slow writes`},
		change: worker{options: []kgo.Opt{kgo.RebalanceTimeout(10 * time.Second), kgo.Balancers(kgo.RangeBalancer())},
			onRevoke: func(ctx context.Context, p *fakekafka.Process, count int32) {
				if p.Name() == "a" && count%3 == 1 {
					pause(ctx, 11*time.Second)
				}
			}}.skipping(onlyDeployments...)},
	{name: "commits only when idle", only: short, fails: true, change: worker{commitsWhenIdle: true}.skipping(onlyDeployments...),
		want: []string{anInput + `is not committed`, `event: .*input kept arriving, and nothing was disturbed`}},
	{name: "exits when idle", only: long, fails: true, change: worker{endsWhenIdle: true}.skipping(onlyDeployments...),
		want: []string{`"a" has finished by itself`, `event: .*no input had arrived for 15m`}},
	{name: "fails when idle", only: long, fails: true, change: worker{endsWhenIdle: true, idleError: errors.New("watchdog")}.skipping(),
		want: []string{`process "a": watchdog`, `event: .*no input had arrived for 15m`}},
	{name: "leaks goroutines", only: "Churn", fails: true, change: worker{onRevoke: leakGoroutine}.skipping(),
		want: []string{`PASS: TestWholeService/Churn`, `risk: instance "a" may leak goroutines`, `"a" leaks goroutines \(wholeservice.pause, started at churn_test.go:\d+\)`}},
	{name: "leaks connections", only: long, fails: true, change: worker{onRevoke: leakConnection}.skipping(onlyDeployments...), want: []string{`"a" leaks broker connections`}},
}

func TestChurnInvariants(t *testing.T) {
	if !faketime.Enabled {
		t.Skip("it needs virtual time: CGO_ENABLED=0 go test -tags long,faketime")
	}
	checkAll(t, churnRuns)
}

var churnSeeds = flag.Uint64("churn-seeds", 1, "the number of seeds in TestChurnOfCorrectRelays")

func TestChurnOfCorrectRelays(t *testing.T) {
	soak.Only(t)
	if !faketime.Enabled {
		t.Skip("it needs virtual time: CGO_ENABLED=0 go test -tags long,faketime")
	}
	for name, r := range map[string]relay{
		"starts at the latest offset": {autoCommits: true, latest: true},
		"static, and parks":           {static: true, parks: true},
		"no member":                   {standalone: true},
	} {
		for seed := range *churnSeeds {
			s := r.service()
			s.Churn, s.Options = true, append(s.Options, fakekafka.Seed(seed+1), fakekafka.Brokers(1+int(seed%3)))
			t.Run(fmt.Sprint(name, ", seed ", seed+1), func(t *testing.T) { servicetest.Run(t, s) })
		}
	}
}
