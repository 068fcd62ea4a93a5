package fakekafka_test

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
)

func advertisedRange(t *testing.T, k *fk.Cluster, api fk.API) string {
	for _, a := range dialRaw(t, k, "c").Do(&kmsg.ApiVersionsRequest{}).(*kmsg.ApiVersionsResponse).ApiKeys {
		if fk.API(a.ApiKey) == api {
			return fmt.Sprintf("%d-%d", a.MinVersion, a.MaxVersion)
		}
	}
	return "none"
}

func TestOldRequestVersionsAreServedOnlyBefore40(t *testing.T) {
	t.Parallel()
	create := &kmsg.CreateTopicsRequest{TimeoutMillis: 1000, Topics: []kmsg.CreateTopicsRequestTopic{{Topic: "o", NumPartitions: 1, ReplicationFactor: 1}}}
	for _, release := range []string{"2.8", "3.9"} {
		k := fk.Start(t, fk.Version(release))
		require.Equal(t, "0-7", advertisedRange(t, k, fk.CreateTopics))
		require.Zero(t, dialRaw(t, k, "c").Do(create).(*kmsg.CreateTopicsResponse).Topics[0].ErrorCode)
	}
	for _, opts := range [][]fk.Option{nil, {fk.Version("4.0")}, {fk.MaxVersion(fk.Fetch, 12)}} {
		k := fk.Start(t, opts...)
		require.Equal(t, "2-7", advertisedRange(t, k, fk.CreateTopics))
		dialRaw(t, k, "c").requireDisconnect(create)
	}
}

func TestMaxVersionMaySelectAnOldRequestVersion(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.MaxVersion(fk.OffsetCommit, 1), fk.Version("3.9"))
	require.Equal(t, "0-1", advertisedRange(t, k, fk.OffsetCommit))

	_, err := fk.New(fk.MaxVersion(fk.OffsetCommit, 1), fk.Version("4.0"))
	require.ErrorContains(t, err, "MaxVersion(OffsetCommit, 1): the oldest version that is served is 2")
	_, err = fk.New(fk.MaxVersion(fk.Fetch, 3), fk.Version("3.9"))
	require.ErrorContains(t, err, "MaxVersion(Fetch, 3): the oldest version that is served is 4")
}

func TestUnservedOldRequestsNameTheClientSetting(t *testing.T) {
	t.Parallel()
	var log brokertest.LogBuffer
	k := fk.Start(t, fk.Version("3.9"), fk.Topic("o", 1), fk.WaitLimit(10*time.Millisecond), fk.Logger(slog.New(slog.NewTextHandler(&log, nil))))
	dialRaw(t, k, "producer").requireDisconnect(versioned(produceTo(t, "o", 0), 2))
	dialRaw(t, k, "consumer").requireDisconnect(versioned(kmsg.NewPtrFetchRequest(), 3))
	dialRaw(t, k, "monitor").Do(&kmsg.OffsetFetchRequest{Group: "g"})

	group := failure(t, func(tb testing.TB) { k.Group("g").AwaitStable(tb, 1) })
	records := failure(t, func(tb testing.TB) { k.Topic("o").AwaitRecords(tb, fk.InOrder(fk.V("x"))) })
	k.Close() // flushes the log
	for _, text := range []string{group, records, log.String()} {
		require.Regexp(t, `producer.* sent Produce v2, which uses message format v0 or v1.*Config\.Version`, text)
		require.Regexp(t, `consumer.* sent Fetch v3, which uses message format v0 or v1.*api_version`, text)
		require.Regexp(t, `monitor.* sent OffsetFetch v0, which keeps offsets in ZooKeeper`, text)
	}
}

func TestOldProduceNamesNoSettingThatCannotHelp(t *testing.T) {
	t.Parallel()
	for _, release := range []string{"3.9", "4.3"} {
		for client, mayHaveSetting := range map[string]bool{"app@host (github.com/segmentio/kafka-go)": false, "app": true} {
			k := fk.Start(t, fk.Version(release), fk.Topic("o", 1))
			dialRaw(t, k, client).requireDisconnect(versioned(produceTo(t, "o", 0), 2))
			require.Len(t, k.Diagnoses(), 1)
			text := k.Diagnoses()[0].Message
			require.Contains(t, text, "no setting of fakekafka enables its message format")
			if mayHaveSetting {
				require.Regexp(t, `if the client has a setting.*api.version.request=true`, text)
			} else {
				require.NotContains(t, text, "Config.Version")
			}
		}
	}
}

