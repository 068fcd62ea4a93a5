package clienttests

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// limit is the timeout for one scenario. Only a test that hangs reaches it. A story starts five
// JVMs, which takes 90 s beside other packages' tests on two cores.
const limit = 5 * time.Minute

// env is the broker that a test uses. It provides unique names, and an admin client that inspects
// and cleans up independently of the client under test.
type env struct {
	addr string
	adm  *kadm.Client
	ctx  context.Context // ends shortly before the test's limit
}

// broker returns the broker that FAKEKAFKA_BOOTSTRAP names. If the variable is not set, it starts a
// fakekafka broker for the duration of the test.
func broker(t *testing.T) *env {
	t.Helper()
	addr := os.Getenv("FAKEKAFKA_BOOTSTRAP")
	if addr == "" {
		addr = start(t)
	}
	cl, err := kgo.NewClient(kgo.SeedBrokers(addr), kgo.ClientID("clienttests"))
	require.NoError(t, err)
	t.Cleanup(cl.Close)
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	t.Cleanup(cancel)
	return &env{addr, kadm.NewClient(cl), ctx}
}

// topic returns a topic name that is unique to this test. The test must create the topic, which is
// deleted when the test ends.
func (e *env) topic(t *testing.T, prefix string) string {
	t.Helper()
	name := unique(t, prefix)
	have, err := e.adm.ListTopics(e.ctx, name)
	require.NoError(t, err)
	require.False(t, have.Has(name), "topic %s is on %s already: the tests touch only what they made", name, e.addr)
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		if _, err := e.adm.DeleteTopics(ctx, name); err != nil {
			t.Logf("topic %s was not deleted: %v", name, err)
		}
	})
	return name
}

// group returns a group name that is unique to this test. The group is deleted when the test ends.
func (e *env) group(t *testing.T, prefix string) string {
	name := unique(t, prefix)
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		if _, err := e.adm.DeleteGroups(ctx, name); err != nil {
			t.Logf("group %s was not deleted: %v", name, err)
		}
	})
	return name
}

func unique(t *testing.T, prefix string) string {
	test := strings.Map(func(r rune) rune {
		if r == '/' || r == '_' {
			return '-'
		}
		return r
	}, strings.TrimPrefix(t.Name(), "Test"))
	return fmt.Sprintf("%s-%s-%s", prefix, test, rand.Text()[:8])
}

// until calls ask until it returns nil. It polls because an external broker has no events to wait
// for. If the context ends first, it returns ask's last error.
func (e *env) until(ctx context.Context, ask func() error) error {
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for {
		err := ask()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w (%v)", err, context.Cause(ctx))
		case <-tick.C:
		}
	}
}

// awaitTopic waits until every partition has a leader that has opened its log.
func (e *env) awaitTopic(t *testing.T, topic string, partitions int) {
	t.Helper()
	require.NoError(t, e.until(e.ctx, func() error {
		offsets, err := e.adm.ListEndOffsets(e.ctx, topic)
		if err == nil {
			err = offsets.Error()
		}
		if err == nil && len(offsets[topic]) != partitions {
			err = fmt.Errorf("%d partitions are there, not %d", len(offsets[topic]), partitions)
		}
		return err
	}), "waiting for topic %s", topic)
}

// awaitMembers waits until the group is stable and n members hold partitions.
func (e *env) awaitMembers(ctx context.Context, group string, n int) error {
	return e.until(ctx, func() error {
		groups, err := e.adm.DescribeGroups(ctx, group)
		if err != nil {
			return err
		}
		g := groups[group]
		holding := 0
		for _, m := range g.Members {
			if a, ok := m.Assigned.AsConsumer(); ok {
				owned := 0
				for _, topic := range a.Topics {
					owned += len(topic.Partitions)
				}
				holding += min(1, owned)
			}
		}
		if g.State != "Stable" || holding != n {
			return fmt.Errorf("group %s is %s with %d members, %d of them with partitions; want Stable with %d (%v)", group, g.State, len(g.Members), holding, n, g.Err)
		}
		return nil
	})
}

// committed returns the group's committed offset of each partition.
func (e *env) committed(t *testing.T, group, topic string) map[int32]int64 {
	t.Helper()
	offsets, err := e.adm.FetchOffsets(e.ctx, group)
	require.NoError(t, err)
	require.NoError(t, offsets.Error())
	at := map[int32]int64{}
	for p, o := range offsets[topic] {
		at[p] = o.At
	}
	return at
}

// start starts fakekafka as a user's test would. The test fails if a client leaks a connection.
func start(t *testing.T) string { return fakekafka.Start(t, fakekafka.NoLeaks()).Bootstrap() }
