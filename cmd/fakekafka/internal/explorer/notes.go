package explorer

import (
	"slices"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// blindSpots records which bugs the runs could not show.
type blindSpots struct {
	onePartition atomic.Bool // there is input, but no topic has records in several partitions
	offsetReset  atomic.Bool // a group was started at its input, whatever its own policy is
}

// noteInput looks at the topics before the workers start.
func (b *blindSpots) noteInput(k *fakekafka.Cluster, input map[string]int64) {
	spread := slices.ContainsFunc(k.Topics(), func(t fakekafka.TopicInfo) bool {
		filled := 0
		for _, p := range t.Partitions {
			if p.EndOffset > p.LogStart {
				filled++
			}
		}
		return input[t.Name] > 0 && filled > 1
	})
	b.onePartition.Store(len(input) > 0 && !spread)
}

// notes returns the lines for the report.
func (b *blindSpots) notes() (lines []string) {
	if b.onePartition.Load() {
		lines = append(lines, "the input has records in only one partition, so the search cannot find a commit that covers another partition's unhandled records; "+
			"load records with different keys into a topic with several partitions")
	}
	if b.offsetReset.Load() {
		lines = append(lines, "groups without a commit started at the first record; a worker with auto.offset.reset=latest, the default of most clients, "+
			"loses records if it crashes before its first commit; -offset-reset shows that")
	}
	return lines
}
