package fakekafka

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/metadata"
)

// BrokerHandle controls one broker.
type BrokerHandle struct {
	k  *Cluster
	id int
}

// Broker returns the handle of the broker with this node ID; see [Cluster.NodeIDs].
func (k *Cluster) Broker(id int) *BrokerHandle { return &BrokerHandle{k, id} }

// Stop performs a controlled shutdown. Leaders and coordinators move to other brokers, the requests
// that wait for them get an error such as NOT_COORDINATOR, and then the connections close. Records
// are lost only if a stalled replica takes over or the election is unclean. With a single broker,
// partitions have no leader until Start.
//
// Stop writes the responses that are ready. It also writes, at once, those that [BrokerHandle.Latency]
// or [BrokerHandle.Bandwidth] would deliver within a second. It waits up to a second for running Observe
// and Rewrite hooks, but not for a client whose connection is full. That client has another second to
// read its responses, unless the cluster is closed first. Stop drops the requests and responses that a
// hold, a pause or a Delay blocks. When called from a hook, it waits only for the hooks of the
// responses that it causes, such as that of a waiting fetch.
//
// On Linux, a stopped broker keeps other programs from being given its port, unless the test has
// chosen that port.
func (b *BrokerHandle) Stop() error {
	b.k.helper.Helper()
	err := b.k.embedded().StopBroker(int32(b.id), true)
	return b.k.reportError(fmt.Sprintf(b.k.pick("Stop of broker %d", "cannot stop broker %d"), b.id), err)
}

// Kill closes the broker's connections at once, before leaders move. After a restart the broker
// is assumed to lack records (KIP-966): while the ISR is below min.insync.replicas, it can lead
// only after another replica has returned.
func (b *BrokerHandle) Kill() error {
	b.k.helper.Helper()
	err := b.k.embedded().StopBroker(int32(b.id), false)
	return b.k.reportError(fmt.Sprintf(b.k.pick("Kill of broker %d", "cannot kill broker %d"), b.id), err)
}

// Start starts a stopped broker on its previous port. A coordinator loads its groups from
// __consumer_offsets and continues with the same generations and epochs.
func (b *BrokerHandle) Start() error {
	b.k.helper.Helper()
	err := b.k.embedded().StartBroker(int32(b.id))
	return b.k.reportError(fmt.Sprintf(b.k.pick("Start of broker %d", "cannot start broker %d"), b.id), err)
}

// Restart calls Stop and then Start. That normally takes milliseconds, so clients may not notice an
// outage; see [BrokerHandle.RestartAfter]. If the broker cannot listen again, it remains stopped.
func (b *BrokerHandle) Restart() error {
	b.k.helper.Helper()
	if err := b.Stop(); err != nil {
		return err
	}
	return b.Start()
}

// Addr returns the broker's address as HOST:PORT. Only [BrokerHandle.RestartAtNewAddress] changes
// it.
func (b *BrokerHandle) Addr() string {
	b.k.helper.Helper()
	server, err := b.k.embeddedNow().Servers.Find(int32(b.id))
	if err != nil {
		_ = b.k.reportError(fmt.Sprintf("Addr of broker %d", b.id), err)
		return ""
	}
	host, port := server.Addr()
	return net.JoinHostPort(host, fmt.Sprint(port))
}

// Latency delays every response of the broker by d of real time, without blocking later requests.
// Zero removes the delay.
func (b *BrokerHandle) Latency(d time.Duration) error {
	b.k.helper.Helper()
	err := b.k.embedded().Servers.SetLatency(int32(b.id), d)
	return b.k.reportError(fmt.Sprintf("Latency of broker %d", b.id), err)
}

// Bandwidth limits the broker's total traffic in each direction, in bytes per second. Zero
// removes the limit.
func (b *BrokerHandle) Bandwidth(bytesPerSecond int64) error {
	b.k.helper.Helper()
	err := b.k.embedded().Servers.SetBandwidth(int32(b.id), bytesPerSecond)
	return b.k.reportError(fmt.Sprintf("Bandwidth of broker %d", b.id), err)
}

// Isolate simulates a network partition between the broker and the given client IDs, or all
// clients if there are none. Connections stay open, but requests have no effect and get no
// response. Other brokers and clients are unaffected. A client need not be connected yet; if it
// never sends a request, the test fails at its end. If one of the clients is isolated
// already, Isolate returns an error and isolates none of the others.
//
// In a scope, each client must be one of its processes or have an ID from [Cluster.Name]. Without
// clients, Isolate affects all scopes.
func (b *BrokerHandle) Isolate(clients ...string) error {
	b.k.helper.Helper()
	call := fmt.Sprintf("Isolate of broker %d", b.id)
	if slices.Contains(clients, "") {
		err := errors.New("empty client ID: pass a client.id, or no argument for all clients")
		return b.k.reportError(call, err)
	}
	full := b.k.scopedNames(clients)
	for i, client := range clients {
		if full[i] != client && !b.k.apps.has(client) {
			return b.k.reportError(call, fmt.Errorf("%q is not a process of this scope, and its isolation would "+
				"stop every client with that ID, in all scopes; give the client an ID from the scope's Name method", client))
		}
	}
	faults := b.k.embedded().Faults
	heal := func() error { return faults.Heal(b.k.core.Prefix, int32(b.id)) }
	return b.k.reportError(call, b.k.notePause(faults.Isolate(b.k.core.Prefix, int32(b.id), full...), heal))
}

// Heal ends Isolate. Requests that clients are still waiting for then arrive. In a scope, it ends
// only the isolations of that scope.
func (b *BrokerHandle) Heal() error {
	b.k.helper.Helper()
	err := b.k.embedded().Faults.Heal(b.k.core.Prefix, int32(b.id))
	return b.k.reportError(fmt.Sprintf("Heal of broker %d", b.id), err)
}

// checkBroker returns an error if no broker has the node ID.
func (k *Cluster) checkBroker(id int) error {
	if ids := k.NodeIDs(); !slices.Contains(ids, id) {
		return fmt.Errorf("there is no broker %d; node ids are %s", id, metadata.FormatIDs(ids))
	}
	return nil
}
