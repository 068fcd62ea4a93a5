package clienttests

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/IBM/sarama"
	kafkago "github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/clients/saramatest"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// matrixClient is a client library with one of its strategies. Its members read "orders" in the
// group "billing", and commit what they have read.
type matrixClient struct {
	name   string
	launch launcher
	// launchTransactional starts an exactly-once worker. It is nil if the library has no transactions.
	launchTransactional launcher
	isRange             bool // it uses an eager range assignor
	slow                bool // it spends most of a run waiting for its heartbeat interval
}

type launcher = func(*testing.T, fakekafka.Target, memberSpec) *worker

type memberSpec struct {
	id, group, topic string
	opts             []fakekafka.ClientOption
	transactionalID  string // for launchTransactional

	// These fields are optional, and only the random scripts use them.
	moreTopics         []string
	instanceID         string          // kafka-go has no static members
	session, rebalance time.Duration   // the timeouts
	onRevoke           func()          // kafka-go has no callbacks
	consumer           *scriptConsumer // the application of a native client
}

func (m memberSpec) topics() []string { return append([]string{m.topic}, m.moreTopics...) }

// defaultID returns the client ID of an instance's i-th member, if the application sets none. Java
// numbers its consumers, and the other libraries give all clients the same ID.
func (c matrixClient) defaultID(i int) string {
	if strings.HasPrefix(c.name, "Java") {
		return fmt.Sprint("consumer-billing-", i+1)
	}
	return strings.Fields(c.name)[0]
}

// start starts a member. The member is closed when the test ends, unless the test has closed it.
func (c matrixClient) start(t *testing.T, k *fakekafka.Cluster, id string, opts ...fakekafka.ClientOption) *worker {
	w := c.launch(t, k, memberSpec{id: id, group: k.Name("billing"), topic: k.Name("orders"), opts: opts})
	w.close = sync.OnceValue(w.close)
	t.Cleanup(func() {
		if err := w.close(); t.Failed() {
			t.Logf("%s got the errors %q, and %v from Close", id, w.errors(), err)
		}
	})
	return w
}

func goMatrixClients() []matrixClient {
	franz := func(name string, strategy ...kgo.Opt) matrixClient {
		return matrixClient{
			name: "franz-go " + name, isRange: name == "range",
			launch: launchFranz(strategy...), launchTransactional: launchTransactionalFranz(strategy...),
		}
	}
	return []matrixClient{
		franz("range", kgo.Balancers(kgo.RangeBalancer())),
		franz("cooperative-sticky"),
		franz("KIP-848", kgo.ServerSideBalancer()),
		{name: "sarama", launch: launchSarama, launchTransactional: launchTransactionalSarama, isRange: true},
		{name: "kafka-go", launch: launchKafkaGo, isRange: true},
	}
}

// repeatUntilClosed calls step until the worker is closed, and then calls stop.
func (w *worker) repeatUntilClosed(step func(context.Context) error, stop func() error) *worker {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for ctx.Err() == nil {
			if err := step(ctx); err != nil && ctx.Err() == nil {
				w.reportError(err)
			}
		}
	})
	w.close = func() error {
		cancel()
		running.Wait()
		return stop()
	}
	return w
}

func launchFranz(strategy ...kgo.Opt) launcher {
	return func(t *testing.T, target fakekafka.Target, m memberSpec) *worker {
		opts := append(kgotest.Opts(target, m.id, m.opts...), kgo.ConsumerGroup(m.group), kgo.ConsumeTopics(m.topics()...), kgo.DisableAutoCommit())
		if m.instanceID != "" {
			opts = append(opts, kgo.InstanceID(m.instanceID))
		}
		if m.session > 0 {
			opts = append(opts, kgo.SessionTimeout(m.session), kgo.RebalanceTimeout(m.rebalance))
		}
		if m.onRevoke != nil {
			opts = append(opts, kgo.OnPartitionsRevoked(func(context.Context, *kgo.Client, map[string][]int32) { m.onRevoke() }))
		}
		cl, err := kgo.NewClient(append(opts, strategy...)...)
		require.NoError(t, err)
		return newWorker().repeatUntilClosed(func(ctx context.Context) error {
			fetches := cl.PollFetches(ctx)
			if fetches.NumRecords() > 0 {
				return cl.CommitUncommittedOffsets(ctx)
			}
			return fetches.Err()
		}, func() error { cl.Close(); return nil })
	}
}