// ListOffsets v0 selects segments by the time of their last append.
func TestListOffsetsV0ByTime(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Version("3.9"), fk.Topic("o", 1, fk.With("segment.ms", "1000")))
	start := k.Now()
	for range 3 {
		require.NoError(t, k.Topic("o").Produce(fk.V("x")))
		require.NoError(t, k.FastForward(time.Hour))
	}
	for after, want := range map[time.Duration][]int64{-time.Second: nil, 90 * time.Minute: {1, 0}, 4 * time.Hour: {3, 2, 1, 0}} {
		req := &kmsg.ListOffsetsRequest{ReplicaID: -1, Topics: []kmsg.ListOffsetsRequestTopic{{
			Topic: "o", Partitions: []kmsg.ListOffsetsRequestTopicPartition{{Timestamp: start.Add(after).UnixMilli(), MaxNumOffsets: 10}},
		}}}
		require.Equal(t, want, dialRaw(t, k, "c").Do(req).(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0].OldStyleOffsets, after)
	}
}

func TestListOffsetsV0LimitsRepeatedPartitions(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Version("3.9"), fk.Topic("o", 1))
	req := &kmsg.ListOffsetsRequest{Topics: []kmsg.ListOffsetsRequestTopic{{Topic: "o", Partitions: make([]kmsg.ListOffsetsRequestTopicPartition, 11)}}}
	got := dialRaw(t, k, "c").Do(req).(*kmsg.ListOffsetsResponse).Topics[0].Partitions
	require.Zero(t, got[9].ErrorCode)
	require.Equal(t, fk.InvalidRequest, fk.ErrorCode(got[10].ErrorCode))
}

func TestRejectedApiVersionsIsInTheRequestLog(t *testing.T) {
	t.Parallel()
	for _, opt := range []fk.Option{fk.Version("3.6"), fk.MaxVersion(fk.ApiVersions, 2)} {
		k := fk.Start(t, opt)
		r := dialRaw(t, k, "app")
		r.Send(&kmsg.ApiVersionsRequest{Version: 4, ClientSoftwareName: "test", ClientSoftwareVersion: "1"})
		r.Skip() // the response has the format of v0
		r.Do(&kmsg.ApiVersionsRequest{Version: 2})
		require.Equal(t, 2, k.Requests(fk.ApiVersions).Count())
	}
}

// The member reconnects and repeats its commit about every second, as sarama does.
func TestUnservedCommitExtendsNoWaitAndWarnsOnce(t *testing.T) {
	t.Parallel()
	for name, version := range map[string]int16{"too old": 1, "too new": 8} {
		t.Run(name, func(t *testing.T) {
			var log brokertest.LogBuffer
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				k.Topic("orders").Produce(fk.V("a"))
				m := joinRaw(t, k, "billing", "worker")
				ctx, stop := context.WithCancel(t.Context())
				var worker sync.WaitGroup
				worker.Go(func() {
					for ; ctx.Err() == nil; time.Sleep(900 * time.Millisecond) {
						r := dialRaw(t, k, "worker")
						r.Do(&kmsg.HeartbeatRequest{Group: "billing", MemberID: m.id, Generation: m.generation})
						r.requireDisconnect(&kmsg.OffsetCommitRequest{Version: version, Group: "billing"})
					}
				})
				began := time.Now()
				text := failure(t, func(tb testing.TB) { k.Group("billing").AwaitLag(tb, 0) })
				took := time.Since(began)
				stop()
				worker.Wait()
				require.Equal(t, 10*time.Second, took)
				require.Contains(t, text, fmt.Sprint("OffsetCommit v", version))
				require.Contains(t, text, "not sending heartbeats; it has not reconnected since its request")
			}, fk.Topic("orders", 1), fk.MaxVersion(fk.OffsetCommit, 7), fk.Logger(slog.New(slog.NewTextHandler(&log, nil))))
			require.Equal(t, 1, strings.Count(log.String(), "level=WARN"), log.String())
		})
	}
}
