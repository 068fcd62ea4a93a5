// Package adaptertest holds the tests that every client adapter must pass. The modules under
// clients/ run them with their client. It uses only fakekafka's public API.
package adaptertest

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// Conn holds the arguments of an adapter's call, and the names that the client uses.
type Conn struct {
	Target       fakekafka.Target
	ID           string
	Options      []fakekafka.ClientOption
	Topic, Group string
}

// Client is a client library with its adapter. It has its default settings, except that producers
// wait for an acknowledgement and new groups start at the earliest offset.
type Client struct {
	// Producer returns a function that writes one record per value, and one that closes the client.
	Producer func(c Conn) (produce func(values ...string) error, close func(), err error)
	// Consume runs a group member that commits what it handles. It closes the member and returns
	// when ctx ends, or at the first error that the library reports to the application.
	Consume func(ctx context.Context, c Conn, handle func(value string)) error
	// Persist is Consume for an application that continues after errors. It passes the name of each
	// call that fails to failed. Only TestFaults needs it.
	Persist func(ctx context.Context, c Conn, handle func(value string), failed func(call string))
	// SerialBubbles is set if the client cannot run in two bubbles at once, or beside a bubble.
	SerialBubbles bool
}

// To returns the Conn of a client of the topic "orders" and the group "billing".
func To(k *fakekafka.Cluster, id string, opts ...fakekafka.ClientOption) Conn {
	return Conn{k, id, opts, k.Name("orders"), k.Name("billing")}
}

// Produce writes records with a new producer.
func (cl Client) Produce(t *testing.T, c Conn, values ...string) {
	t.Helper()
	produce, closeClient, err := cl.Producer(c)
	Must(t, err)
	defer closeClient()
	Must(t, produce(values...))
}

// Join starts a member, whose errors fail the test. It leaves at the latest when the test ends.
func (cl Client) Join(t *testing.T, c Conn) (leave func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() {
		if err := cl.Consume(ctx, c, func(string) {}); ctx.Err() == nil {
			t.Errorf("%s stopped: %v", c.ID, err)
		}
	})
	leave = func() { cancel(); wg.Wait() }
	t.Cleanup(leave)
	return leave
}

// RoundTrip produces a record and waits until a new member has committed it.
func (cl Client) RoundTrip(t *testing.T, k *fakekafka.Cluster, opts ...fakekafka.ClientOption) {
	t.Helper()
	end := k.Topic("orders").EndOffset(0)
	cl.Produce(t, To(k, "producer", opts...), fmt.Sprint("order ", end))
	leave := cl.Join(t, To(k, "worker", opts...))
	k.Group("billing").AwaitCommitted(t, "orders", 0, end+1)
	k.Group("billing").RequireOwner(t, "orders", 0, "worker")
	leave()
}

// Must stops the test if err is not nil.
func Must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Fixed is a target that returns itself with the given client ID.
type Fixed fakekafka.ClientConfig

// ClientConfig implements [fakekafka.Target].
func (f Fixed) ClientConfig(id string, _ ...fakekafka.ClientOption) fakekafka.ClientConfig {
	f.ClientID = id
	return fakekafka.ClientConfig(f)
}
