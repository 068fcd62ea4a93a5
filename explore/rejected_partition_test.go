package explore_test

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
	"github.com/fakekafka/fakekafka/partitionlog"
)

const (
	rejectedPartition     = "rejected-partition:job/Produce/out#1"
	rejectedLastPartition = "rejected-last-partition:job/Produce/out#1"
)

// writer is a job without a client library. It describes each request as in "out-2 out-1".
type writer struct {
	acks       int16
	idempotent bool
	requests   func(run int) []string

	runs      int
	responses []string // of the latest run: the partitions that failed
	stored    string   // the partitions of its records
}

func always(requests ...string) func(int) []string { return func(int) []string { return requests } }

func (w *writer) request(text string, sequences map[string]int32) (*kmsg.ProduceRequest, error) {
	req := kmsg.NewPtrProduceRequest()
	req.Version, req.Acks, req.TimeoutMillis = 9, w.acks, 1000
	for name := range strings.FieldsSeq(text) {
		var options partitionlog.BatchOptions
		if w.idempotent {
			options = partitionlog.BatchOptions{Idempotent: true, ProducerID: 7, BaseSequence: sequences[name]}
			sequences[name]++
		}
		batch, err := partitionlog.BuildBatch([]partitionlog.Record{{Value: []byte(name)}}, options)
		if err != nil {
			return nil, err
		}
		topic, number, _ := strings.Cut(name, "-")
		partition, _ := strconv.Atoi(number)
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != topic {
			req.Topics = append(req.Topics, kmsg.ProduceRequestTopic{Topic: topic})
		}
		last := &req.Topics[len(req.Topics)-1]
		last.Partitions = append(last.Partitions, kmsg.ProduceRequestTopicPartition{Partition: int32(partition), Records: batch})
	}
	return req, nil
}

func (w *writer) run(ctx context.Context, p *fakekafka.Process) error {
	conn, err := p.DialContext(ctx, "tcp", p.Bootstrap())
	if err != nil {
		return err
	}
	defer conn.Close()
	sequences := map[string]int32{}
	for _, text := range w.requests(w.runs) {
		req, err := w.request(text, sequences)
		if err != nil {
			return err
		}
		if w.acks == 0 { // the next response shows that the broker has handled it
			_, _ = conn.Write(rawclient.Encode("job", req, 0))
			if _, err := rawclient.RoundTrip(conn, "job", new(kmsg.ApiVersionsRequest)); err != nil {
				w.responses = append(w.responses, "closed")
			}
			continue
		}
		resp, err := rawclient.RoundTrip(conn, "job", req)
		if err != nil {
			return err
		}
		var failed []string
		for _, t := range resp.(*kmsg.ProduceResponse).Topics {
			for _, p := range t.Partitions {
				if p.ErrorCode != 0 {
					failed = append(failed, fmt.Sprintf("%s-%d %s", t.Topic, p.Partition, fakekafka.ErrorCode(p.ErrorCode)))
				}
			}
		}
		w.responses = append(w.responses, strings.Join(failed, ", "))
	}
	return nil
}

func (w *writer) scenario() explore.Scenario {
	return explore.Scenario{
		Options: []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.Topic("audit", 2), fakekafka.Topic("out", 3)},
		Faults:  []explore.Kind{explore.RejectedPartition}, CoreOnly: true,
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			w.runs, w.responses = w.runs+1, nil
			k.Go("job", w.run).AwaitExit(t)
			var stored []string
			for _, topic := range []string{"audit", "out"} {
				info, err := k.Topic(topic).Describe()
				require.NoError(t, err)
				for i, p := range info.Partitions {
					for range p.LastStable {
						stored = append(stored, fmt.Sprint(topic, "-", i))
					}
				}
			}
			w.stored = strings.Join(stored, " ")
		},
	}
}

