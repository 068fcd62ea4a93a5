package core

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// shadowed rejects an assignor whose name an earlier one has, because no member could select it.
func (o *Options) shadowed() error {
	kafkas := "uniform,range"
	if given, ok := o.Broker.Config["group.consumer.assignors"]; ok {
		kafkas = given
	}
	taken := map[string]string{}
	for name := range strings.SplitSeq(kafkas, ",") {
		taken[strings.TrimSpace(name)] = "a built-in assignor has this name; choose another"
	}
	for _, a := range o.Broker.Assignors {
		if why := taken[a.Name()]; why != "" {
			return fmt.Errorf("Assignor(%q): %s", a.Name(), why)
		}
		taken[a.Name()] = "it is given twice"
	}
	return nil
}

// checkOldestVersions rejects a MaxVersion below all versions that the release serves. It runs after
// all options, because Version may follow MaxVersion.
func (o *Options) checkOldestVersions() error {
	for _, key := range sorted.Keys(o.Broker.MaxVersions) {
		version := o.Broker.MaxVersions[key]
		oldest, _, advertised := wire.Advertised(key)
		if version >= 0 && advertised && version < oldest && !(o.Broker.Release.ServesLegacy() && wire.Legacy(key, version)) {
			return fmt.Errorf("MaxVersion(%s, %d): the oldest version that is served is %d", key, version, oldest)
		}
	}
	return nil
}

// checkInMemory rejects the options above where InMemoryNetwork would ignore them.
func (o *Options) checkInMemory() error {
	if o.OwnListeners {
		return errors.New("ListenFunc and InMemoryNetwork: these options cannot be combined")
	}
	for _, bind := range o.Broker.Nodes {
		if bind != nil {
			return errors.New("InMemoryNetwork chooses its own addresses; pass an empty one to each Broker")
		}
	}
	return nil
}

// TooFewBrokers returns advice for a failed start if a topic has more replicas than there are
// brokers, or "".
func (o *Options) TooFewBrokers() string {
	most := 0
	for _, t := range o.Broker.Topics {
		most = max(most, int(t.ReplicationFactor))
	}
	if most <= max(o.Broker.Brokers, 1) {
		return ""
	}
	return fmt.Sprintf("use Brokers(%d), or fewer Replicas", most)
}

// OtherThan names a setting that differs from its default and is not among these fields of
// broker.Options, or returns "". An allowlist keeps new options from being ignored silently.
func (o *Options) OtherThan(allowed ...string) string {
	switch {
	case o.NoLeaks:
		return "NoLeaks"
	case o.Memory != nil:
		return "InMemoryNetwork"
	}
	// KafkaTimings changes the defaults of other fields.
	timings := Set(func(d *Options) { d.Broker.KafkaTimings = o.Broker.KafkaTimings })
	defaults, _ := Collect([]func(*Target) error{timings})
	defaults.Broker.KafkaTimings = false
	given, unset := reflect.ValueOf(o.Broker), reflect.ValueOf(defaults.Broker)
	for i := range given.NumField() {
		f := given.Type().Field(i)
		if f.IsExported() && !slices.Contains(allowed, f.Name) && !reflect.DeepEqual(given.Field(i).Interface(), unset.Field(i).Interface()) {
			return f.Name
		}
	}
	return ""
}
