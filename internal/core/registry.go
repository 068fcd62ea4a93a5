package core

import (
	"errors"
	"fmt"
	"net"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/core/backend"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/run/ports"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// attachedRegistry is a running registry with the function that stops it.
type attachedRegistry struct {
	registry schemas.Registry
	stop     func()
}

// Registry returns the schema registry of the scope or of the nearest cluster around it, or nil.
func (c *Cluster) Registry() schemas.Registry {
	for ; c != nil; c = c.Parent {
		if r := concurrent.Load(&c.registry); r != nil {
			return r.registry
		}
	}
	return nil
}

// RegistryFaults returns the active faults of the scope's registry and of those around it.
func (c *Cluster) RegistryFaults() (faults []schemas.Fault) {
	for ; c != nil; c = c.Parent {
		if r := concurrent.Load(&c.registry); r != nil {
			if faulty, ok := r.registry.(schemas.Faulty); ok {
				faults = append(faults, faulty.ActiveFaults()...)
			}
		}
	}
	return faults
}

// AttachRegistry makes r the cluster's registry until detach is called. Closing the cluster calls
// stop.
func (c *Cluster) AttachRegistry(r schemas.Registry, stop func()) (detach func(), err error) {
	if err := c.Backend.CheckOpen(); err != nil {
		return nil, err
	}
	attached := &attachedRegistry{r, stop}
	if !concurrent.CompareAndSwap(&c.registry, nil, attached) {
		return nil, errors.New("the cluster already has a schema registry; close it first, or give each test a Scope")
	}
	concurrent.Append(c.OnClose, &stop)
	return func() {
		concurrent.Remove(c.OnClose, &stop)
		concurrent.CompareAndSwap(&c.registry, attached, nil)
	}, nil
}

// StopRegistry stops the cluster's own registry. Call it while the brokers run, because the registry
// may have to write to its topic.
func (c *Cluster) StopRegistry() {
	if r := concurrent.Load(&c.registry); r != nil {
		r.stop()
	}
}

// StopServing stops the registry and disconnects all clients for good. The handles still work.
func (c *Cluster) StopServing() {
	c.StopRegistry()
	c.Embedded().Servers.Stop("the broker is closing")
}

// Listen listens on the cluster's network, which may be in memory.
func (c *Cluster) Listen(addr string) (net.Listener, error) {
	if c.Options.Memory != nil {
		return c.Options.Memory.Listen(addr)
	}
	return ports.Listen(addr)
}

// RegistryLog returns the topic for a registry's state, or nil on a real cluster, where another
// registry may own that topic.
func (c *Cluster) RegistryLog() schemas.Log {
	if c.IsReal() {
		return nil
	}
	return registryLog{backend.Embedded{Cluster: c.Embedded()}, c.Prefix + schemas.Topic}
}

// registryLog implements schemas.Log.
type registryLog struct {
	b     backend.Embedded
	topic string
}

func (l registryLog) Open() error {
	// The largest schema can grow sixfold when it is written as a JSON string.
	configs := map[string]string{"cleanup.policy": "compact", "max.message.bytes": "16777216"}
	t := l.b.Meta.Load().Topic(l.topic)
	if t == nil {
		return l.b.CreateTopicNow(backend.TopicSpec{Name: l.topic, Partitions: 1, Configs: configs})
	}
	if n := len(t.Partitions); n != 1 {
		return fmt.Errorf("topic %s has %d partitions, but a schema registry needs exactly one", l.topic, n)
	}
	for name, value := range configs {
		if t.Configs.Own[name] != value {
			if err := l.b.SetTopicConfig(l.topic, name, &value); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l registryLog) Position() (p schemas.Position, err error) {
	extent, err := l.b.Extent(l.topic)
	if err == nil {
		p.History.TopicID, p.History.Truncations, p.End = extent.ID, len(extent.Truncations[0]), extent.Partitions[0].End
	}
	return p, err
}

func (l registryLog) Read(from int64) ([]partitionlog.Record, error) {
	records, _, err := l.b.Meta.ReadLog(l.topic, 0, from)
	return records, err
}

func (l registryLog) Append(records []partitionlog.Record) error {
	for i := range records {
		records[i].Timestamp = l.b.Now().UnixMilli()
	}
	_, err := l.b.ProduceTo(l.topic, 0, records)
	return err
}
