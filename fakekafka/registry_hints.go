package fakekafka

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// registryFaults describes the active faults of the schema registries that the test can use.
func (k *Cluster) registryFaults() (hints []string) {
	for _, f := range k.core.RegistryFaults() {
		hints = append(hints, f.String())
	}
	return hints
}

// registryStalls returns the stalls that may be blocking a client.
func (k *Cluster) registryStalls() []schemas.Fault {
	return slices.DeleteFunc(k.core.RegistryFaults(), func(f schemas.Fault) bool { return !f.Stalls || f.Requests == 0 })
}

// recentRecords is how many records of each partition unencodedInput examines.
const recentRecords = 1000

// unencodedInput finds records that a consumer's deserializer would reject, which explains why it
// produces or commits nothing. It skips the topic except.
func (k *Cluster) unencodedInput(except string) (hints []string) {
	if k.core.Registry() == nil || k.core.Backend.CheckOpen() != nil {
		return nil
	}
	for _, name := range k.embeddedNow().Meta.Load().TopicNames() {
		if k.owns(name) && name != except && len(hints) < maxHints {
			hints = append(hints, k.Topic(name).view().Unencoded(recentRecords)...)
		}
	}
	return hints
}
