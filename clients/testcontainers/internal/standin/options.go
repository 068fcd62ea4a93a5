package standin

import (
	"errors"

	"github.com/testcontainers/testcontainers-go"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/containerhooks"
)

// Options is the result of WithFakekafka.
type Options []fakekafka.Option

// Customize fails, because a request has no field for the options. [Run] does not call it.
func (Options) Customize(*testcontainers.GenericContainerRequest) error {
	return errors.New("pass WithFakekafka directly to Run of fakekafka's package kafka or redpanda")
}

// NewCluster starts a cluster with a module's options, those that every container has, and the
// user's.
func (s Setup) NewCluster(opts []fakekafka.Option) (*fakekafka.Cluster, error) {
	return fakekafka.New(append(opts, containerhooks.Container(s.Log, s.options))...)
}
