package clientcmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/page/cursor"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// output returns the standard output of a command that must succeed.
func (f fixture) output(t *testing.T, line string) string {
	t.Helper()
	out, _, err := f.run(t, "", line)
	require.NoError(t, err, line)
	return out
}

func TestConsumeLastRecords(t *testing.T) {
	t.Parallel()
	f := start(t, fakekafka.Topic("t", 3, fakekafka.With("cleanup.policy", "compact,delete")))
	topic := f.Topic("t")
	for partition, keys := range []string{"abcddd", "wxyz"} {
		for offset, key := range strings.Split(keys, "") {
			require.NoError(t, topic.Produce(fakekafka.KV(key, fmt.Sprint(key, offset)).On(int32(partition))))
		}
	}
	require.NoError(t, topic.Compact())
	require.NoError(t, topic.DeleteRecords(1, 2))
	for flags, want := range map[string]string{
		"-1":                   "d5 z3",
		"-3":                   "b1 c2 d5 y2 z3",
		"-5":                   "a0 b1 c2 d5 y2 z3",
		"-9223372036854775807": "a0 b1 c2 d5 y2 z3",
		"-0":                   "a0 b1 c2 d5 y2 z3",
		"-3 -count 2":          "b1 c2",
		"-1 -partition 1":      "z3",
		"-1 -partition 2":      "",
		"-3 -search 2":         "c2 y2",
	} {
		require.Equal(t, strings.Fields(want), strings.Fields(f.output(t, "consume t -from "+flags)), flags)
	}
	out, notes, err := f.run(t, "", "consume t -from -3 -search a0")
	require.NoError(t, err)
	require.Empty(t, out)
	require.Contains(t, notes, "only the last 3 records of each partition")

	for query, status := range map[string]int{
		"wait/records?offset=-1&count=2&timeout=0s": http.StatusOK,
		"wait/records?offset=-1&count=3&timeout=0s": http.StatusConflict,
		"records?offset=-1&order=newest":            http.StatusBadRequest,
		"records?offset=-9223372036854775808":       http.StatusBadRequest,
	} {
		response, err := http.Get("http://" + f.addr + "/api/v1/topics/t/" + query)
		require.NoError(t, err)
		response.Body.Close()
		require.Equal(t, status, response.StatusCode, query)
	}
}

func TestLastRecordsSpanPages(t *testing.T) {
	t.Parallel()
	f, last := start(t), strings.Repeat("new\n", pageSize+1)
	_, _, err := f.run(t, "old\n"+last, "produce t")
	require.NoError(t, err)
	require.Equal(t, last, f.output(t, fmt.Sprint("consume t -from -", pageSize+1)))
}

func TestSearchPrintsEscapedJSONUnchanged(t *testing.T) {
	t.Parallel()
	f, value := start(t), `{"name": "Zo\u00eb"}`+"\n"
	_, _, err := f.run(t, value+"other", "produce t")
	require.NoError(t, err)
	require.Equal(t, value, f.output(t, "consume t -search Zoë"))
}

// interrupter is a standard output that calls a function before it accepts each page.
type interrupter struct {
	bytes.Buffer
	before func(page int)
	pages  int
}

func (w *interrupter) Write(b []byte) (int, error) {
	w.pages++
	w.before(w.pages)
	return w.Buffer.Write(b)
}

// consumeDuring returns the values and the notes of a consume that must succeed.
func (f fixture) consumeDuring(t *testing.T, line string, before func(page int)) (values []string, notes string, err error) {
	t.Helper()
	out, stderr, c := &interrupter{before: before}, new(strings.Builder), Lookup("consume")
	require.NoError(t, c.Parse(strings.Fields(line)))
	err = c.Run(t.Context(), Env{nil, out, stderr, func(string) string { return "" }, f.addr, f.defaultBootstrap})
	return strings.Fields(out.String()), stderr.String(), err
}

// numbered returns n records whose values are a prefix and a number, and those values.
func numbered(prefix string, n int) (records []fakekafka.Record, values []string) {
	for i := range n {
		values = append(values, fmt.Sprint(prefix, i))
		records = append(records, fakekafka.KV(values[i], values[i]).On(0))
	}
	return records, values
}

func TestConsumeStopsAtTheEndThatItFound(t *testing.T) {
	t.Parallel()
	const stored = 2*pageSize + 500
	records, values := numbered("v", stored)
	later, _ := numbered("v-later", 2*pageSize)
	for flags, want := range map[string][]string{
		"":             append(values[:stored:stored], "v-committed", "v-aborted"),
		"-committed":   append(values[:stored:stored], "v-committed"),
		"-search v-":   {"v-committed", "v-aborted"},
		"-partition 0": values,
		"-partition 2": {},
		"-count 9999":  append(values[:stored:stored], "v-committed", "v-aborted"),
		"-count 1500":  values[:1500],
		"-from 1000":   values[1000:],
		"-from -1200":  append(values[stored-1200:stored:stored], "v-committed", "v-aborted"),
	} {
		// Partition 1 ends with a marker, and partition 2 is empty, so no record shows their ends.
		f := start(t, fakekafka.Topic("t", 3))
		topic, meta := f.Topic("t"), core.Of(f.Cluster).Embedded().Meta
		require.NoError(t, topic.Produce(records...))
		for i, value := range []string{"v-committed", "v-aborted"} {
			record := partitionlog.Record{Value: []byte(value), Timestamp: f.Now().UnixMilli()}
			require.NoError(t, meta.ProduceInTransaction("t", 1, record, i == 0))
		}
		got, notes, err := f.consumeDuring(t, "t "+flags, func(page int) {
			require.Less(t, page, 10, "the producer is faster than consume")
			require.NoError(t, topic.AddPartitions(1))
			require.NoError(t, topic.Produce(later...))
			require.NoError(t, topic.Produce(fakekafka.V("v-later").On(2), fakekafka.V("v-later").On(3)))
		})
		require.NoError(t, err, flags)
		require.Equal(t, want, got, flags)
		require.NotContains(t, notes, "warning", flags)
	}
}

