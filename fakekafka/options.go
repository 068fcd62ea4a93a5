package fakekafka

import (
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
)

// Option configures [Start] and [New]. An invalid option makes them fail with its name.
//
// These options add up if they are repeated: [ACLs], [Assignor], [Broker], [Config], [Listener],
// [MaxVersion], [SuperUsers], [Topic] and [User]. It is an error to give the same assignor, node ID,
// config, listener or topic twice. [AutoCreateTopics] counts as a config. If any other option is
// repeated, the last one applies.
type Option func(*options) error

type options = core.Target

// TopicConfig sets one of Kafka's topic configs on a topic: see [With].
type TopicConfig struct{ name, value string }

// With sets a topic config by Kafka's own name, such as With("cleanup.policy", "compact").
func With(name, value string) TopicConfig { return TopicConfig{name, value} }

// replicationFactor is the name under which Replicas passes its value to Topic. It is not a Kafka
// topic config.
const replicationFactor = "replication.factor"

// Replicas sets a topic's replication factor, which is at most the number of brokers. The default
// is the broker config default.replication.factor, or 1.
func Replicas(n int) TopicConfig { return TopicConfig{replicationFactor, fmt.Sprint(n)} }

// Topic creates a topic before the cluster accepts clients. Partition p is led by broker (p mod
// n)+1 of n.
//
//go:noinline
func Topic(name string, partitions int, configs ...TopicConfig) Option {
	return core.Option(func(o *core.Options) error {
		t := metadata.TopicSpec{Name: name, Partitions: int32(partitions)}
		if partitions < 1 || partitions > 1_000_000 {
			return fmt.Errorf("Topic(%q, %d): the number of partitions must be from 1 to 1000000", name, partitions)
		}
		for _, c := range configs {
			if c.name == replicationFactor {
				if _, err := fmt.Sscan(c.value, &t.ReplicationFactor); err != nil || t.ReplicationFactor < 1 {
					return fmt.Errorf("Topic(%q): Replicas(%s) must be from 1 to the number of brokers", name, c.value)
				}
				continue
			}
			if t.Configs == nil {
				t.Configs = map[string]string{}
			}
			if _, twice := t.Configs[c.name]; twice {
				return fmt.Errorf("Topic(%q): With(%q) is given twice", name, c.name)
			}
			t.Configs[c.name] = c.value
		}
		o.Broker.Topics = append(o.Broker.Topics, t)
		return nil
	})
}

// Brokers sets the number of brokers. Default 1. Their node IDs are consecutive from node.id
// (default 1). [Broker] chooses each ID and address instead.
//
//go:noinline
func Brokers(n int) Option {
	return core.Option(func(o *core.Options) error {
		if n < 1 || n > 1000 {
			return fmt.Errorf("Brokers(%d): must be from 1 to 1000", n)
		}
		o.Broker.Brokers = n
		return nil
	})
}

// Racks sets the rack of each broker, in order. It needs exactly one per broker. By default
// brokers have the rack of the config broker.rack, or none.
//
//go:noinline
func Racks(racks ...string) Option {
	return embeddedOnly("Racks", core.Set(func(o *core.Options) { o.Broker.Racks = racks }))
}

// Config sets a broker config by its Kafka name, such as
// Config("group.consumer.session.timeout.ms", "45000"). An unknown name or invalid value is an
// error. A Kafka config that has no effect in fakekafka is accepted and logged once.
//
// So that a container's settings carry over, "cluster.id" has the effect of [ClusterID], and names
// that start with "confluent.", "rest." or "schema.registry." are ignored.
//
//go:noinline
func Config(name, value string) Option {
	if name == "cluster.id" {
		return embeddedOnly("Config", ClusterID(value))
	}
	return embeddedOnly("Config", core.Option(func(o *core.Options) error {
		if config.IsVendorSetting(name) {
			return nil
		}
		if _, twice := o.Broker.Config[name]; twice {
			return fmt.Errorf("Config(%q): set twice", name)
		}
		o.Broker.Config[name] = value
		return nil
	}))
}

