package report

import "github.com/fakekafka/fakekafka/internal/kafka/clientprofile"

// RemedyForNewPartitions says how a consumer finds new partitions sooner. library may be nil.
func RemedyForNewPartitions(library *clientprofile.Library) string {
	const forKafkaGo = "a kafka-go Reader needs WatchPartitionChanges"
	if library.Has(clientprofile.IgnoresNewTopics) {
		return forKafkaGo
	}
	remedy := "lower metadata.max.age.ms" + library.Spelling(clientprofile.Refresh)
	if library == nil { // kafka-go cannot be recognized if it has a client ID
		remedy += "; " + forKafkaGo
	}
	return remedy
}

// SlowCloseOfFranzGo explains a stop that waits for a franz-go client to leave its group.
const SlowCloseOfFranzGo = "franz-go's Close retries its last commit and its leave during an outage; " +
	"create the client with kgo.WithContext, and cancel that context when the grace period ends"

// The remedies for commits that move an offset back.
const (
	commitInOrder = "send the commits of a partition one at a time, and none below an earlier one; " +
		"a commit has the offset after the last finished record"
	commitOnlyOwned = "at a revocation, finish or drop the partition's work and forget its offset; " +
		"if the client reports no revocation, commit each batch only once"
)

// RejoinSooner is the remedy for a member whose work makes it miss a rebalance.
const RejoinSooner = "stop handling and retrying when a rebalance begins, take fewer records at a time, " +
	"or raise the rebalance timeout (max.poll.interval.ms)"
