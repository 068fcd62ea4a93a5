//go:build long || e2e

package cli

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestGroupsShowsEachProtocol(t *testing.T) {
	t.Parallel()
	s := serve(t, "-topic", "orders:3", "-config", "group.streams.initial.rebalance.delay.ms=0")
	s.run(0, "a\nb\nc", "produce orders -partition 1")
	for protocol, opts := range map[string][]kgo.Opt{
		"classic":  {kgo.Balancers(kgo.RangeBalancer())},
		"consumer": {kgo.ServerSideBalancer()},
	} {
		cl := s.client(append(opts, kgo.ConsumerGroup(protocol), kgo.ConsumeTopics("orders"),
			kgo.ClientID("web\x1b[2J"), kgo.InstanceID("pod-1"), kgo.DisableAutoCommit())...)
		require.NoError(t, cl.CommitRecords(limited(t), cl.PollRecords(limited(t), 1).Records()...))
		offsets, err := s.admin().FetchOffsets(limited(t), protocol)
		require.NoError(t, err)

		out, _ := s.run(0, "", "groups "+protocol)
		require.Regexp(t, `pod-1 +\S+ +\w+ +orders 0-2\n`, out)
		require.Regexp(t, fmt.Sprintf(`\norders +1 +%d +3 +2 +web\\x1b\[2J\n`, offsets["orders"][1].At), out)
		require.NotContains(t, out, "\x1b")
		out, _ = s.run(0, "", "groups")
		require.Regexp(t, protocol+" +"+protocol+" +Stable +1 +2\n", out)
	}

	s.client(kgo.ShareGroup("jobs"), kgo.ConsumeTopics("orders"))
	require.Regexp(t, `(?s)PROTOCOL +share\n.*PARTITION +START +END`, s.awaitOutput("groups jobs", "orders 0-2"))

	none := []kmsg.TaskIDs{}
	_, err := s.client().Broker(1).Request(limited(t), &kmsg.StreamsGroupHeartbeatRequest{
		Group: "app", MemberID: "m", ActiveTasks: none, StandbyTasks: none, WarmupTasks: none,
		Topology: &kmsg.StreamsGroupHeartbeatRequestTopology{Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{
			{SubtopologyID: "0", SourceTopics: []string{"orders"}},
		}},
	})
	require.NoError(t, err)
	require.Regexp(t, `PROTOCOL +streams\n`, s.awaitOutput("groups app", "orders 0-2; active tasks 0_0 0_1 0_2"))
}

// awaitOutput repeats a command until its output has a text, and returns that output.
func (s *served) awaitOutput(line, text string) string {
	s.t.Helper()
	var out []byte
	for ctx := limited(s.t); !strings.Contains(string(out), text); {
		require.NoError(s.t, ctx.Err(), "%s", out)
		out, _ = s.command(line).Output()
	}
	return string(out)
}

func TestLastRecordsOfTransactions(t *testing.T) {
	t.Parallel()
	s := serve(t, "-topic", "t")
	cl := s.client(kgo.TransactionalID("tx"))
	for _, value := range []string{"a", "b", "c", "aborted", "open"} {
		require.NoError(t, cl.BeginTransaction())
		require.NoError(t, produce(t, cl, "t", value))
		if value != "open" {
			require.NoError(t, cl.EndTransaction(t.Context(), value != "aborted"))
		}
	}
	s.run(0, "withheld", "produce t")
	require.Equal(t, "c\naborted\nopen\nwithheld\n", s.consume("t -from -4"))
	require.Equal(t, "b\nc\n", s.consume("t -from -2 -committed"))
	out, _ := s.run(0, "", "topics t")
	require.Regexp(t, `START +STABLE +END +RECORDS +SIZE\n0 +1 +0 +8 +10 +6 `, out)

	follower, _ := s.follow("t -from -1 -committed -follow -count 3")
	require.NoError(t, cl.EndTransaction(t.Context(), kgo.TryCommit))
	printed, _ := io.ReadAll(follower.stdout)
	require.Equal(t, "c\nopen\nwithheld\n", string(printed))
}

func TestLastRecordsOfAFutureTopicAreAllNew(t *testing.T) {
	t.Parallel()
	s := serve(t)
	follower, _ := s.follow("t -from -1 -follow -count 1")
	s.run(0, "a\nb\nc\n", "produce t")
	printed, _ := io.ReadAll(follower.stdout)
	require.Equal(t, "a\n", string(printed))
}
