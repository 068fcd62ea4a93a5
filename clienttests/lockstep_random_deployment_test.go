package clienttests

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// deployment is the part of a script that its steps do not change.
type deployment struct {
	seed    int
	client  matrixClient
	brokers int
	topics  []string
	sizes   []int // each instance has one of these numbers of members

	static     bool
	migrates   bool // its instances can change to KIP-848 and back
	supervised bool // false for plain clients, each with a client ID of its own

	session, rebalance time.Duration // the timeouts
	revoke             time.Duration // the length of the revoke callback in every second instance
	latency            time.Duration // of the first broker

	application
}

// application is the part of a deployment that only the native clients have.
type application struct {
	commits        commitStyle
	bug            twinBug
	work           time.Duration // for each record
	marks          bool          // it calls MarkHandled
	shortTimers    bool          // it takes the adapter's intervals
	ownIDs         bool          // each member of an instance has a client ID of its own
	addsPartitions bool          // the script may add partitions, so the clients refresh their metadata often
}

type commitStyle string

const (
	autoCommits  commitStyle = "auto"  // the library's defaults
	asyncCommits commitStyle = "async" // after the handler, with librdkafka's StoreMessage or Java's commitAsync
	syncCommits  commitStyle = "sync"
)

// twinBug makes an application the broken twin of a correct one.
type twinBug string

const (
	noBug        twinBug = ""
	startsAtEnd  twinBug = "starts at the end without a commit"
	seeksToEnd   twinBug = "seeks to the end after a rebalance"
	dropsRecords twinBug = "drops records"
	rewinds      twinBug = "commits an old offset"
)

const librdkafkaLibrary, javaLibrary = "librdkafka", "Java"

const metadataRefresh = time.Second

func (d deployment) library() string { return strings.Fields(d.client.name)[0] }
func (d deployment) isNative() bool {
	return d.library() == librdkafkaLibrary || d.library() == javaLibrary
}
func (d deployment) usesKIP848() bool { return strings.HasSuffix(d.client.name, "KIP-848") }

func (d deployment) commitsBeforeHandler() bool {
	return storesBeforeHandler.applies(d) || commitRacesWithPoll.applies(d)
}

const kip848Client = "franz-go KIP-848"

func choose[T any](random *rand.Rand, list ...T) T { return list[random.IntN(len(list))] }

func drawDeployment(seed int, clients []matrixClient) deployment {
	random := rand.New(rand.NewPCG(uint64(seed), 1))
	oneIn := func(n int) bool { return random.IntN(n) == 0 }
	d := deployment{
		seed:       seed,
		client:     choose(random, clients...),
		brokers:    choose(random, 1, 1, 3),
		topics:     []string{"orders"},
		sizes:      choose(random, []int{1}, []int{2}, []int{2}, []int{1, 2, 3}),
		supervised: !oneIn(8),
		session:    choose(random, 30*time.Second, 45*time.Second, 5*time.Minute),
		rebalance:  choose(random, 25*time.Second, time.Minute, 2*time.Minute),
		revoke:     choose(random, 0, 0, 0, 2*time.Second),
		latency:    choose(random, 0, 0, 0, 5*time.Millisecond),
	}
	if d.library() == librdkafkaLibrary { // it rejects a session timeout above its rebalance timeout
		d.session, d.rebalance = min(d.session, 45*time.Second), max(d.rebalance, time.Minute)
	}
	d.supervised = d.supervised || stickyWithRandomIDs.applies(d)
	if timeoutsEndTogether.applies(d) {
		d.session = time.Minute
	}
	d.static = d.client.name != "kafka-go" && !oneIn(3)
	d.migrates = strings.HasPrefix(d.client.name, "franz-go") && d.client.name != kip848Client && oneIn(4)
	if oneIn(4) && !stickyWithSeveralTopics.applies(d) {
		d.topics = append(d.topics, "audits")
	}
	if !d.supervised {
		d.sizes = []int{1}
	}
	if d.isNative() {
		d.application = drawApplication(random)
	}
	if d.bug != noBug {
		d.topics = d.topics[:1] // see noteSent
	}
	return d
}

func drawApplication(random *rand.Rand) application {
	a := application{
		commits:        choose(random, autoCommits, asyncCommits, syncCommits),
		work:           choose(random, 0, 0, 30*time.Millisecond),
		marks:          choose(random, false, true),
		shortTimers:    choose(random, false, false, true), // they take more CPU time
		ownIDs:         choose(random, false, true),
		addsPartitions: choose(random, false, true),
	}
	if random.IntN(6) == 0 {
		a.bug = choose(random, startsAtEnd, seeksToEnd, seeksToEnd, dropsRecords, rewinds)
	}
	switch a.bug {
	case dropsRecords:
		a.marks = true
	case rewinds:
		a.commits = syncCommits
	}
	return a
}

func (d deployment) String() string {
	text := fmt.Sprintf("%s, static %t, migrates %t, instances %t of %v members, %d brokers, topics %v, session %s, rebalance %s, revoke %s, latency %s",
		d.client.name, d.static, d.migrates, d.supervised, d.sizes, d.brokers, d.topics, d.session, d.rebalance, d.revoke, d.latency)
	if d.isNative() {
		text += fmt.Sprintf(", %+v", d.application)
	}
	return text
}

// delays stalls clients as a busy machine would. The first run of a script has none.
type delays struct {
	mu      sync.Mutex
	random  *rand.Rand
	longest time.Duration
}

func newDelays(d deployment, run int) *delays {
	if run == 0 {
		return nil
	}
	longest := *longestDelay
	if d.isNative() { // in real time, the machine adds its own delays
		longest /= 5
	}
	return &delays{random: rand.New(rand.NewPCG(uint64(d.seed), uint64(run)<<8)), longest: longest}
}

// stall sleeps for a random time. Each of the three orders of magnitude up to the longest is as likely.
func (d *delays) stall() {
	if d == nil {
		return
	}
	d.mu.Lock()
	share := math.Pow(10, -3*d.random.Float64())
	d.mu.Unlock()
	time.Sleep(time.Duration(share * float64(d.longest)))
}

// stallRequests delays the requests of native clients in the broker, because they take no dialer.
func (r *scriptRun) stallRequests() {
	for _, api := range []fakekafka.API{
		fakekafka.Metadata, fakekafka.FindCoordinator, fakekafka.JoinGroup, fakekafka.SyncGroup, fakekafka.LeaveGroup, fakekafka.Heartbeat,
		fakekafka.ConsumerGroupHeartbeat, fakekafka.OffsetFetch, fakekafka.ListOffsets, fakekafka.OffsetCommit,
	} {
		r.k.On(api).Optional().Before(func(*fakekafka.Call) { r.delays.stall() })
	}
}

// slowTarget gives its clients connections that stall before each write.
type slowTarget struct {
	fakekafka.Target
	dial   func(ctx context.Context, network, addr string) (net.Conn, error)
	delays *delays
}

func (s slowTarget) ClientConfig(id string, opts ...fakekafka.ClientOption) fakekafka.ClientConfig {
	c := s.Target.ClientConfig(id, opts...)
	c.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := s.dial(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		return stallingConn{conn, s.delays}, nil
	}
	return c
}

type stallingConn struct {
	net.Conn
	delays *delays
}

func (c stallingConn) Write(b []byte) (int, error) {
	c.delays.stall()
	return c.Conn.Write(b)
}
