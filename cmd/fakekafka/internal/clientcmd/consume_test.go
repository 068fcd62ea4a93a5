package clientcmd

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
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
