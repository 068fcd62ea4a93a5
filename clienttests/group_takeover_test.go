package clienttests

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

// A process with another client.id replaces a static member. DescribeGroups still shows the old
// client ID for a classic group, and a consumer group shows the new one. In both cases, the test's
// controls and waits apply to the member's current client.

func TestTakeOverByAnotherClient(t *testing.T) {
	t.Parallel()
	for _, kind := range lifeKinds() {
		t.Run(kind.name, func(t *testing.T) {
			t.Parallel()
			t.Run("the first was closed", func(t *testing.T) { takeOverOfClosed(newLife(t, kind, "orders-eu")) })
			// A consumer group rejects the second process until the first has left. Also,
			// librdkafka's Close may never return after the broker has fenced it.
			if kind.name == "franz-go cooperative-sticky" {
				t.Run("the first hangs", func(t *testing.T) { takeOverOfHanging(newLife(t, kind, "orders-eu")) })
			}
		})
	}
}

// joinAs starts a static member with the given instance ID.
func (l *life) joinAs(name, instance string) {
	l.Helper()
	w, err := l.kind.start(l.k.Bootstrap(), l.g.ID(), l.topic, name, instance)
	require.NoError(l, err)
	l.members[name] = w
}

// takenOver waits until the group has one member, whose current client has the ID by.
func (l *life) takenOver(by string) {
	l.Helper()
	l.g.AwaitOwner(l, "orders-eu", 0, by)
	l.g.AwaitStable(l, 1)
	l.g.AwaitFetching(l)
}

func takeOverOfClosed(l *life) {
	l.during(func() {
		l.joinAs("one", "pod-1")
		l.takenOver("one")
		l.leave("one")
		l.joinAs("two", "pod-1")
		l.takenOver("two")

		for _, name := range []string{"two", "pod-1"} {
			m, err := l.g.Member(name).State()
			require.NoError(l, err)
			require.Equal(l, "two", m.ClientID)
			require.Equal(l, l.described(), m.DescribedClientID)
			l.g.RequireOwner(l, "orders-eu", 0, name)
		}
		owner, _ := l.g.Owner("orders-eu", 0)
		require.Equal(l, "two", owner)
		require.Contains(l, l.g.Assignment(), "two")
		_, err := l.g.Member("one").State()
		require.ErrorContains(l, err, `has no member "one"`)
		ctx, cancel := context.WithTimeout(l.ctx, 10*time.Millisecond)
		defer cancel()
		err = l.g.Owned(ctx, "orders-eu", 0, "one")
		require.ErrorContains(l, err, "got: two (instance pod-1) owns it")
		require.Regexp(l, `\n    client "one" has been out of the group since .*; client "two" has replaced it: use the name "two"\n`, err.Error())

		require.NoError(l, l.g.Member("pod-1").Pause())
		require.NoError(l, l.g.Member("two").Resume())
		require.NoError(l, l.g.Member("two").Pause())
		require.NoError(l, l.k.FastForward(46*time.Second))
		l.g.AwaitStable(l, 0) // the pause applied to the new process
		require.NoError(l, l.g.Member("two").Resume())
		l.takenOver("two")
	})
	for _, e := range l.g.History() {
		if e.Kind == groups.EventReplaced {
			require.Equal(l, "two", e.ClientID)
		}
	}
	require.Contains(l, l.g.Timeline(), "pause of two")
}

// takeOverOfHanging creates a zombie. A pause of the first process stays with that process after
// the takeover, until the test resumes it.
func takeOverOfHanging(l *life) {
	l.joinAs("one", "pod-1")
	l.takenOver("one")
	require.NoError(l, l.g.Member("pod-1").Pause())
	l.joinAs("two", "pod-1")
	l.takenOver("two")
	require.Equal(l, "one", l.described())

	require.NoError(l, l.g.Member("pod-1").Pause(), "of two")
	require.NoError(l, l.g.Member("two").Resume())
	require.NoError(l, l.g.Member("pod-1").Resume(), "of one, which was paused under this name")
	require.NoError(l, (&env{}).until(l.ctx, func() error {
		if !slices.ContainsFunc(l.g.History(), func(e fakekafka.Event) bool { return e.Kind == "refused" && e.ClientID == "one" }) {
			return fmt.Errorf("one was refused nothing\n%s", l.g.Timeline())
		}
		return nil
	}))
	l.takenOver("two")
}

// described returns the member's client ID as an admin client sees it.
func (l *life) described() string {
	l.Helper()
	cl, err := kgo.NewClient(kgo.SeedBrokers(l.k.Bootstrap()), kgo.ClientID("admin"))
	require.NoError(l, err)
	defer cl.Close()
	if l.kind.protocol == fakekafka.Consumer {
		all, err := kadm.NewClient(cl).DescribeConsumerGroups(l.ctx, l.g.ID())
		require.NoError(l, err)
		require.Len(l, all[l.g.ID()].Members, 1)
		return all[l.g.ID()].Members[0].ClientID
	}
	all, err := kadm.NewClient(cl).DescribeGroups(l.ctx, l.g.ID())
	require.NoError(l, err)
	require.Len(l, all[l.g.ID()].Members, 1)
	return all[l.g.ID()].Members[0].ClientID
}
