// Package containerhooks gives clients/testcontainers the behavior of a container that has no
// public API. Released modules import this package, so it must stay compatible.
package containerhooks

import (
	"log/slog"
	"net"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/core"
)

// ColdStart makes the first FindCoordinator requests for groups fail, as on a new Kafka broker.
func ColdStart() fakekafka.Option {
	return core.Set(func(o *core.Options) { o.Broker.ColdStart = true })
}

// Listen opens the sockets that a broker with the option DualStack opens for an address.
func Listen(addr string, log *slog.Logger) ([]net.Listener, error) {
	return transport.DualStack{Log: log}.Sockets(addr)
}
