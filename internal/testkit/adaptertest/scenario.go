package adaptertest

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

const clientID = "app"

// role is what the application is doing when a fault begins.
type role string

const (
	producer    role = "producer"     // has written a record, and writes another
	newProducer role = "new producer" // starts, and writes a record
	idleMember  role = "idle member"  // waits for records
	busyMember  role = "busy member"  // finishes a record, and commits it
	newMember   role = "new member"   // starts
)

// scenario is one run of an application through a fault.
type scenario struct {
	role     role
	fault    fault
	duration time.Duration
	timers   timers
	// phase is the time from a member's heartbeat to the fault.
	phase time.Duration
	// sample numbers repeated runs.
	sample int
}

type timers string

const (
	ownTimers   timers = "own"
	bubbleShort timers = "bubble" // the adapter's in a bubble
	wallShort   timers = "wall"   // the adapter's on the wall clock
)

// outcome collects the names of the calls that returned an error to the application.
type outcome struct {
	mu    sync.Mutex
	calls map[string]bool
}

func (o *outcome) failed(call string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.calls[call] = true
}

func (o *outcome) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return "[" + strings.Join(slices.Sorted(maps.Keys(o.calls)), " ") + "]"
}

// run returns the scenario's outcome, which includes "stuck" if a member does not recover.
func (cl Client) run(t *testing.T, s scenario) (result string) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		Must(t, k.Topic("orders").MoveLeader(0, 1))
		if g := k.Group("billing"); g.Coordinator() != 1 {
			Must(t, g.MoveCoordinator(1))
		}
		time.Sleep(time.Duration(s.sample)) // franz-go seeds its random numbers with the time
		c := To(k, clientID)
		switch s.timers {
		case ownTimers:
			c.Options = []fk.ClientOption{fk.KeepTimers()}
		case wallShort:
			c.Target = wallTimers{k}
		}
		if slices.Contains(producers, s.role) {
			result = cl.runProducer(t, k, c, s)
		} else {
			result = cl.runMember(t, k, c, s)
		}
	}, fk.Brokers(2), fk.Topic("orders", 1, fk.Replicas(max(s.fault.replicas, 1))), fk.WaitLimit(2*time.Minute))
	return result
}

// inject begins the fault. The returned function waits until it is over.
func (s scenario) inject(k *fk.Cluster) (wait func()) {
	var wg sync.WaitGroup
	if end := s.fault.begin(k); end != nil {
		wg.Go(func() {
			time.Sleep(s.duration)
			end()
		})
	}
	return wg.Wait
}

func (cl Client) runProducer(t *testing.T, k *fk.Cluster, c Conn, s scenario) string {
	if s.role == newProducer {
		defer s.inject(k)()
	}
	produce, closeProducer, err := cl.Producer(c)
	if err != nil {
		return "[connect]"
	}
	defer closeProducer()
	if s.role == producer {
		Must(t, produce("before"))
		time.Sleep(100 * time.Millisecond)
		defer s.inject(k)()
	}
	if produce("during") != nil {
		return "[produce]"
	}
	return "[]"
}

func (cl Client) runMember(t *testing.T, k *fk.Cluster, c Conn, s scenario) string {
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	busy, begun := make(chan struct{}, 1), make(chan struct{})
	recovered, markRecovered := context.WithCancel(ctx)
	defer markRecovered()
	seen := outcome{calls: map[string]bool{}}
	start := func() {
		wg.Go(func() {
			cl.Persist(ctx, c, func(value string) {
				if value == "after" {
					markRecovered()
					return
				}
				select {
				case busy <- struct{}{}:
				default:
				}
				select {
				case <-begun:
				case <-ctx.Done():
				}
			}, seen.failed)
		})
	}

	if s.role != newMember {
		start()
		k.Group("billing").AwaitFetching(t)
		if s.role == busyMember {
			k.Topic("orders").Produce(fk.V("during"))
			<-busy
		}
		time.Sleep(time.Second) // franz-go sends an extra heartbeat after it has joined
		heartbeats := k.Requests(fk.Heartbeat)
		heartbeats.AwaitCount(t, heartbeats.Count()+1)
		time.Sleep(s.phase)
	}
	wait := s.inject(k)
	close(begun)
	if s.role == newMember {
		start()
	}
	wait()
	time.Sleep(4 * time.Second) // the next heartbeat may be the first to notice
	k.Topic("orders").Produce(fk.V("after"))
	select {
	case <-recovered.Done():
	case <-time.After(2 * time.Minute):
		seen.failed("stuck")
	}
	time.Sleep(time.Second) // for its commit
	return seen.String()
}
