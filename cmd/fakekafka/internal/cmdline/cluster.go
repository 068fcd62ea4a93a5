package cmdline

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
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// clusterFlags set the cluster's racks, timing and memory.
type clusterFlags struct {
	racks, memory string
	maxMemory     int64 // the value of memory
	timings       bool
	fastRestart   bool
}

func (f *Flags) registerCluster(fs *flag.FlagSet) {
	fs.IntVar(&f.spec.Size, "brokers", 1, "`number` of brokers, on ascending ports")
	fs.StringVar(&f.cluster.racks, "racks", "", "comma-separated `list` with one rack per broker")
	fs.StringVar(&f.spec.ID, "cluster-id", "", "cluster `ID` that clients see (default: the same on every start)")
	fs.StringVar(&f.spec.Version, "kafka-version", "", "use the APIs, features and settings of this Apache Kafka `release`, from 2.8 to 4.4 (default 4.3)")
	fs.StringVar(&f.cluster.memory, "max-memory", "", "drop the oldest records when all topics together exceed this `size`, such as 512m or 2g (default: no limit)")
	fs.BoolVar(&f.cluster.timings, "kafka-timings", false, "use Kafka's delays, so that rebalances take seconds instead of milliseconds")
	fs.BoolVar(&f.cluster.fastRestart, "fast-restart", false, "let a restarted consumer work at once, instead of after the session timeout of the killed one")
	fs.Func("max-fetch-wait", "longest `duration` that an empty fetch waits; 0 waits as long as the client asks (default 50ms for clients that fetch again, or 0 with -kafka-timings)", func(s string) error {
		d, err := time.ParseDuration(s)
		if err != nil || d != 0 && d < time.Millisecond {
			return errors.New("give a duration of at least 1ms, or 0 for no cap")
		}
		f.spec.Extra = append(f.spec.Extra, fakekafka.MaxFetchWait(d))
		return nil
	})
	fs.Func("seed", "derive cluster, topic and member IDs from this `number`; to add records, use -load", func(s string) error {
		n, err := strconv.ParseUint(strings.TrimSpace(s), 10, 64)
		if err != nil || n == 0 {
			return errors.New("give a positive number; to add records from a file, use -load")
		}
		f.Seed, f.spec.Extra = n, append(f.spec.Extra, fakekafka.Seed(n))
		return nil
	})
}

func (f *clusterFlags) addTo(spec *clusterspec.Spec) (err error) {
	spec.Extra = append(spec.Extra, fakekafka.StableIDs())
	if spec.Size == 0 { // it would stand for the default
		spec.Extra = append(spec.Extra, fakekafka.Brokers(0))
	}
	if f.racks != "" {
		spec.Racks = textfmt.SplitTrimmed(f.racks, ",")
	}
	if f.timings {
		spec.Extra = append(spec.Extra, fakekafka.KafkaTimings())
	}
	if f.fastRestart {
		spec.Extra = append(spec.Extra, core.Set(func(o *core.Options) { o.Broker.FastRestart = true }))
	}
	if f.memory != "" {
		if f.maxMemory, err = parseSize(f.memory); err != nil {
			return fmt.Errorf("-max-memory %s: %w", f.memory, err)
		}
		spec.Extra = append(spec.Extra, fakekafka.MaxMemory(f.maxMemory))
	}
	limitRuntime(f.maxMemory)
	return nil
}

// warnOfReplication warns about settings that were copied from a larger cluster.
func warnOfReplication(spec clusterspec.Spec, log *slog.Logger) {
	warn := func(name, effect string) {
		if n, err := strconv.Atoi(spec.Settings[name].Value); err == nil && n > spec.Size {
			if len(spec.Brokers) == 0 { // a Compose file excludes this flag
				effect += fmt.Sprint("; use -brokers ", n)
			}
			log.Warn(fmt.Sprintf("%s=%d exceeds the number of brokers, so %s", name, n, effect))
		}
	}
	warn("default.replication.factor", "topics that use it cannot be created")
	warn("offsets.topic.replication.factor", "its topic gets fewer replicas")
	warn("transaction.state.log.replication.factor", "its topic gets fewer replicas")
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
