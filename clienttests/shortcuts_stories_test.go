package clienttests

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// storyPartitions is the size of each topic. One, two and three members get equal shares of it.
const storyPartitions = 6

// A groupStory is what an application does to one group. At its end, the remaining members close
// together and the group is deleted.
type groupStory struct {
	name string
	// regex and extends mean that the client must support regexes or a change of subscription.
	regex, extends bool
	play           func(*cast)
}

var groupStories = []groupStory{
	{name: "join", play: func(c *cast) {
		c.join(1)
		c.join(1)
	}},
	{name: "join and leave one by one", play: func(c *cast) {
		c.join(1)
		c.join(1)
		c.join(1)
		c.idle()
		c.leave(1)
		c.leave(1)
	}},
	{name: "start together", play: func(c *cast) {
		c.join(3)
	}},
	{name: "join and leave together", play: func(c *cast) {
		c.join(1)
		c.idle()
		c.join(2)
		c.idle()
		c.leave(2)
	}},
	{name: "close one after another", play: func(c *cast) {
		c.join(2)
		c.idle()
		for _, w := range c.open {
			c.err = errors.Join(c.err, w.close())
		}
		c.open = nil
	}},
	{name: "change subscriptions", extends: true, play: func(c *cast) {
		c.join(1)
		c.join(1)
		c.idle()
		c.extend(true)
		c.idle()
		c.extend(false)
	}},
	{name: "regex", regex: true, play: func(c *cast) {
		c.join(1)
		c.create("orders-1", "orders-2")
	}},
}

// cast is one run of a story. After a step has failed, the others do nothing.
type cast struct {
	k     *fakekafka.Cluster
	admin *kadm.Client
	start func(clientID string) (*worker, error)

	all, open  []*worker
	partitions int // of the subscribed topics
	err        error
}

// step makes a change and waits until the group has settled.
func (c *cast) step(name string, change func(context.Context) error) {
	if c.err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), stepLimit)
	defer cancel()
	err := change(ctx)
	if err == nil {
		err = c.settle(ctx)
	}
	if err != nil {
		c.err = fmt.Errorf("%s: %w", name, err)
	}
}

// settle waits until the members have equal shares of a stable group. Callbacks without partitions
// may still follow, so that must hold for a moment without a callback.
func (c *cast) settle(ctx context.Context) error {
	const quiet = 300 * time.Millisecond
	calls, since := "", time.Now()
	return await(ctx, "equal shares", func() bool {
		uneven := func(w *worker) bool { return w.has() != c.partitions/len(c.open) }
		if now := fmt.Sprint(c.calls()); now != calls || slices.ContainsFunc(c.open, uneven) || c.k.Group("billing").State().State != "Stable" {
			calls, since = now, time.Now()
		}
		return time.Since(since) >= quiet
	}, c.open...)
}

// join starts n members at once.
func (c *cast) join(n int) {
	c.step("join", func(context.Context) error {
		for range n {
			w, err := c.start(fmt.Sprint("member-", len(c.all)))
			if err != nil {
				return err
			}
			c.all, c.open = append(c.all, w), append(c.open, w)
		}
		return nil
	})
}

func (c *cast) leave(n int) {
	c.step("leave", func(context.Context) error { return c.closeLast(n) })
}

// closeLast closes the last n members at once.
func (c *cast) closeLast(n int) error {
	var closing sync.WaitGroup
	errs, stay := make([]error, n), len(c.open)-n
	for i, w := range c.open[stay:] {
		closing.Go(func() { errs[i] = w.close() })
	}
	closing.Wait()
	c.open = c.open[:stay]
	return errors.Join(errs...)
}

// idle lets the members reach their regular heartbeats. Its length varies by one of Kafka's intervals,
// because the outcome on Kafka depends on when in that interval the next change comes.
func (c *cast) idle() {
	c.step("idle", func(context.Context) error {
		time.Sleep(pastFirstHeartbeat + rand.N(5*time.Second))
		return nil
	})
}

// extend makes all members add or drop a second topic.
func (c *cast) extend(add bool) {
	c.step("subscribe", func(context.Context) (err error) {
		c.partitions = storyPartitions * len(topics("orders", add))
		for _, w := range c.open {
			err = errors.Join(err, w.extend(add))
		}
		return err
	})
}

// create creates topics one after another. The members' regex matches them.
func (c *cast) create(names ...string) {
	c.step("create", func(ctx context.Context) error {
		for _, name := range names {
			if _, err := c.admin.CreateTopic(ctx, storyPartitions, 1, nil, name); err != nil {
				return err
			}
			c.partitions += storyPartitions
		}
		return nil
	})
}

// finish closes the members, deletes the group, and returns what the application has seen.
func (c *cast) finish() string {
	c.err = errors.Join(c.err, c.closeLast(len(c.open)))
	ctx, cancel := context.WithTimeout(context.Background(), stepLimit)
	defer cancel()
	_, deleted := c.admin.DeleteGroup(ctx, "billing")
	return fmt.Sprintf("\t%s\n\tsteps: %v; deletion: %v", strings.Join(c.calls(), "\n\t"), c.err, deleted)
}

// calls returns a line for each member. The lines are sorted, because members that start together
// have no order.
func (c *cast) calls() (lines []string) {
	for _, w := range c.all {
		w.mu.Lock()
		lines = append(lines, strings.Join(w.calls, ", "))
		w.mu.Unlock()
	}
	slices.Sort(lines)
	return lines
}
