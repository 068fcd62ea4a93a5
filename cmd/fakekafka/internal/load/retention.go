package load

import (
	"fmt"
	"log/slog"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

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
