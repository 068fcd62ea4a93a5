package main

import (
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

// clusterFlags set the cluster's size, identity, timing and memory.
type clusterFlags struct {
	brokers                    int
	racks, memory, id, version string
	timings                    bool
	seed                       uint64 // 0 if it is not given
	maxMemory                  int64  // memory as a number, once options has run
	parsed                     []fakekafka.Option
}

func (f *clusterFlags) register(fs *flag.FlagSet) {
	fs.IntVar(&f.brokers, "brokers", 1, "`number` of brokers, on ascending ports")
	fs.StringVar(&f.racks, "racks", "", "comma-separated `list` with one rack per broker")
	fs.StringVar(&f.id, "cluster-id", "", "cluster `ID` that clients see (default: the same on every start)")
	fs.StringVar(&f.version, "kafka-version", "", "use the APIs, features and settings of this Apache Kafka `release`, from 2.8 to 4.3 (default 4.3)")
	fs.StringVar(&f.memory, "max-memory", "", "drop the oldest records when all topics together exceed this `size`, such as 512m or 2g (default: no limit)")
	fs.BoolVar(&f.timings, "kafka-timings", false, "use Kafka's delays, so that rebalances take seconds instead of milliseconds")
	fs.Func("max-fetch-wait", "longest `duration` that an empty fetch waits; 0 waits as long as the client asks (default 50ms for clients that fetch again, or 0 with -kafka-timings)", func(s string) error {
		d, err := time.ParseDuration(s)
		if err != nil || d != 0 && d < time.Millisecond {
			return errors.New("give a duration of at least 1ms, or 0 for no cap")
		}
		f.parsed = append(f.parsed, fakekafka.MaxFetchWait(d))
		return nil
	})
	fs.Func("seed", "derive cluster, topic and member IDs and replica placement from this `number`; to add records, use -load", func(s string) error {
		n, err := strconv.ParseUint(strings.TrimSpace(s), 10, 64)
		if err != nil || n == 0 {
			return errors.New("give a positive number; to add records from a file, use -load")
		}
		f.seed, f.parsed = n, append(f.parsed, fakekafka.Seed(n))
		return nil
	})
}

func (f *clusterFlags) options() ([]fakekafka.Option, error) {
	opts := append(f.parsed, fakekafka.Brokers(f.brokers), fakekafka.StableIDs())
	if f.racks != "" {
		opts = append(opts, fakekafka.Racks(splitTrimmed(f.racks, ",")...))
	}
	if f.id != "" {
		opts = append(opts, fakekafka.ClusterID(f.id))
	}
	if f.version != "" {
		opts = append(opts, fakekafka.Version(f.version))
	}
	if f.timings {
		opts = append(opts, fakekafka.KafkaTimings())
	}
	if f.memory != "" {
		n, err := parseSize(f.memory)
		if err != nil {
			return nil, fmt.Errorf("-max-memory %s: %w", f.memory, err)
		}
		f.maxMemory = n
		opts = append(opts, fakekafka.MaxMemory(n))
	}
	limitRuntime(f.maxMemory)
	return opts, nil
}

// longerInitialDelay makes a new classic group wait longer for further members than in the library.
// The command's clients are other processes, which a busy machine starts far more than 20 ms apart.
// A search does not use it, because each of its runs would wait and its promises hold either way.
func longerInitialDelay() fakekafka.Option {
	return core.Set(func(o *core.Options) { o.Broker.InitialDelay = 300 * time.Millisecond })
}

// checkReplication warns about settings that were copied from a larger cluster.
func (f *clusterFlags) checkReplication(settings map[string]string, isCompose bool, log *slog.Logger) {
	const name = "default.replication.factor"
	warn := func(name string, n int, effect string) {
		advice := fmt.Sprintf("; use -brokers %d", n)
		if isCompose { // which has no such flag
			advice = ""
		}
		log.Warn(fmt.Sprintf("%s=%d exceeds the number of brokers, so %s%s", name, n, effect, advice))
	}
	if n, err := strconv.Atoi(settings[name]); err == nil && n > f.brokers {
		warn(name, n, "topics that use it cannot be created")
	}
	for _, name := range []string{"offsets.topic.replication.factor", "transaction.state.log.replication.factor"} {
		if n, err := strconv.Atoi(settings[name]); err == nil && n > f.brokers {
			warn(name, n, "its topic gets fewer replicas")
		}
	}
}

var sizePattern = regexp.MustCompile(`^(\d+(?:\.\d+)?) ?(?:([kmg])i?)?b?$`)

// parseSize parses sizes such as 1048576, 512m, 1.5g, 1Gi and 2GiB. All units are powers of 1024.
func parseSize(s string) (int64, error) {
	if m := sizePattern.FindStringSubmatch(strings.ToLower(strings.TrimSpace(s))); m != nil {
		n, err := strconv.ParseFloat(m[1], 64)
		n *= map[string]float64{"": 1, "k": 1 << 10, "m": 1 << 20, "g": 1 << 30}[m[2]]
		if err == nil && n < 1<<62 {
			return int64(n), nil
		}
	}
	return 0, errors.New("give a size such as 512MiB, 2g or a number of bytes")
}
