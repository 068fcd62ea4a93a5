package shortcut_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// stableClassicGroup returns a shard with shortcuts and the stable group "g" of n members. It also
// returns their IDs and the time.
func stableClassicGroup(tb testing.TB, n int) (*groups.Shard, []string, time.Time) {
	cfg := groups.DefaultConfig()
	cfg.InitialRebalanceDelay, cfg.Prompt = 0, true
	s := groups.NewShard(cfg, groups.Deps{})
	return s, grouptest.FormClassicGroup(tb, s, n), grouptest.Start
}

// WaitLeft returns the remaining time of a long poll, and EndWait ends it.
func TestEndWaitEndsOneLongPoll(t *testing.T) {
	t.Parallel()
	s, ids, now := stableClassicGroup(t, 2)
	for i, id := range ids {
		s.Handle(now, groups.Command{Ticket: groups.Ticket(100 + i), Client: groups.Client{Software: "apache-kafka-java"}, Request: grouptest.Heartbeat(id)})
	}
	left, ok := s.WaitLeft(now.Add(time.Second), "g", 101)
	require.True(t, ok)
	require.Equal(t, 14*time.Second, left)
	for _, group := range []string{"g", "none"} {
		_, ok = s.WaitLeft(now, group, 7)
		require.False(t, ok)
		require.Empty(t, s.EndWait(now, group, 7))
	}
	fx := s.EndWait(now.Add(2*time.Second), "g", 101)
	require.Len(t, fx.Replies, 1)
	require.Equal(t, groups.Ticket(101), fx.Replies[0].Ticket)
	require.Equal(t, errcode.None, fx.Replies[0].Response.(*kmsg.HeartbeatResponse).ErrorCode)
	_, ok = s.WaitLeft(now, "g", 101)
	require.False(t, ok)
	_, ok = s.WaitLeft(now, "g", 100)
	require.True(t, ok, "the other long poll continues")
	require.Empty(t, s.EndWait(now, "g", 101), "a long poll ends only once")
}

// When the coordinator moves, each waiting request gets one response, in the order of arrival.
// Later calls do not respond again.
func TestUnloadRejectsLongPolls(t *testing.T) {
	t.Parallel()
	s, ids, now := stableClassicGroup(t, 40)
	s.Hold("h", groups.StepJoinBarrier)
	join := grouptest.Join("", nil)
	join.Group = "h"
	s.Handle(now, groups.Command{Ticket: 90, Client: groups.Client{ID: "h"}, Request: join})
	s.Tick(now)
	require.True(t, s.Held("h", groups.StepJoinBarrier))
	for i, id := range ids {
		require.Empty(t, s.Handle(now, groups.Command{Ticket: groups.Ticket(100 + i), Client: groups.Client{Software: "apache-kafka-java"}, Request: grouptest.Heartbeat(id)}).Replies)
	}
	replies := s.Unload(now).Replies
	require.Len(t, replies, 41)
	require.Equal(t, groups.Ticket(90), replies[0].Ticket)
	for i, r := range replies[1:] {
		require.Equal(t, groups.Ticket(100+i), r.Ticket)
		require.Equal(t, errcode.NotCoordinator, r.Response.(*kmsg.HeartbeatResponse).ErrorCode)
	}
	require.Empty(t, s.Unpark(now, 100))
	require.Empty(t, s.EndWait(now, "g", 100))
	require.Empty(t, s.Release(now, "h", groups.StepJoinBarrier).Replies)
}

// The Java consumer closes without LeaveGroup if it is static or part of Kafka Streams. kafka-go
// sends nothing on close until it has its heartbeat response.
func TestClosesUnheard(t *testing.T) {
	t.Parallel()
	s := groups.NewShard(groups.DefaultConfig(), groups.Deps{})
	classic := func(group, protocol string) {
		value := records.GroupValue{ProtocolType: "consumer", Generation: 1, Protocol: &protocol, StateTime: -1}
		for id, instance := range map[string]*string{"static": kmsg.StringPtr("one"), "dynamic": nil} {
			value.Members = append(value.Members, records.GroupMember{ID: id, InstanceID: instance, ClientID: id, SessionTimeout: 10_000})
		}
		s.Replay(0, groups.Record{Key: records.GroupKey{Group: group}.Encode(), Value: value.Encode()}, -1)
	}
	classic("range", "range")
	classic("streams", "stream")
	for id, instance := range map[string]*string{"static": kmsg.StringPtr("one"), "dynamic": nil} {
		s.Replay(1, groups.Record{Key: records.ConsumerKey(records.TypeConsumerMember, "consumer", id), Value: records.ConsumerMember{InstanceID: instance, Names: []string{"foo"}}.Encode()}, -1)
	}
	protocol := "range"
	kafkaGo := records.GroupValue{ProtocolType: "consumer", Generation: 1, Protocol: &protocol, StateTime: -1}
	for id, assignment := range map[string][]byte{"owner": []byte("\x00\x01\x00\x00\x00\x01\x00\x03foo\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\x00"), "standby": []byte("\x00\x01\x00\x00\x00\x00\x00\x00\x00\x00")} {
		kafkaGo.Members = append(kafkaGo.Members, records.GroupMember{ID: id, ClientID: id, SessionTimeout: 10_000, Subscription: []byte("\x00\x01\x00\x00\x00\x01\x00\x03foo\x00\x00\x00\x00"), Assignment: assignment})
	}
	s.Replay(0, groups.Record{Key: records.GroupKey{Group: "kafka-go"}.Encode(), Value: kafkaGo.Encode()}, -1)
	s.Replay(2, grouptest.OffsetRecord("simple", "foo", 0, 1, [16]byte{}), -1)
	s.Loaded(grouptest.Start)
	for _, tc := range []struct {
		group, member, software string
		want                    bool
	}{
		{"range", "static", "apache-kafka-java", true},
		{"range", "static", "Apache-Kafka-Java", true},
		{"range", "dynamic", "apache-kafka-java", false},
		{"range", "unknown", "apache-kafka-java", false},
		{"range", "static", "librdkafka", false},
		{"range", "static", "", false},
		{"streams", "static", "apache-kafka-java", true},
		{"streams", "dynamic", "apache-kafka-java", true},
		{"streams", "dynamic", "kgo", false},
		{"kafka-go", "owner", "", true},
		{"kafka-go", "standby", "", false},
		{"kafka-go", "unknown", "", false},
		{"kafka-go", "owner", "sarama", false},
		{"kafka-go", "owner", "apache-kafka-java", false},
		{"consumer", "static", "apache-kafka-java", true},
		{"consumer", "dynamic", "apache-kafka-java", false},
		{"consumer", "unknown", "apache-kafka-java", false},
		{"simple", "dynamic", "apache-kafka-java", false},
		{"none", "static", "apache-kafka-java", false},
	} {
		require.Equal(t, tc.want, s.ClosesUnheard(tc.group, tc.member, groups.Client{Software: tc.software}), "%+v", tc)
	}
}
