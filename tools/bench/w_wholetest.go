package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// defaultClient is a client library at its default settings or with its adapter. New groups start
// at the earliest offset. The group has the name of the topic.
type defaultClient struct {
	name string
	// produce writes one record for each key and closes its producer.
	produce func(ctx context.Context, to wiring, topic string, keys []string) error
	// consume runs a group member that commits what it reads. It closes the member when ctx ends.
	consume func(ctx context.Context, to wiring, id, topic string, handled func(key string)) error
}

// scenario is one broker with one topic and the members of one group.
type scenario struct {
	ctx        context.Context // ends on the first error of a member
	fail       context.CancelCauseFunc
	client     defaultClient
	wiring     wiring
	topic      string
	poll       time.Duration
	joined     int
	partitions int
	admin      *kadm.Client
	members    sync.WaitGroup
	handled    sync.Map // by key
}

// runScenario starts a broker, calls steps, and closes all members and the broker.
func runScenario(t Target, c defaultClient, m mode, topic string, partitions int, steps func(*scenario, Broker) error) error {
	s := &scenario{client: c, partitions: partitions, topic: topic, poll: time.Millisecond}
	o := Opts{Topics: []Topic{{s.topic, partitions}}, Memory: m == bubble}
	if m == bubble || faketime.Enabled {
		s.poll = 250 * time.Millisecond
	}
	// fakekafka sets its own KIP-848 interval. kfake's default of 5 s would dominate its row.
	if (m == adapter || m == bubble) && strings.HasPrefix(t.Name(), "kfake") {
		o.Configs = map[string]string{"group.consumer.heartbeat.interval.ms": "100"}
	}
	b, err := t.Start(o)
	if err != nil {
		return err
	}
	var closed func()
	s.wiring, closed = wire(b, m)
	defer closed()
	defer b.Close()
	cl, err := kgo.NewClient(s.wiring.franzOpts("admin")...)
	if err != nil {
		return err
	}
	defer cl.Close()
	s.admin = kadm.NewClient(cl)
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	s.ctx, s.fail = context.WithCancelCause(ctx)
	defer s.members.Wait()
	defer cancel()
	return steps(s, b)
}

// join starts a member. leave returns when its client is closed.
func (s *scenario) join() (leave func()) {
	ctx, cancel := context.WithCancel(s.ctx)
	closed := make(chan struct{})
	s.joined++
	id := fmt.Sprint("worker-", s.joined)
	s.members.Go(func() {
		defer close(closed)
		err := s.client.consume(ctx, s.wiring, id, s.topic, func(key string) { s.handled.Store(key, true) })
		if ctx.Err() == nil {
			s.fail(fmt.Errorf("a member stopped: %w", err))
		}
	})
	return func() { cancel(); <-closed }
}

// until polls, which is the one way to wait that works with every target.
func (s *scenario) until(what string, done func() bool) error {
	for !done() {
		select {
		case <-s.ctx.Done():
			return fmt.Errorf("waiting for %s: %w", what, context.Cause(s.ctx))
		case <-time.After(s.poll):
		}
	}
	return nil
}

// awaitMembers waits until the group is stable and n members own partitions.
func (s *scenario) awaitMembers(n int) error {
	return s.until(fmt.Sprint(n, " members"), func() bool {
		if s.client.name == kip848Client {
			groups, err := s.admin.DescribeConsumerGroups(s.ctx, s.topic)
			owners := 0
			for _, m := range groups[s.topic].Members {
				if len(m.Assignment) > 0 {
					owners++
				}
			}
			return err == nil && groups[s.topic].State == "Stable" && owners == n
		}
		groups, err := s.admin.DescribeGroups(s.ctx, s.topic)
		owners := 0
		for _, m := range groups[s.topic].Members {
			if a, ok := m.Assigned.AsConsumer(); ok && len(a.Topics) > 0 {
				owners++
			}
		}
		return err == nil && groups[s.topic].State == "Stable" && owners == n
	})
}

