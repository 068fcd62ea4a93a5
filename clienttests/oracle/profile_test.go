//go:build long

package oracle

import (
	"context"
	"net"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// Session and rebalance timeouts are so long that only FastForward reaches them.
const (
	sessionTimeout = 4 * time.Minute
	heartbeat      = 50 * time.Millisecond
	metadataAge    = 150 * time.Millisecond
	backoff        = 20 * time.Millisecond
)

const (
	offsetRetention = 6 * time.Hour // only expireGroup skips that much time
	fetchLimit      = 16 << 10      // bytes of one partition in a response
)

type protocol int

const (
	eager protocol = iota
	cooperative
	kip848
)

// library describes a Kafka client and what it can do.
type library struct {
	start func(clientConfig) (client, error) // nil if this build lacks the library
	// offers lists, for each classic protocol, the assignor lists that a member may offer.
	offers map[protocol][][]string

	static, static848 bool
	regex             bool
	resubscribes      bool // it can change its subscription and stay in the group
	transactions      bool
	// watchesOwnTopics means that a classic leader notices changes only to the topics that it
	// subscribes to.
	watchesOwnTopics bool
	repeatsLookups   bool // see watchRepeatedLookups
	// forgetsToLead means that a static leader stops watching topics when it restarts, because its
	// JoinGroup version hides that it still leads (KIP-814).
	forgetsToLead bool
	// discardsAssignments means that it drops a SyncGroup response without a callback if it has
	// decided to rejoin meanwhile.
	discardsAssignments bool
	// finishesFetches means that it waits for its fetches before it rejoins or closes. The default
	// fetch cap does not cover those for a partition that the member has lost or shares.
	finishesFetches bool
	overlaps        bool // its assignors obey clientConfig.overlap
	sessions        bool // it uses fetch sessions
	racks           bool // it can read from the replica in its rack
	seeks           bool // its clients implement seeker
	pauses          bool // its clients implement pauser
	// leasesReplica means that it returns from its rack's replica to the leader after each interval of its
	// metadata refresh. On a busy machine, a short interval keeps it from fetching all partitions at once.
	// With a rack it therefore has its default of 10 minutes, and does not notice changes to topics.
	leasesReplica bool
	// readsPartialBatches means that it delivers the whole records of a batch that a response cuts off,
	// unless the batch is compressed.
	readsPartialBatches bool
	// waitsForOffset means that it waits for the log to reach an offset beyond its end, and does not reset.
	waitsForOffset bool
	// splitsTopics means that its rack-aware assignments can list a topic twice. Kafka keeps only the
	// last entry when it converts the group, so whether two clients then overlap depends on timing.
	splitsTopics      bool
	ignoresConversion bool // see readmit
	// needsAllTopics means that its leader assigns nothing if a subscribed topic is missing.
	needsAllTopics bool
}

// client is a running group member. It reports to clientConfig.events and never commits by itself.
type client interface {
	commit(ctx context.Context, offsets map[partition]int64) error
	subscribe(topics []string) error
	// topicChanged does what an application must do when a topic that it names is deleted or created.
	topicChanged(topic string, exists bool)
	close()
}

// seeker is a client that can change its position in a partition that it is reading.
type seeker interface {
	seek(p partition, offset int64) error
}

// pauser is a client that can stop fetching topic a, and perhaps its other topics with it.
type pauser interface {
	pause()
	resume()
}

type clientConfig struct {
	ctx                         context.Context // canceled when the process crashes
	addr                        string
	dial                        func(ctx context.Context, network, addr string) (net.Conn, error)
	group, clientID, instanceID string
	protocol                    protocol
	assignors                   []string
	topics                      []string
	missing                     []string // the topics that do not exist now
	regex                       string   // replaces topics
	latest, readCommitted       bool
	overlap                     func() bool      // reports whether to give every member partition a-0
	target                      fakekafka.Target // for the adapter, or nil
	rack                        string
	events                      application
}

// profile is the part of a history that the seed selects in turn, not at random.
type profile struct {
	name     string
	lib      *library
	protocol protocol // of the first member
	migrates bool     // members may use KIP-848 instead
	bubble   bool
}

var profiles = []profile{
	{name: "sarama eager", lib: &saramaLibrary, protocol: eager},
	{name: "sarama cooperative", lib: &saramaLibrary, protocol: cooperative},
	{name: "kafka-go eager", lib: &kafkaGoLibrary, protocol: eager},
	{name: "confluent eager", lib: &confluentLibrary, protocol: eager, migrates: true},
	// Kafka does not convert this group, because librdkafka puts user data in its assignments.
	{name: "confluent cooperative", lib: &confluentLibrary, protocol: cooperative},
	{name: "confluent KIP-848", lib: &confluentLibrary, protocol: kip848},
	{name: "franz-go eager TCP", lib: &franzLibrary, protocol: eager, migrates: true},
	{name: "franz-go cooperative TCP", lib: &franzLibrary, protocol: cooperative, migrates: true},
	{name: "franz-go KIP-848 TCP", lib: &franzLibrary, protocol: kip848},
	{name: "franz-go eager bubble", lib: &franzLibrary, protocol: eager, migrates: true, bubble: true},
	{name: "franz-go cooperative bubble", lib: &franzLibrary, protocol: cooperative, migrates: true, bubble: true},
	{name: "franz-go KIP-848 bubble", lib: &franzLibrary, protocol: kip848, bubble: true},
}

func profileOf(seed int) profile { return profiles[seed%len(profiles)] }

func (p profile) selected() bool { return p.lib.start != nil && strings.Contains(p.name, *only) }
