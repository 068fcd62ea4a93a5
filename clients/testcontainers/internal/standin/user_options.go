package standin

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
)

// containerOption completes a module's options, so give it last. It adds the options that the user gave to
// WithFakekafka. Their configs replace the module's, and their logger receives a copy of the
// container's log.
func containerOption(log *slog.Logger, user []fakekafka.Option) fakekafka.Option {
	return core.Option(func(o *core.Options) error {
		// Config rejects a name that is already set, so the user's configs start from an empty map.
		configs := o.Broker.Config
		o.Broker.Config = map[string]string{}
		if err := applyOptions(o, user); err != nil {
			return fmt.Errorf("WithFakekafka: %w", err)
		}
		maps.Copy(configs, o.Broker.Config)
		o.Broker.Config = configs
		o.Broker.Container = true

		if own := o.Broker.Logger; own != nil {
			log = slog.New(slog.NewMultiHandler(log.Handler(), own.Handler()))
		}
		o.Broker.Logger = log
		return nil
	})
}

// Version returns the release of Kafka that WithFakekafka selects, or else that of the image.
func (s Setup) Version(ofImage string) string {
	o := &core.Options{Broker: broker.Options{Config: map[string]string{}}}
	o.Broker.Release, _ = release.Find(ofImage) // nil for the default release
	_ = applyOptions(o, s.options)              // NewCluster reports an error
	if o.Broker.Release == nil {
		return ""
	}
	return o.Broker.Release.String()
}

func applyOptions(o *core.Options, user []fakekafka.Option) error {
	for i, opt := range user {
		if opt == nil {
			return fmt.Errorf("option %d is nil", i+1)
		}
		if err := core.Apply(opt, o); err != nil {
			return err
		}
	}
	return checkConflicts(o)
}

// checkConflicts rejects the options with which the container's methods would not describe or
// control the cluster. The modules set none of them.
func checkConflicts(o *core.Options) error {
	const (
		address   = "the container publishes its broker on localhost; fix the port with PortBindings, or use fakekafka.Start"
		oneBroker = "a container has one broker, whose ID is the config node.id; use fakekafka.Start"
	)
	hasConfig := func(name string) bool {
		_, set := o.Broker.Config[name]
		return set
	}
	for _, c := range []struct {
		given        bool
		name, reason string
	}{
		{o.Broker.Listen != "", "Listen", address},
		{o.Broker.Advertise != "", "Advertise", address},
		{o.OwnListeners, "ListenFunc", address},
		{o.Memory != nil, "InMemoryNetwork", address},
		{hasConfig("listeners"), "listeners", address},
		{hasConfig("advertised.listeners"), "advertised.listeners", address},
		{len(o.Broker.Nodes) > 0, "Broker", oneBroker},
		{o.Broker.Brokers > 1, "Brokers", oneBroker},
		{o.NoLeaks, "NoLeaks", "a container has no test to fail; use fakekafka.Start"},
		{o.Connect != nil, "realkafka", "a container cannot control a real cluster; use Testcontainers' own module"},
	} {
		if c.given {
			return errors.New(c.name + ": " + c.reason)
		}
	}
	return nil
}
