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
