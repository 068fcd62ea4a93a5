package kafkagotest

import (
	"reflect"

	"github.com/segmentio/kafka-go"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// ConfigureWriter points w at a cluster, a scope or a process. It sets the address, and a new
// transport with the client ID, TLS and SASL, which w.Close closes. Call it after the application
// has filled in w, and before the first write.
//
// The transport keeps the other settings of a *kafka.Transport, and replaces any other RoundTripper.
// Batching, acks, balancer, compression and retries stay the application's. A write that does not
// fill a batch therefore waits for BatchTimeout, which is 1 s by default.
func ConfigureWriter(target fakekafka.Target, clientID string, w *kafka.Writer, opts ...fakekafka.ClientOption) {
	c := target.ClientConfig(clientID, opts...)
	transport := ownTransport(w)
	w.Addr, transport.ClientID = kafka.TCP(c.Addrs...), c.ClientID
	if c.Dial != nil {
		transport.Dial, transport.Resolver = c.Dial, nil
	}
	if !c.Real {
		transport.TLS = c.TLS
	}
	if !c.KeepSASL {
		transport.SASL = mechanism(c)
	}
	if c.InBubble {
		adaptToBubble()
	}
}

// ownTransport gives w a copy of its transport that w.Close closes. Otherwise the connections and
// a goroutine would outlive the test. Only a writer from NewWriter closes its transport, so w takes
// over the unexported state of one.
func ownTransport(w *kafka.Writer) *kafka.Transport {
	owner := kafka.NewWriter(kafka.WriterConfig{Brokers: []string{"unused"}, Topic: "unused"})
	transport := owner.Transport.(*kafka.Transport)
	settings, _ := w.Transport.(*kafka.Transport)
	if settings == nil {
		settings = new(kafka.Transport)
	}
	copyExported(transport, settings)
	copyExported(owner, w)
	owner.Transport = transport
	reflect.ValueOf(w).Elem().Set(reflect.ValueOf(owner).Elem())
	return transport
}

// copyExported uses reflection, so that it includes the fields of newer releases.
func copyExported[T any](to, from *T) {
	dst, src := reflect.ValueOf(to).Elem(), reflect.ValueOf(from).Elem()
	for i := range dst.NumField() {
		if field := dst.Field(i); field.CanSet() {
			field.Set(src.Field(i))
		}
	}
}
