package clienttests

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/IBM/sarama"
	kafkago "github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// tuning holds the settings of a consumer that advice names.
type tuning struct {
	session time.Duration
	// follows makes it start at the earliest offset and look for new partitions often. Otherwise it
	// starts at the latest offset, and has its default refresh interval.
	follows bool
}

const shortRefresh = 200 * time.Millisecond

// A tunedClient reads "orders" in the group "billing" until the test ends, and commits what it reads.
type tunedClient struct {
	advice clientprofile.Settings // how the messages name the settings that start uses
	start  func(*testing.T, *fakekafka.Cluster, tuning)
}

func tunedClients(j *jvm) map[string]tunedClient {
	spelledIn := func(library string, settings ...string) (advice clientprofile.Settings) {
		for i, setting := range settings {
			advice[i] = setting + " in " + library
		}
		return advice
	}
	python := []string{`auto_offset_reset="earliest"`, "session_timeout_ms", "metadata_max_age_ms"}
	ofSarama := spelledIn("sarama", "Consumer.Offsets.Initial = OffsetOldest", "Consumer.Group.Session.Timeout", "Metadata.RefreshFrequency")
	return map[string]tunedClient{
		"franz-go": {
			spelledIn("franz-go", "ConsumeStartOffset(NewOffset().AtStart())", "SessionTimeout", "MetadataMaxAge (and MetadataMinAge, below 5 s)"),
			startTunedFranz,
		},
		"sarama":                         {ofSarama, tunedSarama(true)},
		"sarama without a software name": {ofSarama, tunedSarama(false)},
		"kafka-go": {
			clientprofile.Settings{"StartOffset: FirstOffset in kafka-go", "SessionTimeout in kafka-go", "only with WatchPartitionChanges"},
			startTunedKafkaGo,
		},
		"librdkafka and its bindings": {
			clientprofile.Settings{"auto.offset.reset=earliest", "its session.timeout.ms", "topic.metadata.refresh.interval.ms in librdkafka"},
			startTunedLibrdkafka,
		},
		"Java": {
			clientprofile.Settings{"auto.offset.reset=earliest", "its session.timeout.ms", "(metadata.max.age.ms)"},
			tunedJava(j),
		},
		"kafka-python": {spelledIn("kafka-python", python...), tunedPython("kafka-python")},
		"aiokafka":     {spelledIn("aiokafka", python...), tunedPython("aiokafka")},
		"KafkaJS":      {spelledIn("KafkaJS", "fromBeginning: true", "sessionTimeout", "metadataMaxAge"), startTunedKafkaJS},
	}
}

// A new library or setting in package clientprofile fails here until tunedClients follows its advice.
func TestEveryLibraryFollowsEverySetting(t *testing.T) {
	clients := tunedClients(nil)
	for _, library := range clientprofile.Libraries {
		assert.NotContains(t, clients[library.Name].advice, "", library.Name)
	}
}

func TestAdviceOnConsumerSettings(t *testing.T) {
	long.Only(t)
	t.Parallel()
	var j *jvm
	if allClients() {
		j = startJVM(t)
	}
	for name, client := range tunedClients(j) {
		run := func(scenario string, test func(*testing.T, *fakekafka.Cluster, *fakekafka.Group)) {
			t.Run(name+"/"+scenario, func(t *testing.T) {
				t.Parallel()
				k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.WaitLimit(limit))
				k.Topic("orders").Produce(fakekafka.V("early"))
				test(t, k, k.Group("billing"))
			})
		}
		grow := func(k *fakekafka.Cluster) {
			k.Topic("orders").AddPartitions(1)
			k.Topic("orders").Produce(fakekafka.V("new").On(1))
		}
		run("short session", func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
			client.start(t, k, tuning{session: 5 * time.Second})
			awaitAdvice(t, client.advice[clientprofile.SessionTimeout], func() any { return g.Stable(ended(t), 1) })
		})
		run("misses records", func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
			client.start(t, k, tuning{session: time.Minute})
			g.AwaitFetching(t)
			grow(k)
			err := g.LagAtMost(ended(t), 0)
			require.ErrorContains(t, err, client.advice[clientprofile.StartAtEarliest])
			require.ErrorContains(t, err, client.advice[clientprofile.Refresh])
		})
		run("follows the advice", func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
			client.start(t, k, tuning{session: time.Minute, follows: true})
			g.AwaitLag(t, 0)
			grow(k)
			g.AwaitLag(t, 0)
			g.RequireNothingSkipped(t)
		})
	}
}

// ended returns a context with which a wait checks its condition once.
func ended(t *testing.T) context.Context {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	return ctx
}

// awaitAdvice waits until a message contains the advice.
func awaitAdvice(t *testing.T, advice string, message func() any) {
	t.Helper()
	require.EventuallyWithT(t, func(t *assert.CollectT) {
		assert.Contains(t, fmt.Sprint(message()), advice)
	}, limit, 50*time.Millisecond)
}