// AutoCreateTopics sets auto.create.topics.enable. The default is true, as in Kafka.
//
//go:noinline
func AutoCreateTopics(on bool) Option {
	return embeddedOnly("AutoCreateTopics", Config("auto.create.topics.enable", fmt.Sprint(on)))
}

// ImmediateAutoCreate makes an auto-created topic exist in the Metadata response that creates it.
// By default that response reports the topic as unknown, as Kafka's does, and the client asks again.
//
//go:noinline
func ImmediateAutoCreate() Option {
	return embeddedOnly("ImmediateAutoCreate", core.Set(func(o *core.Options) { o.Broker.ImmediateAutoCreate = true }))
}

// Listen sets the first broker's address. Further brokers use the following ports. The default,
// "127.0.0.1:0", selects free ports. It cannot be combined with [InMemoryNetwork].
//
//go:noinline
func Listen(addr string) Option {
	return embeddedOnly("Listen", core.Option(func(o *core.Options) error {
		if addr == "" {
			return errors.New(`Listen(""): use HOST:PORT, such as 127.0.0.1:9092; port 0 takes a free one`)
		}
		o.Broker.Listen = addr
		return nil
	}))
}

// Advertise sets the HOST or HOST:PORT that clients of the first listener are told to connect to.
// Further brokers advertise the following ports. Default: the bound address. If that is every
// address, as with Listen("0.0.0.0:9092"), each client is told the one by which it connected.
//
//go:noinline
func Advertise(addr string) Option {
	return embeddedOnly("Advertise", core.Option(func(o *core.Options) error {
		if _, err := listener.ParseAdvertised(addr); err != nil {
			return fmt.Errorf("Advertise(%q): %w", addr, err)
		}
		o.Broker.Advertise = addr
		return nil
	}))
}

// KafkaTimings restores Kafka's delays. The initial rebalance delay is 3 s, KIP-848 members
// heartbeat every 5 s, the server-side assignor runs at Kafka's interval, and internal topics are
// created asynchronously. An empty fetch waits as long as the client asks, unless [MaxFetchWait] is
// set. docs/reference/options.md lists all shortcuts.
//
//go:noinline
func KafkaTimings() Option {
	return core.Set(func(o *core.Options) { o.Broker.KafkaTimings = true })
}

// Logger sets the brokers' logger. By default, [Start] writes warnings to the test log and [New]
// logs nothing. The handler runs on its own goroutine, one record at a time, and may call the
// cluster.
//
//go:noinline
func Logger(l *slog.Logger) Option {
	return core.Option(func(o *core.Options) error {
		if l == nil {
			return errors.New("Logger(nil): pass a logger or omit the option")
		}
		o.Broker.Logger = l
		return nil
	})
}

// Seed sets the seed for IDs and random choices. By default it is random, and a failed test logs
// it. Without a [DataDir], the next cluster with the same seed repeats member IDs. A client that
// outlives the first cluster can then share its ID with another, so restart the clients too.
//
//go:noinline
func Seed(n uint64) Option {
	return core.Option(func(o *core.Options) error {
		if n == 0 {
			return errors.New("Seed(0): must be at least 1; omit Seed for a random one")
		}
		o.Broker.Seed = n
		return nil
	})
}

// MaxMemory limits the stored size of all logs together, for a long-running broker. At the limit
// the broker deletes the oldest records, more from larger topics, and logs a warning. Internal
// topics count toward the limit but are only compacted. So are compacted topics whose name ends in
// "_schemas", which hold a schema registry's state. The minimum is 1 MiB. By default there is no
// limit.
//
// The history keeps as many events as fit in a tenth of the limit, from 2,048 to 131,072. Without
// a limit it keeps 131,072 events, or fewer if they are large.
//
//go:noinline
func MaxMemory(bytes int64) Option {
	return core.Option(func(o *core.Options) error {
		if bytes < 1<<20 {
			return fmt.Errorf("MaxMemory(%d): must be at least 1048576 bytes", bytes)
		}
		o.Broker.MaxMemory = bytes
		return nil
	})
}

