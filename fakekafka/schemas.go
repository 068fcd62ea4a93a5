package fakekafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"testing"

	"github.com/fakekafka/fakekafka/internal/backend"
	"github.com/fakekafka/fakekafka/internal/concurrent"
	"github.com/fakekafka/fakekafka/internal/schemas"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// This file holds what package schemaregistry needs beyond the public API.

func init() {
	schemas.HostOf = func(cluster any) schemas.Host { return registryHost{cluster.(*Cluster)} }
	schemas.Of = func(cluster any) schemas.Registry { return cluster.(*Cluster).schemas() }
	schemas.Encoding = func(topic any, e schemas.Encoder) any {
		encoding := *topic.(*TopicHandle)
		encoding.encoder = e
		return &encoding
	}
}

// attachedRegistry is a running registry with the function that stops it.
type attachedRegistry struct {
	schemas.Registry
	stop func()
}

// schemas returns the registry of the scope or of the nearest cluster around it, or nil.
func (k *Cluster) schemas() schemas.Registry {
	for ; k != nil; k = k.parent {
		if r := concurrent.Load(&k.registry); r != nil {
			return r.Registry
		}
	}
	return nil
}

// registry returns the registry that is attached to the handle, or else the cluster's.
func (t *TopicHandle) registry() schemas.Registry { return cmp.Or(t.encoder.Registry, t.k.schemas()) }

// registryHost implements schemas.Host.
type registryHost struct{ k *Cluster }

func (h registryHost) Log() schemas.Log {
	if h.k.IsReal() {
		return nil
	}
	return registryLog{h.k, h.k.Name(schemas.Topic)}
}

func (h registryHost) Listen(addr string) (net.Listener, error) {
	if h.k.InMemory() {
		return h.k.o.memory.Listen(addr)
	}
	return net.Listen("tcp", addr)
}

func (h registryHost) Attach(r schemas.Registry, stop func()) (func(), error) {
	if err := h.k.b.CheckOpen(); err != nil {
		return nil, err
	}
	attached := &attachedRegistry{r, stop}
	if !concurrent.CompareAndSwap(&h.k.registry, nil, attached) {
		return nil, errors.New("the cluster already has a schema registry; close it first, or give each test a Scope")
	}
	concurrent.Append(h.k.onClose, &stop)
	return func() {
		concurrent.Remove(h.k.onClose, &stop)
		concurrent.CompareAndSwap(&h.k.registry, attached, nil)
	}, nil
}

func (h registryHost) Report(call string, err error) error {
	h.k.mark.Helper()
	return h.k.steered(call, err)
}

func (h registryHost) Within(tb testing.TB, wait func(context.Context) error) {
	tb.Helper()
	h.k.within(tb, wait)
}

func (h registryHost) TestContext(tb testing.TB) context.Context {
	if tb = cmp.Or(tb, h.k.tb); tb == nil || h.k.rearm || testContext(tb).Err() != nil {
		return context.Background()
	}
	return testContext(tb)
}

// registryLog implements schemas.Log.
type registryLog struct {
	k     *Cluster
	topic string
}

func (l registryLog) Open() error {
	// The largest schema can grow sixfold when it is written as a JSON string.
	configs := map[string]string{"cleanup.policy": "compact", "max.message.bytes": "16777216"}
	info, missing := l.k.Topic(l.topic).Describe()
	if missing != nil {
		return l.k.b.CreateTopicNow(backend.TopicSpec{Name: l.topic, Partitions: 1, Configs: configs})
	}
	if n := len(info.Partitions); n != 1 {
		return fmt.Errorf("topic %s has %d partitions, but a schema registry needs exactly one", l.topic, n)
	}
	for name, value := range configs {
		if info.Configs[name] != value {
			if err := l.k.b.SetTopicConfig(l.topic, name, &value); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l registryLog) Position() (p schemas.Position, err error) {
	extent, err := l.k.b.Extent(l.topic)
	if err == nil {
		p.History.TopicID, p.History.Truncations, p.End = extent.ID, len(extent.Truncations[0]), extent.Partitions[0].End
	}
	return p, err
}

func (l registryLog) Read(from int64) ([]partitionlog.Record, error) {
	records, _, err := l.k.embedded().Meta.ReadLog(l.topic, 0, from)
	return records, err
}

func (l registryLog) Append(records []partitionlog.Record) error {
	_, err := l.k.b.ProduceTo(l.topic, 0, records)
	return err
}
