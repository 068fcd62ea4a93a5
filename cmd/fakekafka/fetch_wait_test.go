package main

import (
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// emptyFetchTime starts the CLI and returns how long it takes to respond to an empty fetch.
func emptyFetchTime(t *testing.T, wait time.Duration, flags ...string) time.Duration {
	t.Helper()
	c := start(t, append(flags, "-listen", "127.0.0.1:0", "-topic", "orders:1")...)
	defer c.finish()
	client := rawclient.Dial(t, c.ready(t), "test")
	defer client.Close()
	client.Timeout = time.Minute
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.ReplicaID, req.MinBytes, req.MaxWaitMillis = 12, -1, 1, int32(wait.Milliseconds())
	req.SessionEpoch = 0 // it opens a session, so the default cap applies
	partition := kmsg.NewFetchRequestTopicPartition()
	partition.PartitionMaxBytes = 1024
	req.Topics = []kmsg.FetchRequestTopic{{Topic: "orders", Partitions: []kmsg.FetchRequestTopicPartition{partition}}}
	began := time.Now()
	client.Do(req)
	return time.Since(began)
}

func TestMaxFetchWaitFlag(t *testing.T) {
	t.Parallel()
	const short = 200 * time.Millisecond
	require.Less(t, emptyFetchTime(t, time.Hour), time.Hour)
	require.Less(t, emptyFetchTime(t, time.Hour, "-kafka-timings", "-max-fetch-wait", "10ms"), time.Hour)
	require.GreaterOrEqual(t, emptyFetchTime(t, short, "-max-fetch-wait", "0"), short)
	require.GreaterOrEqual(t, emptyFetchTime(t, short, "-kafka-timings"), short)
	for _, bad := range []string{"50", "-1s", "1ns", ""} {
		var stderr brokertest.LogBuffer
		require.Equal(t, 2, run(t.Context(), []string{"-max-fetch-wait", bad}, io.Discard, &stderr))
		require.Contains(t, stderr.String(), "at least 1ms")
	}
}