// NoLeaks fails the test if a client is still connected when it ends. A client that a process
// of [Cluster.Go] leaves open is only logged, because the end of the process disconnects it. If the test
// calls [Cluster.Close], the check runs then.
//
//go:noinline
func NoLeaks() Option {
	return embeddedOnly("NoLeaks", core.Set(func(o *core.Options) { o.NoLeaks = true }))
}

// WaitLimit sets the timeout of every Await call. The test's deadline applies if it is earlier.
//
// The default is 10 s. Without this option, a wait continues while a group's next assignment or the
// resolution of its regex is pending. A wait for a group also continues while its rebalance waits for a
// live client. It ends 5 s after that, and takes at most 60 s. That does not apply to a real cluster.
//
// Half of the limit is also how long waits and [Group.Lockstep] allow for a process that is starting.
// The time that lockstep spends on that does not count against the limit.
//
// Once a process has failed the test, an Await call fails at once unless its condition already
// holds. Waits with a context are not affected. In a search's run without faults, a panic does not
// end the waits with [RestartOnError].
//
//go:noinline
func WaitLimit(d time.Duration) Option {
	return core.Option(func(o *core.Options) error {
		if d <= 0 {
			return fmt.Errorf("WaitLimit(%s): must be positive", d)
		}
		o.WaitLimit, o.WaitLimitSet = d, true
		return nil
	})
}

// Partitioner sets how Produce and Load choose a partition for a key, so that seeded records land
// where the application's do. The name is "java", the default; "librdkafka", for the clients that
// are built on that library; or "sarama", which also matches kafka-go's Hash balancer. It has no
// effect on clients.
//
//go:noinline
func Partitioner(name string) Option {
	return core.Option(func(o *core.Options) error {
		if err := o.Placement.Set(name); err != nil {
			return fmt.Errorf("Partitioner: %w", err)
		}
		return nil
	})
}

// Assignor registers a server-side assignor (KIP-848) after the built-in ones. If it panics or
// returns an error or an invalid assignment, the test fails; the member's request gets
// UNKNOWN_SERVER_ERROR and has no effect. The assignor may inspect the cluster, but must not
// change it or wait for it.
//
//go:noinline
func Assignor(name string, a assignors.ServerAssignor) Option {
	return embeddedOnly("Assignor", core.Option(func(o *core.Options) error {
		if a == nil || name == "" {
			return fmt.Errorf("Assignor(%q): pass a name and an assignor", name)
		}
		if name != a.Name() {
			return fmt.Errorf("Assignor(%q): the assignor's name is %q; the names must be equal", name, a.Name())
		}
		o.Broker.Assignors = append(o.Broker.Assignors, a)
		return nil
	}))
}

// StableIDs lets running clients continue when a cluster without a [DataDir] is replaced by a new
// one at the same address. The cluster ID is fixed, unless [Seed] or [ClusterID] sets it, and a
// topic's ID follows from the cluster ID and the topic's name. A topic that is deleted and created
// again still gets a new ID, and producer and fetch session IDs are not reused. With a DataDir the
// option has no effect, because IDs are stored.
//
// Leader epochs start at 0 again. If one was higher, sarama and librdkafka consumers hang until they
// are restarted, and [Cluster.Diagnoses] names them. With [Seed], member IDs repeat too, so two
// workers can share one.
//
//go:noinline
func StableIDs() Option {
	return embeddedOnly("StableIDs", core.Set(func(o *core.Options) { o.Broker.StableIDs = true }))
}

// DualStack makes each listener on 127.0.0.1 also accept connections on ::1, if the machine has
// IPv6. Some clients try only one of the addresses of "localhost".
//
//go:noinline
func DualStack() Option {
	return embeddedOnly("DualStack", core.Set(func(o *core.Options) { o.Broker.DualStack = true }))
}
