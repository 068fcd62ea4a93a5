package fakekafka

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"regexp"
	"runtime"
	"testing"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/backend"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// embeddedOnly marks an option that a real cluster does not support, so that the skip can name it.
func embeddedOnly(name string, option Option) Option {
	return core.Option(func(o *core.Options) error {
		first := cmp.Or(o.EmbeddedOnly, name)
		err := core.Apply(option, o)
		o.EmbeddedOnly = first // an option that is built on another keeps its own name
		return err
	})
}

// IsReal reports whether the test runs against a real Kafka cluster, which the realkafka module
// selects. There, calls that need the embedded broker skip the test. See docs/real-cluster.md.
func (k *Cluster) IsReal() bool { return k.core.IsReal() }

// embedded calls catchUp and returns the in-process broker. On a real cluster it skips the test instead.
func (k *Cluster) embedded() *broker.Cluster {
	if k.IsReal() {
		k.helper.Helper()
	}
	b := k.embeddedNow()
	b.CatchUp()
	return b
}

// embeddedNow is embedded without catchUp. It is for writes, for the calls of an instance, and for
// values that no fetch changes.
func (k *Cluster) embeddedNow() *broker.Cluster {
	if k.IsReal() {
		k.helper.Helper()
		k.skipIfReal(k.tb)
	}
	return k.core.Backend.(backend.Embedded).Cluster
}

func (k *Cluster) skipIfReal(tb testing.TB) {
	if !k.IsReal() {
		return
	}
	err := unsupported(publicCaller())
	if tb == nil {
		panic(fmt.Errorf("%w; call it through Scope, which can skip the test", err))
	}
	tb.Helper()
	tb.Skip(err)
}

func unsupported(what string) error {
	return fmt.Errorf("fakekafka: a real cluster does not support %s, which needs the embedded broker", what)
}

// publicCaller names the outermost exported method of this package on the stack, for a message.
func publicCaller() string {
	method := regexp.MustCompile(`/fakekafka\.\(\*([A-Z]\w*)\)(\.[A-Z]\w*)$`)
	name := "this call"
	pcs := make([]uintptr, 32)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs)])
	for f, more := frames.Next(); more; f, more = frames.Next() {
		if m := method.FindStringSubmatch(f.Function); m != nil {
			name = m[1] + m[2]
		}
	}
	return name
}

// connect attaches to the real cluster and creates the topics.
func (k *Cluster) connect() (_ *Cluster, err error) {
	if faketime.Enabled {
		return nil, errors.New("fakekafka: a real cluster cannot share the clock of the build tag faketime; remove the tag, or unset FAKEKAFKA_BOOTSTRAP")
	}
	skip := func(err error) (*Cluster, error) {
		if k.tb != nil {
			k.tb.Skip(err)
		}
		return nil, err
	}
	if setting := k.core.Options.OtherThan("Topics", "Brokers", "KafkaTimings", "Logger", "Seed", "MaxMemory"); setting != "" {
		return skip(unsupported("the option " + cmp.Or(k.core.Options.EmbeddedOnly, setting)))
	}
	if k.core.Backend, err = k.core.Options.Connect(); err != nil {
		return nil, fmt.Errorf("fakekafka: %w", err)
	}
	if have := len(k.core.Backend.Addrs()); have < k.core.Options.Broker.Brokers {
		k.Close()
		return skip(fmt.Errorf("fakekafka: a real cluster does not support Brokers(%d) with %s",
			k.core.Options.Broker.Brokers, count(have, "broker")))
	}
	for _, topic := range k.core.Options.Broker.Topics {
		if err := k.core.Backend.CreateTopicNow(topic); err != nil {
			return nil, fmt.Errorf("fakekafka: %w", errors.Join(err, k.core.Backend.Close()))
		}
	}
	return k, nil
}

// endReal deletes the test's topics and disconnects.
func (k *Cluster) endReal() {
	k.tb.Helper()
	if err := errors.Join(k.core.Backend.Err(), k.core.Backend.Close()); err != nil {
		k.errorf("fakekafka: %v", err)
	}
	k.ended.Store(true)
}

func (k *Cluster) logger() *slog.Logger { return cmp.Or(k.core.Options.Broker.Logger, slog.Default()) }
