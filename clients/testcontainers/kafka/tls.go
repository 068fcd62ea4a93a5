package kafka

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"strings"

	"github.com/testcontainers/testcontainers-go"

	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
)

// Option is an option of [Run] that is specific to Kafka.
type Option func(*options) error

type options struct{ tls bool }

// Customize makes an Option a testcontainers.ContainerCustomizer. It leaves the request unchanged.
func (Option) Customize(*testcontainers.GenericContainerRequest) error { return nil }

// WithTLS adds the listener SSL on port 9095, with a generated CA and certificate. Clients reach it
// with [KafkaContainer.BrokersTLS] and [KafkaContainer.TLSConfig]. The plaintext listener remains.
func WithTLS() Option {
	return func(o *options) error {
		o.tls = true
		return nil
	}
}

var errNoTLS = errors.New("TLS is not enabled on this container; pass WithTLS to Run")

// BrokersTLS returns the address of the listener that [WithTLS] adds, as localhost:PORT.
func (c *KafkaContainer) BrokersTLS(ctx context.Context) ([]string, error) {
	if !c.options.tls {
		return nil, errNoTLS
	}
	return c.brokersAt(ctx, tlsPort)
}

// TLSConfig returns a new client configuration that trusts the CA of [WithTLS]. It has no client
// certificate, and stays valid after Stop and Start.
func (c *KafkaContainer) TLSConfig() (*tls.Config, error) {
	if !c.options.tls {
		return nil, errNoTLS
	}
	return &tls.Config{RootCAs: c.Fakekafka().ClientTLS().RootCAs, MinVersion: tls.VersionTLS12}, nil
}

// addTLS adds the listener of WithTLS. The variables may declare it too, with the same port and
// protocol.
func addTLS(spec *clusterspec.Spec, env map[string]string) error {
	for _, l := range strings.Split(strings.ReplaceAll(env["KAFKA_LISTENERS"], " ", ""), ",") {
		if strings.HasPrefix(l, "SSL://") && !strings.HasSuffix(l, fmt.Sprint(":", tlsPort)) {
			return fmt.Errorf("KAFKA_LISTENERS has %q, but WithTLS requires it to listen on port %d", l, tlsPort)
		}
	}
	const protocols = "listener.security.protocol.map"
	for _, pair := range strings.Split(strings.ReplaceAll(spec.Settings[protocols].Value, " ", ""), ",") {
		if strings.HasPrefix(pair, "SSL:") && pair != "SSL:SSL" {
			return fmt.Errorf(`KAFKA_LISTENER_SECURITY_PROTOCOL_MAP has %q, but WithTLS requires "SSL:SSL"`, pair)
		}
	}
	spec.TLS.On = true
	spec.Listeners = append(spec.Listeners, listener.Spec{Name: "SSL", Protocol: "SSL"})
	return nil
}
