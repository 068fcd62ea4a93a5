package fakekafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"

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
	case goroutines.StartedBy(goroutines.KafkaGo) && p.in.Label.MarksCaller() && !needsBackoff(p.lateDials.Add(1)):
		// A Writer retries whatever matches ECONNREFUSED, and its Close waits for all attempts.
		return &net.OpError{Op: "dial", Net: network, Err: errors.New(refused.Err.Error())}
	}
	return refused
}

// needsBackoff reports whether a client's nth dial after the end gets an error that it retries.
// Only such an error makes it pause: after others, franz-go repeats InitProducerId, and a service
// may repeat a write of kafka-go, in a loop that stops the clock of a bubble. A client
// that is closing needs far fewer dials than quickDials.
func needsBackoff(n int64) bool {
	const quickDials = 500
	return n > quickDials && n%2 == 0
}
