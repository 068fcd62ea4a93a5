package kfake

import (
	"crypto/tls"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kversion"
)

// Opt configures [NewCluster].
type Opt interface{ apply(*config) }

type optFunc func(*config)

func (f optFunc) apply(c *config) { f(c) }

// config is what the options add up to.
type config struct {
	brokers    int
	ports      []int
	clusterID  string
	partitions int
	seeds      map[string]int32
	autoCreate bool
	configs    map[string]string
	versions   *kversion.Versions
	logger     Logger
	listen     func(network, address string) (net.Listener, error)
	dataDir    string
	fsync      bool
	outOfOrder bool

	tls        *tls.Config
	sasl, acls bool
	users      []user

	err error // of an unsupported option
}

func newConfig(opts []Opt) (*config, error) {
	c := &config{brokers: 3, clusterID: "kfake", partitions: 10, seeds: map[string]int32{}, configs: map[string]string{}}
	for i, opt := range opts {
		if opt == nil {
			return nil, fmt.Errorf("kfake: option %d is nil", i+1)
		}
		opt.apply(c)
	}
	if len(c.ports) > 0 {
		c.brokers = len(c.ports)
	}
	if c.brokers < 1 || c.brokers > 1000 {
		return nil, fmt.Errorf("kfake: %d brokers: must be from 1 to 1000", c.brokers)
	}
	return c, c.err
}

// NumBrokers sets the number of brokers. The default is 3.
//
//go:noinline
func NumBrokers(n int) Opt { return optFunc(func(c *config) { c.brokers = n }) }

// Ports starts one broker per port on 127.0.0.1, whatever [NumBrokers] says. Port 0 takes a free one.
//
//go:noinline
func Ports(ports ...int) Opt { return optFunc(func(c *config) { c.ports = slices.Clone(ports) }) }

// ListenFn replaces [net.Listen], for example with [VirtualNetwork.Listen].
//
//go:noinline
func ListenFn(fn func(network, address string) (net.Listener, error)) Opt {
	return optFunc(func(c *config) { c.listen = fn })
}

// ClusterID sets the cluster ID. The default is "kfake".
//
//go:noinline
func ClusterID(clusterID string) Opt { return optFunc(func(c *config) { c.clusterID = clusterID }) }

// WithLogger passes the brokers' log to logger. Without one, errors go to standard error.
//
//go:noinline
func WithLogger(logger Logger) Opt { return optFunc(func(c *config) { c.logger = logger }) }

// AllowAutoTopicCreation lets clients create a topic by asking for its metadata. The topic exists in
// that first response.
//
//go:noinline
func AllowAutoTopicCreation() Opt { return optFunc(func(c *config) { c.autoCreate = true }) }

// DefaultNumPartitions sets the partition count of topics that are created without one. The default
// is 10.
//
//go:noinline
func DefaultNumPartitions(n int) Opt { return optFunc(func(c *config) { c.partitions = n }) }

// SeedTopics creates topics at startup. A partition count below 1 means [DefaultNumPartitions]. If
// several options name a topic, the last one applies.
//
//go:noinline
func SeedTopics(partitions int32, ts ...string) Opt {
	return optFunc(func(c *config) {
		for _, t := range ts {
			c.seeds[t] = partitions
		}
	})
}

// BrokerConfigs sets broker configs by their Kafka names. An empty value restores the default.
// [NewCluster] fails for a name or value that Kafka rejects.
//
//go:noinline
func BrokerConfigs(configs map[string]string) Opt {
	return optFunc(func(c *config) { maps.Copy(c.configs, configs) })
}

// GroupMinSessionTimeout sets the shortest session timeout that a member of a classic group may
// request. The default is 6 s.
//
//go:noinline
func GroupMinSessionTimeout(d time.Duration) Opt {
	return durationConfig("group.min.session.timeout.ms", d)
}

// GroupMaxSessionTimeout sets the longest session timeout that a member of a classic group may
// request. The default is 5 min.
//
//go:noinline
func GroupMaxSessionTimeout(d time.Duration) Opt {
	return durationConfig("group.max.session.timeout.ms", d)
}

func durationConfig(name string, d time.Duration) Opt {
	return BrokerConfigs(map[string]string{name: strconv.FormatInt(min(d.Milliseconds(), 1<<31-1), 10)})
}

// MaxVersions limits each API to its version in v, and removes the APIs that v lacks. With this
// option the brokers also serve the old request versions that Kafka 4.0 removed. As in kfake, records
// need Produce v3 and Fetch v4, which came with Kafka 0.11.
//
// The brokers behave like Kafka 4.3, or like 4.4 if v has a version that 4.4 added.
//
//go:noinline
func MaxVersions(v *kversion.Versions) Opt { return optFunc(func(c *config) { c.versions = v }) }

// DataDir keeps the cluster's state in dir, in fakekafka's format, and continues from what it holds.
//
//go:noinline
func DataDir(dir string) Opt { return optFunc(func(c *config) { c.dataDir = dir }) }

// SyncWrites flushes each write to the [DataDir] to the device before it is acknowledged.
//
//go:noinline
func SyncWrites() Opt { return optFunc(func(c *config) { c.fsync = true }) }

// SleepOutOfOrder is only partly supported. Other connections always continue during
// [Cluster.SleepControl], but later requests on the same connection wait, even with this option. A
// sleep that lasts 10 s logs an error that says so.
//
//go:noinline
func SleepOutOfOrder() Opt { return optFunc(func(c *config) { c.outOfOrder = true }) }

// BlackholeProduce is not supported: [NewCluster] returns an error.
//
//go:noinline
func BlackholeProduce() Opt {
	return optFunc(func(c *config) { c.err = unsupported("BlackholeProduce", "omit it, or benchmark with kfake") })
}

// SyntheticFetch is not supported: [NewCluster] returns an error.
//
//go:noinline
func SyntheticFetch(b SyntheticBatch) Opt {
	return optFunc(func(c *config) { c.err = unsupported("SyntheticFetch", "produce the records, or benchmark with kfake") })
}

// SyntheticBatch is the argument of [SyntheticFetch]. It exists so that callers compile.
type SyntheticBatch struct {
	Batch       []byte
	Records     int
	RecordBytes int
	RandomFrac  float64
	Compression kgo.CompressionCodec
}
