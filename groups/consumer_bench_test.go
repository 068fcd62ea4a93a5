package groups

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
)

// benchConsumers returns the members of a new consumer group, which subscribe to all topics. stable
// reports whether the group is stable, and does not take a snapshot of it.
func benchConsumers(members, topics int, partitions int32, shortcuts bool) (c *grouptest.Consumers, stable func() bool) {
	meta := &indexedMetadata{byName: make(map[string]Topic), byID: make(map[assignors.TopicID]Topic)}
	for i := range topics {
		t := Topic{Name: fmt.Sprintf("topic-%03d", i), ID: assignors.TopicID{byte(i >> 8), byte(i), 1}, Partitions: partitions}
		meta.byName[t.Name], meta.byID[t.ID] = t, t
		meta.names = append(meta.names, t.Name)
	}
	cfg := DefaultConfig()
	cfg.Prompt, cfg.Assignors = shortcuts, grouptest.ServerAssignors()
	s := NewShard(cfg, Deps{Rand: rand.New(rand.NewPCG(1, 2)), Metadata: meta})
	stable = func() bool { return s.groups.Group(grouptest.ConsumersGroup).Listing().State == "Stable" }
	return grouptest.NewConsumers(s, members, slices.Clone(meta.names)), stable
}

// indexedMetadata finds a topic by its ID in constant time, unlike grouptest.Metadata.
type indexedMetadata struct {
	byName map[string]Topic
	byID   map[assignors.TopicID]Topic
	names  []string
}

func (m *indexedMetadata) Topic(name string) (Topic, bool) { t, ok := m.byName[name]; return t, ok }
func (m *indexedMetadata) TopicByID(id assignors.TopicID) (Topic, bool) {
	t, ok := m.byID[id]
	return t, ok
}
func (m *indexedMetadata) TopicNames() []string { return m.names }
func (m *indexedMetadata) Version() int64       { return 1 }
func (m *indexedMetadata) LastCreated() int64   { return 1 }

func (m *indexedMetadata) DeletedSince(int64) ([]string, bool) { return nil, false }
func (m *indexedMetadata) ChangedSince(int64) ([]string, bool) { return nil, false }

// BenchmarkConsumerGroupSettles measures a group of 1,000 members and 10,000 partitions, from the
// first join until all members are stable.
func BenchmarkConsumerGroupSettles(b *testing.B) {
	for _, topics := range []int{1, 100} {
		for _, kafka := range []bool{true, false} {
			name, perTurn, interval := "prompt", 32, 100*time.Millisecond
			if kafka {
				name, perTurn, interval = "kafka-timings", 1, 5*time.Second
			}
			b.Run(fmt.Sprintf("topics=%d/%s", topics, name), func(b *testing.B) {
				b.ReportAllocs()
				for range b.N {
					c, stable := benchConsumers(1000, topics, int32(10_000/topics), !kafka)
					c.Settle(b, perTurn, interval, stable)
					b.ReportMetric(float64(c.Records), "records/op")
				}
			})
		}
	}
}

// BenchmarkStableHeartbeat measures a heartbeat of a member that has reached its target. The time
// must not depend on the size of the group.
func BenchmarkStableHeartbeat(b *testing.B) {
	for _, members := range []int{10, 1000, 5000} {
		b.Run(fmt.Sprintf("members=%d", members), func(b *testing.B) {
			c, stable := benchConsumers(members, 10, 1000, false)
			c.Settle(b, 1, 5*time.Second, stable)
			for i := range members {
				c.Acknowledge(i)
			}
			b.ReportAllocs()
			b.ResetTimer()
			i := 0
			for b.Loop() {
				c.Now = c.Now.Add(time.Microsecond)
				c.Heartbeat(i % members)
				i++
			}
		})
	}
}