// roundTrip produces records and waits until the group has handled them.
func (s *scenario) roundTrip(prefix string) error {
	keys := make([]string, 10*s.partitions)
	for i := range keys {
		keys[i] = fmt.Sprint(prefix, i)
	}
	if err := s.client.produce(s.ctx, s.wiring, s.topic, keys); err != nil {
		return err
	}
	return s.until("the records "+prefix, func() bool {
		for _, key := range keys {
			if _, ok := s.handled.Load(key); !ok {
				return false
			}
		}
		return true
	})
}

// wholeTest consumes records, lets a second member join and leave, and consumes again.
func wholeTest(s *scenario, b Broker) error {
	// A test that states its members needs no initial rebalance delay. The other brokers have none.
	if own, ok := b.(fakekafkaBroker); ok && s.wiring.target != nil {
		if err := own.c.Group(s.topic).ExpectMembers(1); err != nil {
			return err
		}
	}
	s.join()
	if err := s.roundTrip("before"); err != nil {
		return err
	}
	leave := s.join()
	if err := s.awaitMembers(2); err != nil {
		return err
	}
	leave()
	return s.roundTrip("after")
}

// eachDefaultClient calls measure for the clients that -only selects. It matches CLIENT/MODE.
func eachDefaultClient(m mode, measure func(c defaultClient, topic string) error) error {
	var errs []error
	for _, c := range defaultClients {
		name := c.name + "/" + string(m)
		if !cfg.selects(name) || m == bubble && c.name == "confluent" {
			continue
		}
		if err := measure(c, fmt.Sprint("scenario-", time.Now().UnixNano())); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", name, err))
		}
	}
	return errors.Join(errs...)
}

// wWholeTest times a typical test from the start of the broker until everything is closed.
func wWholeTest(t Target) error {
	if isNull(t) {
		return nil
	}
	modes := []mode{defaults, adapter}
	if t.Name() == "fakekafka" || t.Name() == "kfake" {
		modes = append(modes, bubble)
	}
	var errs []error
	for _, m := range modes {
		errs = append(errs, eachDefaultClient(m, func(c defaultClient, topic string) (err error) {
			if ext, ok := t.(extTarget); ok && m == adapter && c.name == kip848Client {
				if err := shortenGroupIntervals(ext.addr, topic); err != nil {
					return err
				}
			}
			test := func() error { return runScenario(t, c, m, topic, 4, wholeTest) }
			began := faketime.RealNow()
			if m == bubble {
				err = inBubble(func() error {
					defer time.Sleep(2 * time.Minute) // as fakekafka.Bubble does, for goroutines that outlive Close
					return test()
				})
			} else {
				err = test()
			}
			if err == nil {
				rec{"wholetest", t.Name()}.put(c.name+"/"+string(m), ms(faketime.RealSince(began)), "ms", 1)
			}
			return err
		}))
	}
	return errors.Join(errs...)
}

// shortenGroupIntervals gives a KIP-848 group on Apache Kafka the interval of the adapter rows.
func shortenGroupIntervals(addr, group string) error {
	return setGroupConfig(addr, group, map[string]string{"consumer.heartbeat.interval.ms": "100", "consumer.assignment.interval.ms": "20"})
}

// wIdleConsumers measures the CPU use of a broker process with ten consumers and no records.
func wIdleConsumers(t Target) error {
	if _, ok := t.(inprocTarget); ok || isNull(t) {
		return nil
	}
	const consumers = 10
	return eachDefaultClient(defaults, func(c defaultClient, topic string) error {
		return runScenario(t, c, defaults, topic, consumers, func(s *scenario, b Broker) error {
			for range consumers {
				s.join()
			}
			if err := s.awaitMembers(consumers); err != nil {
				return err
			}
			time.Sleep(3 * time.Second) // measure the steady state
			m := startMeter(b)
			time.Sleep(time.Duration(cfg.n(10)) * time.Second)
			wall, _, server := m.stop()
			rec{"idleconsumers", t.Name()}.put(c.name, 1000*server.Seconds()/wall.Seconds(), "ms/s", consumers)
			return context.Cause(s.ctx)
		})
	})
}
