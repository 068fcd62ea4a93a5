package clienttests

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// Members that start together must arrive within the initial delay, so the full matrix needs an idle
// machine. The quick stories start one member at a time.
var allCallbacks = flag.Bool("all-callbacks", false, "compare the callbacks of every client in every story")

// maxStoryRuns limits how often a story is repeated because its outcomes differ.
const maxStoryRuns = 12

// A storyClient is a client library with one protocol and strategy.
type storyClient struct {
	name  string
	start func(k *fakekafka.Cluster, clientID, topic string) (*worker, error)
	// basic means that it supports neither regexes nor a change of subscription.
	basic bool
	quick []string // the stories that run without -all-callbacks
}

func unwired(start startWorker) func(*fakekafka.Cluster, string, string) (*worker, error) {
	return func(k *fakekafka.Cluster, _, topic string) (*worker, error) {
		return start(k.Bootstrap(), "billing", topic)
	}
}

func goStoryClients() []storyClient {
	wired := func(opts ...kgo.Opt) func(*fakekafka.Cluster, string, string) (*worker, error) {
		return func(k *fakekafka.Cluster, clientID, topic string) (*worker, error) {
			return franzWorker(append(kgotest.Opts(k, clientID), opts...)...)(k.Bootstrap(), "billing", topic)
		}
	}
	eager := kgo.Balancers(kgo.RangeBalancer())
	return append([]storyClient{
		{name: "franz-go range", start: unwired(franzWorker(eager))},
		{name: "franz-go cooperative", start: unwired(franzWorker()), quick: []string{"join"}},
		{name: "franz-go KIP-848", start: unwired(franzWorker(kgo.ServerSideBalancer())), quick: []string{"join"}},
		{name: "wired franz-go range", start: wired(eager), quick: []string{"join"}},
		{name: "wired franz-go cooperative", start: wired()},
		{name: "wired franz-go KIP-848", start: wired(kgo.ServerSideBalancer())},
		{name: "sarama", start: unwired(saramaWorker), basic: true},
		{name: "kafka-go", start: unwired(kafkaGoWorker), basic: true},
	}, librdkafkaStoryClients()...)
}

func javaStoryClients(j *jvm) []storyClient {
	var started atomic.Int64
	java := func(settings ...string) func(*fakekafka.Cluster, string, string) (*worker, error) {
		return func(k *fakekafka.Cluster, _, topic string) (*worker, error) {
			own := settings
			if topic[0] == '^' {
				own = append(slices.Clip(own), fmt.Sprint("metadata.max.age.ms=", regexRefresh.Milliseconds()))
			}
			m, err := j.start(fmt.Sprint("member-", started.Add(1)), k.Bootstrap(), "billing", topic, own...)
			return m.worker, err
		}
	}
	return []storyClient{
		{name: "Java range", start: java()},
		{name: "Java cooperative", start: java("partition.assignment.strategy=org.apache.kafka.clients.consumer.CooperativeStickyAssignor")},
		{name: "Java KIP-848", start: java("group.protocol=consumer")},
	}
}

func TestShortcutsChangeNoCallback(t *testing.T) {
	long.Only(t)
	compareCallbacks(t, goStoryClients(), 48)
}

func TestShortcutsChangeNoCallbackInJava(t *testing.T) {
	if !*allCallbacks {
		t.Skip("it runs in .ci/soak; pass -all-callbacks to run it")
	}
	compareCallbacks(t, javaStoryClients(startJVM(t)), 18)
}

// compareCallbacks plays each story with each client, in at most maxClusters clusters at a time.
func compareCallbacks(t *testing.T, clients []storyClient, maxClusters int) {
	if os.Getenv("FAKEKAFKA_BOOTSTRAP") != "" {
		t.Skip("a real broker has no shortcuts")
	}
	if !*allCallbacks {
		t.Parallel()
	}
	slots := make(chan struct{}, maxClusters)
	var running sync.WaitGroup
	for _, client := range clients {
		for _, story := range groupStories {
			if client.basic && (story.regex || story.extends) || !*allCallbacks && !slices.Contains(client.quick, story.name) {
				continue
			}
			running.Go(func() {
				t.Run(client.name+"/"+story.name, func(t *testing.T) {
					compareOutcomes(t, func(opts ...fakekafka.Option) string {
						slots <- struct{}{}
						defer func() { <-slots }()
						return playStory(t, story, client, opts...)
					})
				})
			})
		}
	}
	running.Wait()
}

// compareOutcomes requires that at least half of the runs at the defaults have an outcome that also
// occurs under KafkaTimings. Members race on Kafka too, so a story is repeated until that holds.
func compareOutcomes(t *testing.T, play func(...fakekafka.Option) string) {
	var mu sync.Mutex
	want, got := outcomes{}, outcomes{}
	batch := 1
	if *allCallbacks {
		batch = 3
	}
	for runs := batch; runs <= maxStoryRuns; runs += batch {
		var running sync.WaitGroup
		add := func(to outcomes, opts ...fakekafka.Option) {
			outcome := play(opts...)
			mu.Lock()
			defer mu.Unlock()
			to[outcome]++
		}
		for range batch {
			running.Go(func() { add(want, fakekafka.KafkaTimings()) })
			running.Go(func() { add(got) })
		}
		running.Wait()
		same := 0
		for outcome, n := range got {
			if want[outcome] > 0 && strings.Contains(outcome, "steps: <nil>") {
				same += n
			}
		}
		if 2*same >= runs {
			if same < runs {
				t.Logf("under KafkaTimings:\n%sat the defaults:\n%s", want, got)
			}
			return
		}
		batch = 3
	}
	t.Errorf("the outcomes differ\nunder KafkaTimings:\n%sat the defaults:\n%s", want, got)
}

// outcomes counts the runs that had each outcome.
type outcomes map[string]int

func (o outcomes) String() string {
	var b strings.Builder
	for _, outcome := range slices.Sorted(maps.Keys(o)) {
		fmt.Fprintf(&b, "%d times:\n%s\n", o[outcome], outcome)
	}
	return b.String()
}

// playStory plays a story in a new cluster and returns what the application has seen.
func playStory(t *testing.T, story groupStory, client storyClient, opts ...fakekafka.Option) string {
	k, err := fakekafka.New(append(opts, fakekafka.Topic("orders", storyPartitions))...)
	if !assert.NoError(t, err) {
		return ""
	}
	defer k.Close()
	cl, err := kgo.NewClient(kgo.SeedBrokers(k.Bootstrap()))
	if !assert.NoError(t, err) {
		return ""
	}
	defer cl.Close()
	c, topic := &cast{k: k, admin: kadm.NewClient(cl), partitions: storyPartitions}, "orders"
	// A new Kafka cluster fails its first coordinator lookup, unlike one that is in use.
	ctx, cancel := context.WithTimeout(t.Context(), stepLimit)
	defer cancel()
	c.err = (&env{}).until(ctx, func() error { return c.admin.FindGroupCoordinators(ctx, "billing").Error() })
	if story.regex {
		topic = "^orders.*"
	}
	if story.extends && c.err == nil {
		_, c.err = c.admin.CreateTopic(t.Context(), storyPartitions, 1, nil, "orders-more")
	}
	c.start = func(clientID string) (*worker, error) { return client.start(k, clientID, topic) }
	story.play(c)
	return c.finish()
}
