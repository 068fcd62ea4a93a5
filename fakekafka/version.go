package fakekafka

import (
	"errors"
	"fmt"

	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Version makes the cluster behave like an Apache Kafka release, from "2.8" to "4.4". The default is
// "4.3". A patch number is ignored.
//
// The cluster has the release's API versions, feature levels, config names and defaults. For
// example, "3.9" rejects the consumer group protocol (KIP-848) unless the broker config
// group.coordinator.rebalance.protocols includes "consumer". Features and configs were recorded
// from 3.6, 3.9 and 4.0 to 4.4. Another release uses the configs of the next of these.
//
// Releases before 4.0 also serve the old request versions that 4.0 removed (KIP-896), except those
// for message formats v0 and v1. Releases before 3.3 auto-create topics as in ZooKeeper mode, and so
// do those up to 3.9 if the config zookeeper.connect is set.
//
// Releases before 3.7 reject writes with acks=all if a topic's own min.insync.replicas exceeds its
// replicas. They reject transactions if you set transaction.state.log.min.isr in that way.
//
//go:noinline
func Version(version string) Option {
	return embeddedOnly("Version", core.Option(func(o *core.Options) (err error) {
		if o.Broker.Release, err = release.Find(version); err != nil {
			return fmt.Errorf("Version(%q): %w", version, err)
		}
		return nil
	}))
}

// MaxVersion limits one API to this version and older ones, in addition to [Version]. With -1 the
// API is not served at all. It is an error if the version is older than all that are served.
//
//go:noinline
func MaxVersion(api API, version int16) Option {
	return embeddedOnly("MaxVersion", core.Option(func(o *core.Options) error {
		if err := checkMaxVersion(api, version); err != nil {
			return fmt.Errorf("MaxVersion(%s, %d): %w", api, version, err)
		}
		if o.Broker.MaxVersions == nil {
			o.Broker.MaxVersions = map[wire.Key]int16{}
		}
		o.Broker.MaxVersions[wire.Key(api)] = version
		return nil
	}))
}

func checkMaxVersion(api API, version int16) error {
	switch {
	case !knownAPI(api.String()):
		return unknownAPIError(api)
	case version < -1:
		return errors.New("give a version, or -1 to remove the API")
	case version == -1 && api == ApiVersions:
		return errors.New("clients need this API to connect")
	}
	return nil
}
