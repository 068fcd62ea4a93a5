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
}

const kip848Client = "franz-go KIP-848"

func choose[T any](random *rand.Rand, list ...T) T { return list[random.IntN(len(list))] }

func drawDeployment(seed int) deployment {
	random := rand.New(rand.NewPCG(uint64(seed), 1))
	oneIn := func(n int) bool { return random.IntN(n) == 0 }
	d := deployment{
		client:     choose(random, goMatrixClients()...),
		brokers:    choose(random, 1, 1, 3),
		topics:     []string{"orders"},
		sizes:      choose(random, []int{1}, []int{2}, []int{2}, []int{1, 2, 3}),
		supervised: !oneIn(8),
		session:    choose(random, 30*time.Second, 45*time.Second, 5*time.Minute),
		rebalance:  choose(random, 25*time.Second, time.Minute, 2*time.Minute),
		revoke:     choose(random, 0, 0, 0, 2*time.Second),
		latency:    choose(random, 0, 0, 0, 5*time.Millisecond),
	}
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
	return d
}

func (d deployment) String() string {
	return fmt.Sprintf("%s, static %t, migrates %t, instances %t of %v members, %d brokers, topics %v, session %s, rebalance %s, revoke %s, latency %s",
		d.client.name, d.static, d.migrates, d.supervised, d.sizes, d.brokers, d.topics, d.session, d.rebalance, d.revoke, d.latency)
}

// delays stalls clients as a busy machine would. The first run of a script has none.
type delays struct {
	mu     sync.Mutex
	random *rand.Rand
}

func newDelays(seed, run int) *delays {
	if run == 0 {
		return nil
	}
	return &delays{random: rand.New(rand.NewPCG(uint64(seed), uint64(run)<<8))}
}

// stall sleeps for a random time. Each of the three orders of magnitude up to the longest is as likely.
func (d *delays) stall() {
	if d == nil {
		return
	}
	d.mu.Lock()
	share := math.Pow(10, -3*d.random.Float64())
	d.mu.Unlock()
	time.Sleep(time.Duration(share * float64(*longestDelay)))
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
