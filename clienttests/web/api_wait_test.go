package web

import (
	"io"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"
	"github.com/twmb/franz-go/pkg/kgo"
)

func testSeek(t *testing.T, b *broker) {
	b.post("topics/orders/records", `{"records":[
		{"partition":0,"timestamp":1000,"value":1},{"partition":1,"timestamp":2000,"value":2},{"partition":0,"timestamp":3000,"value":3}]}`)
	for query, want := range map[string]string{
		"time=2000": "[2000,3000]", "time=2001": "[3000]", "time=3001": "[]", "time=-2": "[1000,2000,3000]", "time=-1": "[1000,2000,3000]",
		"time=1970-01-01T01:00:02+01:00": "[2000,3000]", "time=2000&partition=0": "[3000]",
		"time=2000&order=newest": "[2000,1000]", "time=1999&order=newest": "[1000]", "time=999&order=newest": "[]",
		"offset=end": "[]", "offset=end&order=newest": "[3000,2000,1000]",
	} {
		require.Equal(t, want, b.get("topics/orders/records?"+query, "records.#.timestamp"), query)
	}
}

// startWait sends a wait in the background. The result returns its response.
func (b *broker) startWait(path string) func() gjson.Result {
	done := make(chan []byte, 1)
	go func() {
		defer close(done)
		if response, err := http.Get(b.url + "/api/v1/" + path + "&timeout=1m"); err == nil {
			defer response.Body.Close()
			body, _ := io.ReadAll(response.Body)
			done <- body
		}
	}()
	b.send(409, "GET", path+"&timeout=20ms", "")
	return func() gjson.Result { return gjson.ParseBytes(<-done) }
}

func testWaitForRecords(t *testing.T, b *broker) {
	b.produceOrders(1, 2)
	require.Equal(t, `["order-2"]`, b.get("topics/orders/wait/records?search=order-2&timeout=0s", "records.#.key"))
	require.Contains(t, b.send(409, "GET", "topics/orders/wait/records?count=3&timeout=1ms", ""), "2 of 3")

	end := b.get("topics/orders/records?order=newest&limit=1", "resume")
	result := b.startWait("topics/orders/wait/records?count=2&search=new&cursor=" + end)
	for _, value := range []string{"new 1", "other", "new 2", "new 3"} {
		b.post("topics/orders/records", `{"records":[{"partition":1,"value":"`+value+`"}]}`)
	}
	page := result()
	require.Equal(t, `["new 1","new 2"]`, page.Get("records.#.value").Raw)
	require.Equal(t, `["new 3"]`, b.get("topics/orders/records?cursor="+page.Get("resume").Str, "records.#.value"))

	result = b.startWait("topics/later/wait/records?count=1")
	b.post("topics", `{"name":"later"}`)
	b.post("topics/later/records", `{"records":[{"value":"first"}]}`)
	page = result()
	require.Equal(t, `["first"]`, page.Get("records.#.value").Raw)

	wait := "topics/later/wait/records?cursor=" + page.Get("resume").Str
	result = b.startWait(wait)
	b.send(204, "DELETE", "topics/later", "")
	require.Regexp(t, "was deleted|no topic", result().Get("error").Str)
	b.post("topics", `{"name":"later"}`)
	require.Contains(t, b.send(410, "GET", wait, ""), "created again")
}

// A cursor must not pass records whose transaction can still commit.
func testFollowCommitted(t *testing.T, b *broker) {
	producer := b.client(kgo.TransactionalID("tx"), kgo.DefaultProduceTopic("orders"), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	require.NoError(t, producer.BeginTransaction())
	require.NoError(t, producer.ProduceSync(t.Context(), kgo.StringRecord("open")).FirstErr())
	b.post("topics/orders/records", `{"records":[{"partition":0,"value":"behind"}]}`)
	resume := b.get("topics/orders/records?isolation=read_committed", "resume")
	result := b.startWait("topics/orders/wait/records?isolation=read_committed&count=2&cursor=" + resume)
	require.NoError(t, producer.EndTransaction(t.Context(), kgo.TryCommit))
	require.Equal(t, `["open","behind"]`, result().Get("records.#.value").Raw)
}
