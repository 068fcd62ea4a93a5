package fakekafka

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/release"
)

// Version serves the API versions of an Apache Kafka release, from "2.8" to "4.3" (the default).
// A patch number is ignored.
//
// It changes only which APIs and API versions are available. Behavior and settings remain those of
// Kafka 4.3, and the old API versions that Kafka 4.0 removed (KIP-896) are not served.
func Version(version string) Option {
	return func(o *options) (err error) {
		if o.broker.Release, err = release.Find(version); err != nil {
			return fmt.Errorf("Version(%q): %w", version, err)
		}
		return nil
	}
}
