package load

import (
	"fmt"
	"log/slog"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

// keepRecords removes Kafka's default time limit from a topic that is about to be loaded. Seed
// files often have old timestamps, and a data directory outlives seven days.
func keepRecords(topic *fakekafka.TopicHandle) error {
	if !hasDefaultTimeLimit(topic) {
		return nil
	}
	return topic.SetConfig("retention.ms", "-1")
}

func hasDefaultTimeLimit(topic *fakekafka.TopicHandle) bool {
	r := core.Of(topic).Retention(topic.Name())
	return r.Ms >= 0 && r.DefaultMs
}

// warnOfRetention warns if retention will delete a topic's records.
func warnOfRetention(topic *fakekafka.TopicHandle, log *slog.Logger) {
	warn := func(config string, limit int64) {
		if limit >= 0 {
			log.Warn(fmt.Sprintf("%s=%d will delete records of -load; set %[1]s=-1 on the topic to keep them", config, limit), "topic", topic.Name())
		}
	}
	r := core.Of(topic).Retention(topic.Name())
	warn("retention.ms", r.Ms)
	warn("retention.bytes", r.Bytes)
}

// reportSkipped logs that a stored topic is not loaded again. Loading the records that it has lost
// would make the groups that have processed them do so twice.
func reportSkipped(topic *fakekafka.TopicHandle, info fakekafka.TopicInfo, log *slog.Logger) {
	if slices.ContainsFunc(info.Partitions, func(p fakekafka.PartitionInfo) bool { return p.LogStart > 0 }) {
		log.Warn("-load skipped a topic that has lost records to retention, -max-memory or DeleteRecords; delete the topic and restart to load it again", "topic", info.Name)
		return
	}
	log.Info("-load skipped a topic that already has records in the data directory", "topic", info.Name)
	warnOfRetention(topic, log)
}
