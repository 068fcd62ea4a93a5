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
)

// defaultClient is a client library at its default settings, except that new groups start at the
// earliest offset. The group has the name of the topic.
type defaultClient struct {
	name string
	// produce writes one record for each key and closes its producer.
	produce func(ctx context.Context, addr, topic string, keys []string) error
	// consume runs a group member that commits what it reads. It closes the member when ctx ends.
	consume func(ctx context.Context, addr, topic string, handled func(key string)) error
}

// scenario is one broker with one topic and the members of one group.
type scenario struct {
	ctx         context.Context // ends on the first error of a member
	fail        context.CancelCauseFunc
	client      defaultClient
	addr, topic string
	partitions  int
	admin       *kadm.Client
	members     sync.WaitGroup
	handled     sync.Map // by key
}

// runScenario starts a broker, calls steps, and closes all members and the broker.
func runScenario(t Target, c defaultClient, partitions int, steps func(*scenario, Broker) error) error {
	s := &scenario{client: c, partitions: partitions, topic: fmt.Sprint("scenario-", time.Now().UnixNano())}
	b, err := t.Start(Opts{Topics: []Topic{{s.topic, partitions}}})
	if err != nil {
		return err
	}
	defer b.Close()
	s.addr = b.Addr()
	cl, err := newClient(kgo.SeedBrokers(s.addr))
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
	s.members.Go(func() {
		defer close(closed)
		err := s.client.consume(ctx, s.addr, s.topic, func(key string) { s.handled.Store(key, true) })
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
		case <-time.After(5 * time.Millisecond):
		}
	}
	return nil
}

// awaitMembers waits until the group is stable and n members own partitions.
func (s *scenario) awaitMembers(n int) error {
	return s.until(fmt.Sprint(n, " members"), func() bool {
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
	if err := s.client.produce(s.ctx, s.addr, s.topic, keys); err != nil {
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
func wholeTest(s *scenario, _ Broker) error {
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

// eachDefaultClient calls measure for the clients that -only selects.
func eachDefaultClient(measure func(defaultClient) error) error {
	var errs []error
	for _, c := range defaultClients {
		if !strings.Contains(c.name, cfg.only) {
			continue
		}
		if err := measure(c); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", c.name, err))
		}
	}
	return errors.Join(errs...)
}

// wWholeTest times a typical test from the start of the broker until everything is closed.
func wWholeTest(t Target) error {
	if !targetCaps(t.Name()).groups || !targetCaps(t.Name()).admin {
		return nil
	}
	return eachDefaultClient(func(c defaultClient) error {
		began := time.Now()
		if err := runScenario(t, c, 4, wholeTest); err != nil {
			return err
		}
		rec{"wholetest", t.Name()}.put(c.name, ms(time.Since(began)), "ms", 1)
		return nil
	})
}

// wIdleConsumers measures the CPU use of a broker process with ten consumers and no records.
func wIdleConsumers(t Target) error {
	if _, ok := t.(inprocTarget); ok || !targetCaps(t.Name()).groups || !targetCaps(t.Name()).admin {
		return nil
	}
	const consumers = 10
	return eachDefaultClient(func(c defaultClient) error {
		return runScenario(t, c, consumers, func(s *scenario, b Broker) error {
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