func TestRejectedPartitionFailsOneBatch(t *testing.T) {
	for name, c := range map[string]struct {
		writer    writer
		schedule  string
		responses []string
		stored    string
	}{
		"the lowest, once": {
			writer{acks: -1, requests: always("out-2 out-1", "out-2 out-1")}, rejectedPartition,
			[]string{"out-1 INVALID_RECORD", ""}, "out-1 out-2 out-2",
		},
		"the highest, once": {
			writer{acks: -1, requests: always("out-0 out-2 out-1", "out-2 out-1")}, rejectedLastPartition,
			[]string{"out-2 INVALID_RECORD", ""}, "out-0 out-1 out-1 out-2",
		},
		"the highest and then the lowest": {
			writer{acks: -1, requests: always("out-0 out-1", "out-0 out-1")}, rejectedLastPartition + ",rejected-partition:job/Produce/out#2",
			[]string{"out-1 INVALID_RECORD", "out-0 INVALID_RECORD"}, "out-0 out-1",
		},
		"of its own topic": {
			writer{acks: 1, requests: always("audit-0 audit-1 out-1 out-2")}, rejectedPartition,
			[]string{"out-1 INVALID_RECORD"}, "audit-0 audit-1 out-2",
		},
		"in the next request with several": {
			writer{acks: -1, requests: always("out-0", "out-0 out-1")}, rejectedPartition,
			[]string{"", "out-0 INVALID_RECORD"}, "out-0 out-1",
		},
		"beside a rejected write": {
			writer{acks: -1, requests: always("out-0 out-1", "out-0 out-1", "out-0 out-1")},
			"rejected-write:job/Produce/out#1,rejected-partition:job/Produce/out#2,rejected-partition:job/Produce/out#3",
			[]string{"out-0 INVALID_RECORD, out-1 INVALID_RECORD", "out-0 INVALID_RECORD", "out-0 INVALID_RECORD"}, "out-1 out-1",
		},
		"whose sequence number stays unused": {
			writer{acks: -1, idempotent: true, requests: always("out-0", "out-0 out-1", "out-0 out-1")}, rejectedPartition,
			[]string{"", "out-0 INVALID_RECORD", "out-0 OUT_OF_ORDER_SEQUENCE_NUMBER"}, "out-0 out-1 out-1",
		},
		"and closes the connection with acks=0": {
			writer{requests: always("out-0 out-1")}, rejectedPartition, []string{"closed"}, "out-1",
		},
	} {
		t.Run(name, func(t *testing.T) {
			explore.Replay(t, c.writer.scenario(), c.schedule)
			require.Equal(t, c.responses, c.writer.responses)
			require.Equal(t, c.stored, c.writer.stored)
		})
	}
}

// splitIn sends one request with two partitions, and two requests in the runs that split selects.
func splitIn(split func(run int) bool) *writer {
	return &writer{acks: -1, requests: func(run int) []string {
		if split(run) {
			return []string{"out-0", "out-1"}
		}
		return []string{"out-0 out-1"}
	}}
}

func TestRunWithoutSeveralPartitionsIsNoPass(t *testing.T) {
	w := splitIn(func(run int) bool { return run > 1 })
	r := explore.Search(t, w.scenario())
	require.Equal(t, "0 ["+rejectedPartition+" "+rejectedLastPartition+"]", fmt.Sprint(r.Passed, r.NotFired))
	require.Equal(t, "out-0 out-1", w.stored)
}

func TestRunWithoutSeveralPartitionsIsRepeated(t *testing.T) {
	w := splitIn(func(run int) bool { return run%4 != 1 })
	s := w.scenario()
	test := s.Test
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		test(t, k)
		require.Equal(t, "out-0 out-1", w.stored)
	}
	r := explore.Search(t, s)
	require.Len(t, r.Failures, 1)
	require.Equal(t, rejectedPartition, r.Failures[0].Schedule.String())
	require.True(t, r.Failures[0].Confirmed, r)
}