func launchSarama(t *testing.T, target fakekafka.Target, m memberSpec) *worker {
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	addrs := saramatest.Configure(target, m.id, config, m.opts...)
	config.Consumer.Group.InstanceId = m.instanceID
	if m.session > 0 {
		config.Consumer.Group.Session.Timeout, config.Consumer.Group.Rebalance.Timeout = m.session, m.rebalance
	}
	group, err := sarama.NewConsumerGroup(addrs, m.group, config)
	require.NoError(t, err)
	w := newWorker()
	return w.repeatUntilClosed(func(ctx context.Context) error {
		return group.Consume(ctx, m.topics(), revokingHandler{watchingHandler{w, m.topic}, m.onRevoke})
	}, group.Close)
}

type revokingHandler struct {
	watchingHandler
	onRevoke func() // may be nil
}

func (h revokingHandler) Cleanup(s sarama.ConsumerGroupSession) error {
	if h.onRevoke != nil {
		h.onRevoke()
	}
	return h.watchingHandler.Cleanup(s)
}

func launchKafkaGo(_ *testing.T, target fakekafka.Target, m memberSpec) *worker {
	config := kafkago.ReaderConfig{GroupID: m.group, GroupTopics: m.topics(), SessionTimeout: m.session, RebalanceTimeout: m.rebalance}
	if len(m.opts) == 0 {
		config.JoinGroupBackoff = 100 * time.Millisecond // a removed reader would wait 5 s
	}
	kafkagotest.ConfigureReader(target, m.id, &config, m.opts...)
	r := kafkago.NewReader(config)
	return newWorker().repeatUntilClosed(func(ctx context.Context) error {
		_, err := r.ReadMessage(ctx)
		return err
	}, r.Close)
}

// javaMatrixClients returns clients whose members all run in one JVM.
func javaMatrixClients(j *jvm, extraSettings ...string) []matrixClient {
	var started atomic.Int64
	launch := func(app map[string]string, transactional bool) launcher {
		return func(t *testing.T, target fakekafka.Target, m memberSpec) *worker {
			config := target.ClientConfig(m.id, m.opts...)
			var settings []string
			for key, value := range config.Java(app) {
				settings = append(settings, key+"="+value)
			}
			// Java commits even if nothing has changed, which at a short interval floods the timeline.
			settings = append(settings, "auto.commit.interval.ms=500")
			settings = append(settings, extraSettings...)
			if transactional {
				settings = append(settings, "enable.auto.commit=false", "isolation.level=read_committed",
					"transactional.id="+m.transactionalID, fmt.Sprint("test.transaction.ms=", transactionWork.Milliseconds()))
			}
			member, err := j.start(fmt.Sprint("java-", started.Add(1)), config.Addrs[0], m.group, m.topic, settings...)
			require.NoError(t, err)
			closeConsumer := member.close
			member.close = func() error {
				err := closeConsumer()
				member.change(func() {
					if member.failed != "" {
						err = errors.New(member.failed)
					}
				})
				return err
			}
			return member.worker
		}
	}
	strategy := func(class string) map[string]string {
		return map[string]string{"partition.assignment.strategy": "org.apache.kafka.clients.consumer." + class}
	}
	java := func(name string, app map[string]string) matrixClient {
		return matrixClient{name: "Java " + name, isRange: name == "range", launch: launch(app, false), launchTransactional: launch(app, true)}
	}
	return []matrixClient{
		java("range", strategy("RangeAssignor")),
		java("cooperative-sticky", strategy("CooperativeStickyAssignor")),
		java("KIP-848", map[string]string{"group.protocol": "consumer"}),
	}
}
