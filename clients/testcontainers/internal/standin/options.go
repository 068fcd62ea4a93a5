package standin

import (
	"errors"

	"github.com/testcontainers/testcontainers-go"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
)

// Options is the result of WithFakekafka.
type Options []fakekafka.Option

// Customize fails, because a request has no field for the options. [Run] does not call it.
func (Options) Customize(*testcontainers.GenericContainerRequest) error {
	return errors.New("pass WithFakekafka directly to Run of fakekafka's package kafka or redpanda")
}

// NewCluster starts a module's cluster, with what every container has and with the user's options.
// It gives the spec's listeners their addresses.
func (s Setup) NewCluster(spec clusterspec.Spec) (*fakekafka.Cluster, error) {
	if err := spec.Validate(); err != nil {
		return nil, err
	}
	for i, address := range s.listen {
		spec.Listeners[i].Listen, spec.Listeners[i].Advertise = address, Host
	}
	return fakekafka.New(append(spec.Options(), containerOption(s.Log, s.options))...)
}
