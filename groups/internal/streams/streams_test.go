package streams

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// wordCount has a stateless subtopology 0 and a stateful subtopology 1.
func wordCount() records.Topology {
	return records.Topology{Subtopologies: []records.Subtopology{
		{SubtopologyID: "0", SourceTopics: []string{"in"}, RepartitionSinkTopics: []string{"rep"}},
		{SubtopologyID: "1", RepartitionSourceTopics: []kmsg.TopicInfo{{Topic: "rep"}}, StateChangelogTopics: []kmsg.TopicInfo{{Topic: "log"}}},
	}}
}

func TestInvalidTopologies(t *testing.T) {
	for want, edit := range map[string]func(*records.Subtopology){
		"listed twice":      func(s *records.Subtopology) { s.SubtopologyID = "0" },
		"no source topics":  func(s *records.Subtopology) { s.RepartitionSourceTopics = nil },
		"negative":          func(s *records.Subtopology) { s.RepartitionSourceTopics[0].NumPartitions = -1 },
		"100000 partitions": func(s *records.Subtopology) { s.RepartitionSourceTopics[0].NumPartitions = math.MaxInt32 },
		"10000 topics":      func(s *records.Subtopology) { s.SourceTopics = make([]string, MaxTopics) },
		"out of range":      func(s *records.Subtopology) { s.CopartitionGroups = []records.Copartition{{SourceTopics: []int16{0}}} },
		"topics loop": func(s *records.Subtopology) {
			s.RepartitionSourceTopics[0].Topic, s.RepartitionSinkTopics = "loop", []string{"loop"}
		},
	} {
		topology := wordCount()
		edit(&topology.Subtopologies[1])
		require.ErrorContains(t, Resolve(topology, func(string) int32 { return 2 }).Invalid, want)
	}
}

func TestAssignmentIsValidBalancedAndSticky(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 0))
	for range 100 {
		partitions, standbys := 1+rng.IntN(9), rng.IntN(3)
		layout := Resolve(wordCount(), func(string) int32 { return int32(partitions) })
		var members []Member
		for range 20 {
			needed := 0 // the number of tasks that existing members may lose
			if i := rng.IntN(len(members) + 1); len(members) > 1 && i < len(members) && rng.IntN(3) == 0 {
				members = slices.Delete(members, i, i+1)
			} else {
				members = slices.Insert(members, i, Member{Process: fmt.Sprint(rng.IntN(4))})
				needed = 2 * partitions / len(members)
			}
			result := Assign(members, layout, standbys)
			requireValid(t, members, result, 2*partitions, standbys)
			for i, target := range result {
				needed -= len(members[i].Previous[Active].Without(target[Active]))
				members[i].Previous = target
			}
			require.GreaterOrEqual(t, needed, 0)
			require.Equal(t, result, Assign(members, layout, standbys))
		}
	}
}

func requireValid(t *testing.T, members []Member, result []Tasks, tasks, standbys int) {
	copies, byProcess := map[Task][2]int{}, map[string]Set{}
	for i, target := range result {
		require.InDelta(t, float64(tasks)/float64(len(members)), len(target[Active]), 0.999)
		if byProcess[members[i].Process] == nil {
			byProcess[members[i].Process] = Set{}
		}
		for role, set := range target {
			for task := range set {
				require.False(t, byProcess[members[i].Process].Has(task))
				n := copies[task]
				n[role]++
				copies[task], byProcess[members[i].Process][task] = n, 0
			}
		}
	}
	require.Len(t, copies, tasks)
	for task, n := range copies {
		require.Equal(t, map[string][2]int{"0": {1, 0}, "1": {1, min(standbys, len(byProcess)-1)}}[task.Subtopology], n)
	}
}

func TestStandbyTakesOver(t *testing.T) {
	task := Task{"1", 0}
	members := []Member{{Process: "a", Previous: Tasks{Standby: {task: 0}}}, {Process: "b"}, {Process: "c"}}
	require.True(t, Assign(members, Resolve(wordCount(), func(string) int32 { return 1 }), 1)[0][Active].Has(task))
}
