package fakekafka

import (
	"errors"
	"fmt"

	"github.com/fakekafka/fakekafka/internal/release"
	"github.com/fakekafka/fakekafka/internal/wire"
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

// MaxVersion limits one API to this version and older ones, in addition to [Version]. With -1 the
// API is not served at all. It is an error if the version is older than all that Kafka 4.3 serves.
func MaxVersion(api API, version int16) Option {
	return func(o *options) error {
		if err := checkMaxVersion(api, version); err != nil {
			return fmt.Errorf("MaxVersion(%s, %d): %w", api, version, err)
		}
		if o.broker.MaxVersions == nil {
			o.broker.MaxVersions = map[wire.Key]int16{}
		}
		o.broker.MaxVersions[wire.Key(api)] = version
		return nil
	}
}

func checkMaxVersion(api API, version int16) error {
	oldest, _, advertised := wire.Advertised(wire.Key(api))
	switch {
	case !knownAPI(api.String()):
		return noAPI(api)
	case version < -1:
		return errors.New("give a version, or -1 to remove the API")
	case version == -1 && api == ApiVersions:
		return errors.New("clients need this API to connect")
	case version >= 0 && advertised && version < oldest:
		return fmt.Errorf("the oldest version that is served is %d", oldest)
	}
	return nil
}
