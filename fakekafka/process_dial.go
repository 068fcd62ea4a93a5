package fakekafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/run/goroutines"
)

// DialContext is [Cluster.DialContext] for this incarnation. Clients need it only with
// [InMemoryNetwork]. Once the incarnation has ended, it fails at once, like a refused connection.
// franz-go and the incarnation's kafka-go clients then get an error that they do not retry, so that
// a crashed function returns promptly.
func (p *Process) DialContext(ctx context.Context, network, addr string) (net.Conn, error) {
	faketime.Latency()
	if p.Context().Err() != nil {
		return nil, p.refuseDial(cmp.Or(network, "tcp"))
	}
	return p.app.k.dial(ctx, network, addr, p.Addrs)
}

// refuseDial returns the error of a dial after the end of the incarnation. A real process would be
// dead by then, so each client gets the error that ends it soonest.
func (p *Process) refuseDial(network string) error {
	ended := fmt.Sprintf("fakekafka: incarnation %d of process %q has ended", p.Incarnation(), p.Name())
	refused := &net.OpError{Op: "dial", Net: network, Err: fmt.Errorf("%w: %s", os.NewSyscallError("connect", syscall.ECONNREFUSED), ended)}
	switch {
	case goroutines.StartedBy(goroutines.FranzGo) && !needsBackoff(p.lateDials.Add(1)):
		// franz-go retries a *net.OpError or an *os.SyscallError for up to a minute, and EndTxn forever.
		return fmt.Errorf("dial %s: connect: %w: %s", network, syscall.ECONNREFUSED, ended)
	case goroutines.StartedBy(goroutines.KafkaGo) && p.in.Label.MarksCaller():
		time.Sleep(p.writerPause(p.lateDials.Add(1)))
		// A Writer retries whatever matches ECONNREFUSED, and its Close waits for all attempts.
		return &net.OpError{Op: "dial", Net: network, Err: errors.New(refused.Err.Error())}
	}
	return refused
}

// quickDials is how many dials after the end of an incarnation never pause. A loop without a pause
// would stop the clock of a bubble.
const quickDials = 500

// needsBackoff reports whether franz-go's nth dial after the end gets an error that it retries. Only
// such an error makes it pause: after others, it repeats InitProducerId at once.
func needsBackoff(n int64) bool { return n > quickDials && n%2 == 0 }

// writerPause returns the pause of kafka-go's nth dial after the end. A service may repeat its writes
// forever. A Writer that is closing only dials once for each batch that is left.
func (p *Process) writerPause(n int64) time.Duration {
	const dialsPerPause = 25 // the search for Close is expensive
	switch {
	case n <= quickDials || n%dialsPerPause != 0:
		return 0
	case p.in.Label.IsIn(goroutines.KafkaGo + ".(*Writer).Close"):
		return 100 * time.Microsecond
	}
	return 100 * time.Millisecond
}
