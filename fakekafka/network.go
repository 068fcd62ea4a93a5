package fakekafka

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"syscall"

	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/memnet"
)

// InMemoryNetwork runs the brokers without sockets. Clients must connect through
// [Cluster.DialContext]. [Bubble] implies it; pass it yourself to start a cluster in a
// testing/synctest bubble of your own.
//
//go:noinline
func InMemoryNetwork() Option {
	return embeddedOnly("InMemoryNetwork", core.Option(func(o *core.Options) error {
		o.Memory = memnet.New()
		o.Broker.Network = o.Memory
		return nil
	}))
}

// DialContext connects to a broker over the cluster's network. Pass it to a client's dialer
// option. network is "tcp" or "", and is ignored with [InMemoryNetwork].
func (k *Cluster) DialContext(ctx context.Context, network, addr string) (net.Conn, error) {
	return k.dial(ctx, network, addr, k.Addrs)
}

// dial returns a *net.OpError if it fails. own returns the addresses that the caller has been given.
func (k *Cluster) dial(ctx context.Context, network, addr string, own func() []string) (net.Conn, error) {
	if k.core.Options.Memory != nil {
		nc, err := k.core.Options.Memory.DialContext(ctx, k.embeddedNow().Servers.BoundAddr(addr))
		isUnknown := errors.Is(err, syscall.ECONNREFUSED) && !slices.Contains(append(own(), k.Addrs()...), addr)
		if op, ok := err.(*net.OpError); ok && isUnknown {
			op.Err = fmt.Errorf("%w: the in-memory network has only the brokers at %q", op.Err, k.Addrs())
		}
		return nc, err
	}
	if network == "" {
		network = "tcp"
	}
	var d net.Dialer
	return d.DialContext(ctx, network, addr)
}