func TestConsumeReadsPagesOfACompactedTopic(t *testing.T) {
	t.Parallel()
	f := start(t, fakekafka.Topic("t", 1, fakekafka.With("cleanup.policy", "compact,delete")))
	records, values := numbered("v", 3*pageSize)
	topic := f.Topic("t")
	require.NoError(t, topic.Produce(records...))
	require.NoError(t, topic.Produce(records[500:1500]...))
	require.NoError(t, topic.Compact())
	require.NoError(t, topic.DeleteRecords(0, 100))
	got, notes, err := f.consumeDuring(t, "t", func(int) {})
	require.NoError(t, err)
	require.Equal(t, slices.Concat(values[100:500], values[1500:], values[500:1500]), got)
	require.Empty(t, notes)
}

func TestConsumeFailsIfRecordsWereDeletedMeanwhile(t *testing.T) {
	t.Parallel()
	records, values := numbered("v", 3*pageSize)
	for _, deleted := range []int{pageSize, pageSize + 1, len(records)} {
		f := start(t, fakekafka.Topic("t", 1))
		require.NoError(t, f.Topic("t").Produce(records...))
		got, notes, err := f.consumeDuring(t, "t", func(int) { require.NoError(t, f.Topic("t").DeleteRecords(0, int64(deleted))) })
		require.Equal(t, slices.Concat(values[:pageSize], values[deleted:]), got)
		if deleted == pageSize { // all of those were printed
			require.NoError(t, err)
			require.Empty(t, notes)
		} else {
			require.ErrorContains(t, err, "the output is incomplete, because records of partition 0 of t were deleted")
		}
	}
}

func TestConsumeNamesEachPartitionThatLostRecords(t *testing.T) {
	t.Parallel()
	for _, flags := range []string{"", fmt.Sprint("-follow -count ", pageSize+1)} {
		f := start(t, fakekafka.Topic("t", 3))
		require.NoError(t, f.Topic("t").Produce(slices.Repeat([]fakekafka.Record{fakekafka.V("v")}, 6*pageSize)...))
		_, _, err := f.consumeDuring(t, "t "+flags, func(int) {
			for partition := range int32(3) {
				require.NoError(t, f.Topic("t").DeleteRecords(partition, 2*pageSize-1))
			}
		})
		require.ErrorContains(t, err, "records of partitions 0-2 of t were deleted", flags)
	}
}

func TestConsumeFailsIfAPartitionHasUnreadableRecords(t *testing.T) {
	t.Parallel()
	f := start(t, fakekafka.Brokers(3), fakekafka.Topic("t", 3))
	produce := func() {
		require.NoError(t, f.Topic("t").Produce(fakekafka.V("a").On(0), fakekafka.V("b").On(1), fakekafka.V("c").On(2)))
	}
	produce()
	require.NoError(t, f.Broker(2).Stop())
	require.Len(t, f.output(t, "consume t"), 3*2, "a partition without a leader can be whole")

	produce()
	for _, flags := range []string{"", "-committed", "-from -1", "-partition 1", "-count 6", "-follow -timeout 10ms"} {
		f.fails(t, "consume t "+flags, "too few replicas have the newest records of partition 1 of t;")
	}
	out, _, _ := f.run(t, "", "consume t")
	require.Len(t, out, 5*2)
	require.Len(t, f.output(t, "consume t -partition 2"), 2*2)
	require.Len(t, f.output(t, "consume t -count 5"), 5*2)

	require.NoError(t, f.Broker(2).Start())
	require.Len(t, f.output(t, "consume t"), 6*2)
}

func TestSnapshotNoticesTruncation(t *testing.T) {
	t.Parallel()
	endingAt := func(end int) (info topicInfo) {
		require.NoError(t, json.Unmarshal(fmt.Appendf(nil, `{"name":"t","partitions":[{"end_offset":%d}]}`, end), &info))
		return info
	}
	s := newSnapshot(endingAt(9), false)
	from := cursor.Cursor{Positions: []cursor.Position{{Offset: 5}}}.String()
	require.Empty(t, s.lostBefore(new(page), from, endingAt(9)))
	require.Equal(t, []int32{0}, s.lostBefore(new(page), from, endingAt(8)))
}
