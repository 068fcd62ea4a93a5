// Package containerhooks gives clients/testcontainers the behavior of a container that has no
// public API. Released modules import this package, so it must stay compatible.
package containerhooks

import (
	"fmt"
	"log/slog"
	"net"
	"slices"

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

// ListenBeside is Listen for a server that stops and starts with a cluster. Call keep before closing
// the sockets. The cluster then holds a port that the user has not chosen, as it does for its brokers.
func ListenBeside(k *fakekafka.Cluster, port uint16, log *slog.Logger) (sockets []net.Listener, keep func(), err error) {
	sockets, err = Listen(fmt.Sprintf("127.0.0.1:%d", port), log)
	if err != nil {
		return nil, nil, err
	}
	keeper := &core.Of(k).Embedded().Servers.Ports
	if port == 0 {
		keeper.Adopt(int32(sockets[0].Addr().(*net.TCPAddr).Port))
	} else {
		keeper.Reopened(int32(port))
	}
	return sockets, func() {
		for _, socket := range sockets {
			keeper.Keep(socket.(*net.TCPListener))
		}
	}, nil
}

// BrokerRuns reports whether a broker is running.
func BrokerRuns(k *fakekafka.Cluster, id int) bool {
	return slices.ContainsFunc(core.Of(k).Brokers(), func(b core.Broker) bool { return b.ID == id && b.Running })
}

// SetSCRAM sets a user's password for SCRAM-SHA-256 or SCRAM-SHA-512. It needs no SASL listener.
func SetSCRAM(k *fakekafka.Cluster, mechanism, user, password string) error {
	return core.Of(k).Embedded().Security.SetSCRAM(mechanism, user, password)
}

// CheckSCRAM reports whether a user has a SCRAM credential, and whether one was derived from the
// password.
func CheckSCRAM(k *fakekafka.Cluster, user, password string) (exists, matches bool) {
	return core.Of(k).Embedded().Security.Realm.Users.CheckSCRAM(user, password)
}
