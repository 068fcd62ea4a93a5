package config

import (
	"maps"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// Defaults selects a release and overrides its default broker configs. A test run starts many
// clusters with the same Defaults, so they are validated and parsed only once. Clusters that set no
// other configs also share their [Values].
type Defaults struct {
	catalog *Catalog
	raw     map[string]string
	parsed  []parsedConfig                            // sorted by name
	shared  [sharedBrokers]concurrent.Pointer[Values] // validated Values, by node ID
}

// sharedBrokers limits the Values that a Defaults caches. Brokers with this node ID or a higher one
// build their own.
const sharedBrokers = 8

// NewDefaults validates and parses broker configs that override the defaults of a release. It fails
// for an unknown name or an invalid value.
func NewDefaults(catalog *Catalog, configs map[string]string) (*Defaults, error) {
	if err := catalog.checkAll(configs); err != nil {
		return nil, err
	}
	v := Values{catalog: catalog}
	v.put(configs)
	return &Defaults{catalog: catalog, raw: maps.Clone(configs), parsed: v.set}, nil
}

// kafkaDefaults overrides none of Kafka's defaults.
var kafkaDefaults = &Defaults{}

// values returns the shared Values of a broker that has only these defaults, or nil if no cluster
// has stored them yet.
func (d *Defaults) values(id int32) *Values {
	if id < 0 || id >= sharedBrokers {
		return nil
	}
	return concurrent.Load(&d.shared[id])
}

// share stores validated Values for later clusters to use.
func (d *Defaults) share(id int32, v *Values) {
	if id >= 0 && id < sharedBrokers {
		concurrent.CompareAndSwap(&d.shared[id], nil, v)
	}
}
