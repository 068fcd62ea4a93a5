// Package kafka has the API of github.com/testcontainers/testcontainers-go/modules/kafka, and runs
// fakekafka in the test's process instead of a container. Change the import, and the test needs no
// Docker:
//
//	c, err := kafka.Run(ctx, "confluentinc/confluent-local:7.5.0")
//	testcontainers.CleanupContainer(t, c)
//	...
//	brokers, err := c.Brokers(ctx)
//
// An option or method that needs a real container returns an error that names the alternative. See
// docs/testcontainers.md.
package kafka

import (
	"context"
	"fmt"

	"github.com/testcontainers/testcontainers-go"

	"github.com/fakekafka/fakekafka/clients/testcontainers/internal/standin"
	"github.com/fakekafka/fakekafka/fakekafka"
)

const (
	clientPort = 9093 // inside the container
	tlsPort    = 9095 // likewise
	clusterID  = "CLUSTER_ID"
)

// KafkaContainer is a broker behind the interface of a container.
type KafkaContainer struct {
	testcontainers.Container
	ClusterID string // as given to [WithClusterID], or ""

	options options
}

// Run starts one broker that behaves like the Kafka release in the image's tag. KAFKA_* variables
// from testcontainers.WithEnv configure it. Terminate the container if it is not nil, even if Run
// returns an error.
func Run(ctx context.Context, img string, opts ...testcontainers.ContainerCustomizer) (*KafkaContainer, error) {
	if err := checkImage(img); err != nil {
		return nil, fmt.Errorf("run kafka: %w", err)
	}
	var o options
	for _, opt := range opts {
		if apply, ok := opt.(Option); ok && apply != nil {
			if err := apply(&o); err != nil {
				return nil, fmt.Errorf("run kafka: %w", err)
			}
		}
	}
	module := standin.Module{Env: vendor.Defaults().Testcontainers.Variables, KafkaPorts: []uint16{clientPort}, Build: o.build}
	if o.tls {
		module.KafkaPorts = append(module.KafkaPorts, tlsPort)
	}
	c, err := standin.Run(ctx, module, img, opts)
	if err != nil {
		err = fmt.Errorf("run kafka: %w", err)
	}
	if c == nil {
		return nil, err
	}
	return &KafkaContainer{Container: c, ClusterID: c.Env(clusterID), options: o}, err
}

// RunContainer is [Run] with the image confluentinc/confluent-local:7.5.0.
//
// Deprecated: Use [Run].
func RunContainer(ctx context.Context, opts ...testcontainers.ContainerCustomizer) (*KafkaContainer, error) {
	return Run(ctx, "confluentinc/confluent-local:7.5.0", opts...)
}

// WithClusterID sets the cluster ID.
func WithClusterID(id string) testcontainers.CustomizeRequestOption {
	return testcontainers.WithEnv(map[string]string{clusterID: id})
}

// WithFakekafka passes fakekafka's own options, such as [fakekafka.KafkaTimings], to the cluster.
// They take precedence over the image's tag and the variables. [Run] returns an error for an option
// that changes the broker's address or adds brokers. Testcontainers' module lacks this option.
func WithFakekafka(opts ...fakekafka.Option) testcontainers.ContainerCustomizer {
	return standin.Options(opts)
}

// Brokers returns the address of the only broker, as localhost:PORT.
func (c *KafkaContainer) Brokers(ctx context.Context) ([]string, error) {
	return c.brokersAt(ctx, clientPort)
}

func (c *KafkaContainer) brokersAt(ctx context.Context, port int) ([]string, error) {
	address, err := c.PortEndpoint(ctx, fmt.Sprint(port), "")
	if err != nil {
		return nil, err
	}
	return []string{address}, nil
}

// Fakekafka returns the cluster, for assertions and faults. It is the same after Stop and Start, and
// Terminate closes it. As with [fakekafka.New], a call that takes no testing.TB reports a failure
// only through its result.
func (c *KafkaContainer) Fakekafka() *fakekafka.Cluster { return standin.ClusterOf(c.Container) }

func (o options) build(s standin.Setup) (standin.Server, error) {
	spec, err := describe(s, s.Version(releaseOf(s.Image, s.Log)))
	if err == nil && o.tls {
		err = addTLS(&spec, s.Env)
	}
	if err != nil {
		return standin.Server{}, err
	}
	k, err := s.NewCluster(standin.WithDefaults(spec, vendor))
	if err != nil {
		return standin.Server{}, err
	}
	id := k.NodeIDs()[0]
	return standin.Server{Cluster: k, Ready: []string{
		fmt.Sprintf("[BrokerLifecycleManager id=%d] Transitioning from RECOVERY to RUNNING.", id),
		fmt.Sprintf("[KafkaRaftServer nodeId=%d] Kafka Server started (kafka.server.KafkaRaftServer)", id),
	}}, nil
}
