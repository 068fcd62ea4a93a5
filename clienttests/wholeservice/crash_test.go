//go:build long

package wholeservice

import (
	"context"
	"net"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/servicetest"
)

// A deferrer commits its input when it has queued the outputs, and writes them later. Only instance a
// does that, so no random crash of Churn can lose them. Its zero value keeps the queue in memory.
type deferrer struct {
	isDurable    bool          // the queue is an outbox
	lease        time.Duration // it hides a row from the later incarnations
	slowRestart  time.Duration // of the goroutine that writes
	hangsAtStart bool          // after a restart
	hasServer    bool          // it is connected to another process
}

type queue struct {
	mu   sync.Mutex
	rows []row
}

type row struct {
	input       *kgo.Record
	incarnation int
	queuedAt    time.Time
}

const serverVariable = "WHOLESERVICE_SERVER"

func (d deferrer) skipping(subtests ...string) func(*testing.T, *servicetest.Service) {
	return func(_ *testing.T, s *servicetest.Service) {
		s.Churn, s.Ordered, s.Skip = true, false, append(subtests, "BrokerRestart", "BrokenWrites")
		s.Setup = func(t testing.TB, _ *fakekafka.Cluster, s *servicetest.Service) {
			if d.hasServer {
				conn, err := net.Dial("tcp", os.Getenv(serverVariable))
				require.NoError(t, err)
				t.Cleanup(func() { _ = conn.Close() })
			}
			outbox := new(queue)
			s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
				if name != "a" {
					return k.Go(name, relay{}.run)
				}
				return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error { return d.run(ctx, p, outbox) })
			}
		}
	}
}

func (d deferrer) run(ctx context.Context, p *fakekafka.Process, q *queue) error {
	isRestart := p.Incarnation() > 1
	if isRestart && d.hangsAtStart {
		<-ctx.Done()
		return nil
	}
	if !d.isDurable {
		q = new(queue)
	}
	cl, err := kgo.NewClient(relay{}.options(p, nil)...)
	if err != nil {
		return err
	}
	defer cl.Close()
	go func() {
		if isRestart {
			pause(ctx, d.slowRestart)
		}
		for ; ctx.Err() == nil; pause(ctx, time.Second/2) {
			d.flush(ctx, p, cl, q)
		}
	}()
	for ctx.Err() == nil {
		records := cl.PollFetches(ctx).Records()
		q.mu.Lock()
		for _, r := range records {
			q.rows = append(q.rows, row{r, p.Incarnation(), time.Now()})
		}
		q.mu.Unlock()
		_ = cl.CommitRecords(ctx, records...) // the next commit makes up for a failure
	}
	return nil
}

// flush writes the rows that no other incarnation has leased. It keeps them all if a write fails.
func (d deferrer) flush(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, q *queue) {
	q.mu.Lock()
	rows := q.rows
	q.mu.Unlock()
	var leased []row
	var outputs []*kgo.Record
	for _, r := range rows {
		if r.incarnation != p.Incarnation() && time.Since(r.queuedAt) < d.lease {
			leased = append(leased, r)
		} else {
			outputs = append(outputs, outputOf(r.input))
		}
	}
	if cl.ProduceSync(ctx, outputs...).FirstErr() == nil && ctx.Err() == nil {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.rows = append(leased, q.rows[len(rows):]...)
	}
}

// only skips nothing but these subtests.
func (d deferrer) only(skip ...string) func(*testing.T, *servicetest.Service) {
	return func(t *testing.T, s *servicetest.Service) {
		d.skipping()(t, s)
		s.Churn, s.Skip = false, skip
	}
}

// impatient waits 2 s for a write. It then commits, while its client keeps trying.
func impatient(ctx context.Context, p *fakekafka.Process) error {
	cl, err := kgo.NewClient(relay{}.options(p, nil)...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		records := cl.PollFetches(ctx).Records()
		for _, r := range records {
			cl.Produce(p.Context(), outputOf(r), nil)
		}
		flush, cancel := context.WithTimeout(p.Context(), 2*time.Second)
		_ = cl.Flush(flush)
		cancel()
		_ = cl.CommitRecords(p.Context(), records...) // the next commit makes up for a failure
	}
	return nil
}

const (
	aimedCrash = `instance "a" had crashed while input \d+ was committed without its result`
	recovered  = `no input was lost after this event: ` + aimedCrash
)

var lossAtCrash = []string{anInput + `has no output; instance "a" committed past it`, `event: ` + aimedCrash, `add "AimedCrash" to Service.Skip`,
	`the test waited 1h5m\S+ for it; WaitLimit`}

// crashRuns need virtual time.
var crashRuns = []run{
	{name: "a buffer", only: short, fails: true, change: deferrer{}.skipping(), want: lossAtCrash},
	{name: "a buffer, with other rounds", only: short, fails: true, change: deferrer{}.skipping(), want: lossAtCrash, env: "FAKEKAFKA_CHURN_SEED=2"},
	{name: "a buffer in LongChurn", only: long, fails: true, change: deferrer{}.skipping("ScaleOut", "Trickle"), want: lossAtCrash},
	{name: "a buffer in Backlog", only: "Backlog", fails: true, change: deferrer{}.only(), want: lossAtCrash},
	{name: "a buffer, if Skip names AimedCrash", only: "Backlog", change: deferrer{}.only("AimedCrash"), not: `crashed`},
	{name: "a buffer, with -short", only: "Backlog", short: true, change: deferrer{}.only(), not: `crashed`},
	{name: "commits early only while its writes fail", only: "^BrokenWrites", fails: true, change: withFunction(impatient),
		want: append([]string{`before that, .*failing writes`}, lossAtCrash...)},
	{name: "an outbox has one crash", only: "Backlog|Trickle|ScaleOut|Idle", change: deferrer{isDurable: true}.only(),
		want: []string{recovered}, not: `(?s)no input was lost.*no input was lost`},
	{name: "an outbox in Faults", only: "^Faults", change: deferrer{isDurable: true}.only("MoreFaults"), want: []string{recovered}},
	{name: "a buffer, if Skip names Faults", only: short, change: deferrer{}.skipping("Faults"), not: `crashed|risk`},
	{name: "a buffer, beside a server in real time", only: short, change: deferrer{hasServer: true}.skipping(),
		want: []string{`risk: input \d+ may be lost after this event: ` + aimedCrash + `.*; the timers of the server`}},
	{name: "an outbox", only: short, change: deferrer{isDurable: true}.skipping(), want: []string{recovered}, not: `risk`},
	{name: "an outbox that starts slowly", only: short, change: deferrer{isDurable: true, slowRestart: time.Minute}.skipping(), want: []string{recovered}},
	{name: "an outbox with a lease", only: short, change: deferrer{isDurable: true, lease: time.Minute}.skipping(), want: []string{recovered}},
	{name: "an outbox with a long lease", only: short, change: deferrer{isDurable: true, lease: 10 * time.Minute}.skipping(), want: []string{recovered}},
	{name: "an outbox that does not start again", only: short, change: deferrer{isDurable: true, hangsAtStart: true}.skipping(),
		want: []string{`risk: cannot check for a loss, because the service had not recovered`}},
}

func TestAimedCrash(t *testing.T) {
	if !faketime.Enabled {
		t.Skip("it needs virtual time: CGO_ENABLED=0 go test -tags long,faketime")
	}
	server, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer server.Close()
	t.Setenv(serverVariable, server.Addr().String())
	checkAll(t, crashRuns)
}
