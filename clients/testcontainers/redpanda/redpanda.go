// Package redpanda has the API of github.com/testcontainers/testcontainers-go/modules/redpanda, and
// runs fakekafka with a schema registry in the test's process instead of a container. Change the
// import, and the test needs no Docker:
//
//	c, err := redpanda.Run(ctx, "redpandadata/redpanda:v25.2.4", redpanda.WithAutoCreateTopics())
//	testcontainers.CleanupContainer(t, c)
//	...
//	broker, err := c.KafkaSeedBroker(ctx)
//
// The broker behaves like Apache Kafka 3.9 with Redpanda's defaults, whatever the image's tag. An
// option or method that needs a real container returns an error that names the alternative. See
// docs/testcontainers.md.
package redpanda

import (
	"context"
	"errors"
	"fmt"

	"github.com/testcontainers/testcontainers-go"

	"github.com/fakekafka/fakekafka/clients/testcontainers/internal/standin"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// The ports inside the container.
const (
	kafkaPort    = 9092
	registryPort = 8081
	adminPort    = 9644
)

// Container is a broker and a schema registry behind the interface of a container.
type Container struct {
	testcontainers.Container
	scheme string // of the HTTP services
}

// Run starts one broker, its schema registry and its admin API. Terminate the container if it is
// not nil, even if Run returns an error.
func Run(ctx context.Context, img string, opts ...testcontainers.ContainerCustomizer) (*Container, error) {
	o := &options{users: map[string]string{}, properties: map[string]string{}}
	for _, opt := range opts {
		if apply, ok := opt.(Option); ok && apply != nil {
			if err := apply(o); err != nil {
				return nil, fmt.Errorf("run redpanda: %w", err)
			}
		}
	}
	c, err := standin.Run(ctx, standin.Module{KafkaPorts: []uint16{kafkaPort}, HTTPPorts: []uint16{registryPort, adminPort}, Build: o.build}, img, opts)
	if err != nil {
		err = fmt.Errorf("run redpanda: %w", err)
	}
	switch {
	case c == nil:
		return nil, err
	case o.tls != nil:
		return &Container{c, "https"}, err
	}
	return &Container{c, "http"}, err
}

// RunContainer is [Run] with a default image.
//
// Deprecated: Use [Run].
func RunContainer(ctx context.Context, opts ...testcontainers.ContainerCustomizer) (*Container, error) {
	return Run(ctx, "docker.redpanda.com/redpandadata/redpanda:v25.2.4", opts...)
}

// KafkaSeedBroker returns the broker's address, as localhost:PORT.
func (c *Container) KafkaSeedBroker(ctx context.Context) (string, error) {
	return c.PortEndpoint(ctx, fmt.Sprint(kafkaPort), "")
}

// SchemaRegistryAddress returns the base URL of the schema registry.
func (c *Container) SchemaRegistryAddress(ctx context.Context) (string, error) {
	return c.PortEndpoint(ctx, fmt.Sprint(registryPort), c.scheme)
}

// AdminAPIAddress returns the base URL of the admin API. It creates users and reports readiness and
// health. Other routes return the status 501.
func (c *Container) AdminAPIAddress(ctx context.Context) (string, error) {
	return c.PortEndpoint(ctx, fmt.Sprint(adminPort), c.scheme)
}

// HTTPProxyAddress always returns an error, because fakekafka has no HTTP proxy.
func (c *Container) HTTPProxyAddress(context.Context) (string, error) {
	return "", errors.New("fakekafka does not have Redpanda's HTTP proxy; use a Kafka client with KafkaSeedBroker, or Fakekafka().Topic(name)")
}

// Fakekafka returns the cluster, for assertions and faults. It is the same after Stop and Start, and
// Terminate closes it. As with [fakekafka.New], a call that takes no testing.TB reports a failure
// only through its result.
func (c *Container) Fakekafka() *fakekafka.Cluster { return standin.ClusterOf(c.Container) }
