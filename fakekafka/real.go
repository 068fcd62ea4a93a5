package fakekafka

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"testing"

	"github.com/fakekafka/fakekafka/internal/backend"
	"github.com/fakekafka/fakekafka/internal/broker"
)

func init() {
	backend.NewOption = func(connect backend.Connector) any {
		return Option(func(o *options) error {
			o.connect = connect
			return nil
		})
	}
}

// IsReal reports whether the test runs against a real Kafka cluster, which the realkafka module
// selects. There, calls that need the embedded broker skip the test. See docs/real-cluster.md.
func (k *Cluster) IsReal() bool { return k.o.connect != nil }

// embedded returns the in-process broker. On a real cluster it skips the test instead.
func (k *Cluster) embedded() *broker.Cluster {
	if k.IsReal() {
		k.mark.Helper()
		k.skipIfReal(k.tb)
	}
	return k.b.(backend.Embedded).Cluster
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
	name, pcs := "this call", make([]uintptr, 32)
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
	skip := func(err error) (*Cluster, error) {
		if k.tb != nil {
			k.tb.Skip(err)
		}
		return nil, err
	}
	if k.tb != nil {
		k.mark = k.tb
	}
	if name := k.o.otherThan("Topics", "Brokers", "KafkaTimings", "Logger", "Seed", "MaxMemory"); name != "" {
		return skip(unsupported("the option " + name))
	}
	if k.b, err = k.o.connect(); err != nil {
		return nil, fmt.Errorf("fakekafka: %w", err)
	}
	if have := len(k.b.Addrs()); have < k.o.broker.Brokers {
		k.Close()
		return skip(fmt.Errorf("fakekafka: a real cluster does not support Brokers(%d) with %s", k.o.broker.Brokers, count(have, "broker")))
	}
	for _, topic := range k.o.broker.Topics {
		if err := k.b.CreateTopicNow(topic); err != nil {
			return nil, fmt.Errorf("fakekafka: %w", errors.Join(err, k.b.Close()))
		}
	}
	return k, nil
}

// otherThan names a setting that differs from its default and is not among these fields of
// broker.Options, or returns "". An allowlist keeps new options from being ignored silently.
func (o *options) otherThan(allowed ...string) string {
	switch {
	case o.noLeaks:
		return "NoLeaks"
	case o.memory != nil:
		return "InMemoryNetwork"
	}
	defaults, _ := collect(nil)
	given, unset := reflect.ValueOf(o.broker), reflect.ValueOf(defaults.broker)
	for i := range given.NumField() {
		f := given.Type().Field(i)
		if f.IsExported() && !slices.Contains(allowed, f.Name) && !reflect.DeepEqual(given.Field(i).Interface(), unset.Field(i).Interface()) {
			return f.Name
		}
	}
	return ""
}

// endReal deletes the test's topics and disconnects.
func (k *Cluster) endReal() {
	k.tb.Helper()
	if err := errors.Join(k.b.Err(), k.b.Close()); err != nil {
		k.errorf("fakekafka: %v", err)
	}
	k.ended.Store(true)
}

func (k *Cluster) logger() *slog.Logger { return cmp.Or(k.o.broker.Logger, slog.Default()) }