func startTunedFranz(t *testing.T, k *fakekafka.Cluster, s tuning) {
	opts := []kgo.Opt{
		kgo.SeedBrokers(k.Addrs()...), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.FetchMaxWait(shortRefresh),
		kgo.SessionTimeout(s.session), kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()),
	}
	if s.follows {
		opts = append(opts, kgo.ConsumeStartOffset(kgo.NewOffset().AtStart()), kgo.MetadataMaxAge(shortRefresh), kgo.MetadataMinAge(shortRefresh))
	}
	cl, err := kgo.NewClient(opts...)
	require.NoError(t, err)
	closeAtEnd(t, newWorker().repeatUntilClosed(func(ctx context.Context) error {
		return cl.CommitRecords(ctx, cl.PollFetches(ctx).Records()...)
	}, func() error { cl.Close(); return nil }))
}

func tunedSarama(sendsName bool) func(*testing.T, *fakekafka.Cluster, tuning) {
	return func(t *testing.T, k *fakekafka.Cluster, s tuning) {
		config := sarama.NewConfig()
		config.ApiVersionsRequest, config.Consumer.Group.Session.Timeout = sendsName, s.session
		config.Consumer.Offsets.AutoCommit.Interval = shortRefresh
		if s.follows {
			config.Consumer.Offsets.Initial, config.Metadata.RefreshFrequency = sarama.OffsetOldest, shortRefresh
		}
		group, err := sarama.NewConsumerGroup(k.Addrs(), "billing", config)
		require.NoError(t, err)
		w := newWorker()
		closeAtEnd(t, w.repeatUntilClosed(func(ctx context.Context) error {
			err := group.Consume(ctx, []string{"orders"}, watchingHandler{w, "orders"})
			if err != nil { // a rejected join would repeat without a pause
				<-ctx.Done()
			}
			return err
		}, group.Close))
	}
}

func startTunedKafkaGo(t *testing.T, k *fakekafka.Cluster, s tuning) {
	config := kafkago.ReaderConfig{
		Brokers: k.Addrs(), GroupID: "billing", Topic: "orders", MaxWait: shortRefresh, JoinGroupBackoff: shortRefresh,
		SessionTimeout: s.session, StartOffset: kafkago.LastOffset,
	}
	if s.follows {
		config.StartOffset, config.WatchPartitionChanges, config.PartitionWatchInterval = kafkago.FirstOffset, true, shortRefresh
	}
	r := kafkago.NewReader(config)
	closeAtEnd(t, newWorker().repeatUntilClosed(func(ctx context.Context) error {
		_, err := r.ReadMessage(ctx)
		return err
	}, r.Close))
}

func tunedJava(j *jvm) func(*testing.T, *fakekafka.Cluster, tuning) {
	return func(t *testing.T, k *fakekafka.Cluster, s tuning) {
		need(t, "java", "-version")
		settings := []string{"auto.commit.interval.ms=200", "auto.offset.reset=latest", fmt.Sprint("session.timeout.ms=", s.session.Milliseconds())}
		if s.follows {
			settings = append(settings, "auto.offset.reset=earliest", fmt.Sprint("metadata.max.age.ms=", shortRefresh.Milliseconds()))
		}
		member, err := j.start(t.Name(), k.Bootstrap(), "billing", "orders", settings...)
		require.NoError(t, err)
		closeAtEnd(t, member.worker)
	}
}

func tunedPython(library string) func(*testing.T, *fakekafka.Cluster, tuning) {
	return func(t *testing.T, k *fakekafka.Cluster, s tuning) {
		settings := map[string]any{"session_timeout_ms": s.session.Milliseconds()}
		if s.follows {
			settings["auto_offset_reset"], settings["metadata_max_age_ms"] = "earliest", shortRefresh.Milliseconds()
		}
		pythonStory(t).supervise(k, "tuned.py", library, asJSON(t, settings))
	}
}

func startTunedKafkaJS(t *testing.T, k *fakekafka.Cluster, s tuning) {
	settings := map[string]any{"sessionTimeout": s.session.Milliseconds()}
	if s.follows {
		settings["fromBeginning"], settings["metadataMaxAge"] = true, shortRefresh.Milliseconds()
	}
	nodeStory(t).supervise(k, "tuned.js", asJSON(t, settings))
}

// closeAtEnd ignores the error of Close, because some of the workers never join.
func closeAtEnd(t *testing.T, w *worker) { t.Cleanup(func() { _ = w.close() }) }

// supervise runs another script of the program's folder as the instance "worker".
func (p program) supervise(k *fakekafka.Cluster, scriptAndArgs ...string) {
	k.Exec("worker", func(*fakekafka.Process) *exec.Cmd {
		cmd := exec.Command(p.argv[0], scriptAndArgs...)
		cmd.Dir, cmd.Env = p.dir, append(os.Environ(), p.env...)
		return cmd
	})
}

func asJSON(t *testing.T, v any) string {
	text, err := json.Marshal(v)
	require.NoError(t, err)
	return string(text)
}
