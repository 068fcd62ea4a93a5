package docs

import (
	"context"
	"crypto/rand"
	"fmt"
	"log"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// streamsArgument makes the test binary run streamsApp. The next argument is its bug.
const streamsArgument = "streams-app"

func TestMain(m *testing.M) {
	if len(os.Args) == 3 && os.Args[1] == streamsArgument {
		log.Fatal(streamsApp(context.Background(), os.Args[2] != fmt.Sprint(noCommit)))
	}
	m.Run()
}

// command replaces exec.Command, so that groups.md needs no Java. The tests in
// ../streams_group_test.go run Kafka Streams itself.
func (f *fixture) command(string, ...string) *exec.Cmd {
	return exec.Command(os.Args[0], streamsArgument, fmt.Sprint(f.bug))
}

// streamsApp is a minimal member of the streams group word-count. It reads the partitions of its
// active tasks.
func streamsApp(ctx context.Context, commits bool) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(os.Getenv("KAFKA_BOOTSTRAP_SERVERS")))
	if err != nil {
		return err
	}
	defer cl.Close()
	id := rand.Text()
	beat := &kmsg.StreamsGroupHeartbeatRequest{
		Group: "word-count", MemberID: id, ProcessID: &id, RebalanceTimeoutMillis: 60_000,
		ActiveTasks: []kmsg.TaskIDs{}, StandbyTasks: []kmsg.TaskIDs{}, WarmupTasks: []kmsg.TaskIDs{},
		Topology: &kmsg.StreamsGroupHeartbeatRequestTopology{
			Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{{
				SubtopologyID: "0", SourceTopics: []string{"words"},
				StateChangelogTopics: []kmsg.TopicInfo{{Topic: "word-count-changelog"}},
			}},
		},
	}
	// franz-go cannot route a streams heartbeat, so this finds the coordinator itself.
	coordinator, err := (&kmsg.FindCoordinatorRequest{CoordinatorKey: beat.Group}).RequestWith(ctx, cl)
	if err != nil {
		return err
	}
	var reading []int32
	for {
		resp, err := beat.RequestWith(ctx, cl.Broker(int(coordinator.NodeID)))
		if err != nil {
			return err
		}
		if err := kerr.ErrorForCode(resp.ErrorCode); err != nil {
			return err
		}
		beat.MemberEpoch, beat.Topology = resp.MemberEpoch, nil
		if resp.ActiveTasks != nil {
			beat.ActiveTasks, beat.StandbyTasks = resp.ActiveTasks, resp.StandbyTasks
			var active []int32
			for _, tasks := range resp.ActiveTasks {
				active = append(active, tasks.Partitions...)
			}
			cl.RemoveConsumePartitions(map[string][]int32{"words": reading})
			for _, p := range active {
				cl.AddConsumePartitions(map[string]map[int32]kgo.Offset{"words": {p: kgo.NewOffset().AtStart()}})
			}
			reading = active
		}

		poll, cancel := context.WithTimeout(ctx, 50*time.Millisecond)
		fetches := cl.PollFetches(poll)
		cancel()
		if commits && fetches.NumRecords() > 0 {
			if _, err := commitRequest(beat, fetches).RequestWith(ctx, cl); err != nil {
				return err
			}
		}
	}
}

func commitRequest(member *kmsg.StreamsGroupHeartbeatRequest, fetches kgo.Fetches) *kmsg.OffsetCommitRequest {
	req := &kmsg.OffsetCommitRequest{Group: member.Group, MemberID: member.MemberID, Generation: member.MemberEpoch}
	fetches.EachTopic(func(fetched kgo.FetchTopic) {
		topic := kmsg.OffsetCommitRequestTopic{Topic: fetched.Topic, TopicID: fetched.TopicID}
		fetched.EachRecord(func(r *kgo.Record) {
			topic.Partitions = append(topic.Partitions,
				kmsg.OffsetCommitRequestTopicPartition{Partition: r.Partition, Offset: r.Offset + 1, LeaderEpoch: r.LeaderEpoch})
		})
		req.Topics = append(req.Topics, topic)
	})
	return req
}
