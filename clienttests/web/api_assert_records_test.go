package web

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
)

func testMatches(t *testing.T, b *broker) {
	const a1, a2, b1 = `{"key":"a","value":"1"}`, `{"key":"a","value":"2"}`, `{"key":"b","value":"1"}`
	expect := func(kind string, records ...string) string {
		return fmt.Sprintf(`{"expect":%q,"records":[%s]}`, kind, strings.Join(records, ","))
	}
	for _, c := range []struct {
		kind     string
		bad, ok  []string
		produced []string
	}{
		{"in_order", []string{b1, a1, a2}, []string{a1, b1, a2}, []string{a1, b1, a2}},
		{"per_key", []string{a2, a1, b1}, []string{b1, a1, a2}, []string{a1, b1, a2}},
		{"any_order", []string{a1, a1, b1}, []string{a2, b1, a1}, []string{a1, b1, a2}},
		{"at_least_once", []string{a2}, []string{b1, a1}, []string{a1, b1, a1}},
		{"at_most_once", []string{a1}, []string{a1, a1, b1, a2}, []string{a1, b1, a1}},
	} {
		for _, verb := range []string{"wait", "check"} {
			topic := "topics/" + verb + "-" + c.kind
			b.post("topics", `{"name":"`+verb+"-"+c.kind+`"}`)
			b.post(topic+"/records", `{"records":[`+strings.Join(c.produced, ",")+`]}`)
			b.fails(topic+"/"+verb+"/matches", expect(c.kind, c.bad...), `wanted topic .* to hold.*"a"=`)
			b.fails(topic+"/check/no-more", "", `3 records.*"b"="1"`)
			b.passes(topic+"/"+verb+"/matches", expect(c.kind, c.ok...))
			b.passes(topic+"/check/no-more", "")
		}
	}

	// Each record matches once.
	b.post("topics/orders/records", `{"records":[`+a1+","+a2+","+a1+`]}`)
	first := `{"records":[` + a1 + `]}`
	require.Equal(t, `[["a","1",0]]`, b.passes("topics/orders/wait/matches", first).Get("records.#.[key,value,offset]").Raw)
	b.fails("topics/orders/wait/matches", first, `"a"="2"`)
	b.fails("topics/orders/wait/matches", `{"count":3}`, "3 records")
	require.Equal(t, "[1,2]", b.passes("topics/orders/wait/matches", `{"count":2}`).Get("records.#.offset").Raw)
	b.fails("topics/orders/wait/matches", `{"count":1}`, "1 record")
	b.fails("topics/missing/check/no-more", "", "missing")

	// The wait ends when a client writes the record, although its topic does not exist yet.
	producer := b.client(kgo.AllowAutoTopicCreation())
	producer.Produce(t.Context(), &kgo.Record{Topic: "later", Key: []byte("a"), Value: []byte("1")}, nil)
	b.passes("topics/later/wait/matches", first)
}

func testMatchers(t *testing.T, b *broker) {
	const (
		order    = `{"key":"k","value":{"id":9007199254740993,"paid":true},"headers":[{"key":"a","value":"1"},{"key":"b","value":null}],"timestamp":1000}`
		binary   = `{"key_base64":"/w==","value_base64":"AP8="}`
		null     = `{"value":null}`
		spaced   = `{"key":"{\"id\": 1.0}","value":"v"}`
		quoted   = `{"key":"\"k\"","value":"v"}`
		nullText = `{"key":"null","value":"v"}`
		empty    = `{"key":"","value":""}`
	)
	for _, c := range [][3]string{ // a record, a matcher that accepts it, and one that does not
		{order, `{}`, `{"partition":0}`},
		{order, `{"partition":1}`, `{"key":"other"}`},
		{order, `{"key":"k"}`, `{"key":null}`},
		{order, `{"timestamp":1000}`, `{"timestamp":0}`},
		{order, `{"json":{"paid":true, "id":9007199254740993}}`, `{"json":{"paid":true}}`},
		{order, `{"json_subset":{"id":9007199254740993}}`, `{"json_subset":{"id":9007199254740992}}`},
		{order, `{"key":"k","json_subset":{}}`, `{"key":"other","json_subset":{}}`},
		{order, `{"has_headers":[{"key":"a","value_base64":"MQ=="}]}`, `{"has_headers":[{"key":"a","value":"2"}]}`},
		{order, `{"headers":[{"key":"a","value":"1"},{"key":"b","value":null}]}`, `{"headers":[]}`},
		{spaced, `{"key_json":{"id":1}}`, `{"key":"{\"id\":1.0}"}`},
		{spaced, `{"key_json":{"id":1e0}}`, `{"key_json":{}}`},
		{quoted, `{"key_json":"k"}`, `{"key_json":"\"k\""}`},
		{order, `{"key":"k"}`, `{"key_json":"k"}`},
		{nullText, `{"key_json":null}`, `{"key":null}`},
		{null, `{"key":null}`, `{"key_json":null}`},
		{binary, `{"key_base64":"/w==","value_base64":"AP8="}`, `{"value_base64":""}`},
		{null, `{"key":null,"value":null,"headers":[]}`, `{"value":""}`},
		{null, `{"value":null}`, `{"key":""}`},
		{null, `{"key_base64":null,"value_base64":null}`, `{"value_base64":""}`},
		{binary, `{}`, `{"value_base64":null}`},
		{binary, `{}`, `{"key_base64":null}`},
		{empty, `{"key":"","value":""}`, `{"value":null}`},
		{empty, `{"key_base64":"","value_base64":""}`, `{"key":null}`},
		{`{"value":"null"}`, `{"json":null}`, `{"json":0}`},
	} {
		b.post("topics/orders/records", `{"records":[{"partition":1,`+c[0][1:]+`]}`)
		b.fails("topics/orders/check/matches", `{"records":[`+c[2]+`]}`, "wanted topic orders")
		b.passes("topics/orders/check/matches", `{"records":[`+c[1]+`]}`)
	}
}

func testMatchesInTransactions(t *testing.T, b *broker) {
	const want = `{"records":[{"value":"v"}]}`
	producer := b.client(kgo.TransactionalID("tx"), kgo.DefaultProduceTopic("orders"), kgo.TransactionTimeout(longTimeout))
	b.fails("transactions/tx/wait/state?state=Ongoing", "", "no such transactional ID")
	require.NoError(t, producer.BeginTransaction())
	require.NoError(t, producer.ProduceSync(t.Context(), kgo.StringRecord("v")).FirstErr())
	b.passes("transactions/tx/wait/state?state=Ongoing", "")
	require.NoError(t, producer.EndTransaction(t.Context(), kgo.TryAbort))
	b.passes("transactions/tx/wait/state?state=CompleteAbort", "")
	b.fails("transactions/tx/wait/state?state=CompleteCommit", "", "CompleteAbort")
	b.fails("topics/orders/wait/matches", want, "only the isolation read_uncommitted reads it")
	b.passes("topics/orders/check/no-more", "")
	b.fails("topics/orders/check/no-more?isolation=read_uncommitted", "", "aborted")
	require.Equal(t, "aborted", b.passes("topics/orders/wait/matches?isolation=read_uncommitted", want).Get("records.0.uncommitted").Str)
}

func testInvalidAssertions(t *testing.T, b *broker) {
	b.produceOrders(1, 1)
	const matches = "POST topics/orders/wait/matches"
	for _, c := range [][3]string{ // a request, its body, and a part of the error
		{matches, `{}`, "no records"},
		{matches, `{"records":[]}`, "no records"},
		{matches, `{"records":[null]}`, "expected an object"},
		{matches, `{"records":[{"vaule":"v"}]}`, "unknown field"},
		{matches, `{"records":[{"value":"v","offset":7}]}`, "unknown field"},
		{matches, `{"records":[{"value":12}]}`, "string or null"},
		{matches, `{"records":[{"value":"1","json":1}]}`, "only one"},
		{matches, `{"records":[{"key":"a","key_base64":"YQ=="}]}`, "either key"},
		{matches, `{"records":[{"key":"1","key_json":1}]}`, "only one of key"},
		{matches, `{"records":[{"headers":[{"key":"a"}]}]}`, "a header needs"},
		{matches, `{"records":[{"has_headers":[{"key":"a","value":null}]}]}`, "cannot be null"},
		{matches, `{"records":[{"partition":-1}]}`, "at least 0"},
		{matches, `{"records":[{}` + strings.Repeat(",{}", 10_000) + `]}`, "at most 10000"},
		{matches, `{"expect":"per_key","records":[{}]}`, "needs its key"},
		{matches, `{"expect":"sorted","records":[{}]}`, "in_order"},
		{matches, `{"count":0}`, "from 1"},
		{matches, `{"count":1,"records":[{}]}`, "either count"},
		{matches + "?truncate=0", `{"count":1}`, "truncate"},
		{"POST topics/orders/check/matches", `{"count":1}`, "only wait"},
		{"GET groups/g/wait/committed?topic=orders&offset=1", "", "partition is required"},
		{"GET groups/g/check/owner?topic=orders&partition=0", "", "member is required"},
		{"GET groups/g/check/archived?topic=orders&partition=0&offsets=1,-2", "", "comma-separated"},
		{"GET groups/g/check/archived?topic=orders&partition=0&offsets=1&offsets=2", "", "offsets once"},
		{"GET groups/g/check/committed?topic=orders&partition=0&partition=1&offset=1", "", "partition once"},
		{"GET wait/requests?api=Produce&client=a&client=b", "", "client once"},
		{"GET transactions/tx/wait/state?state=Empty&state=Ongoing", "", "state once"},
		{matches, `{"records":[{"value_base64":"?"}]}`, "base64 string"},
		{"GET groups/g/check/sticky?topic=orders", "", "unknown parameter"},
		{"POST groups/g/check/assignment", `{}`, "no assignment"},
		{"POST groups/g/handled", `{"topic":"orders","offset":1}`, "name the record"},
		{"GET transactions/tx/wait/state?state=Done", "", "CompleteCommit"},
		{"GET wait/requests?api=Consume", "", "unknown API"},
		{"GET wait/idle?timeout=1h", "", "at most 10m"},
		{"POST faults", `{"group":"g","step":"Dance","action":"hold"}`, "JoinBarrier"},
		{"POST faults", `{"group":"g","step":"Sync","action":"drop"}`, "no other field"},
		{"POST faults", `{"step":"Sync","action":"hold"}`, "no other field"},
		{"POST faults", `{"api":"Produce","action":"hold","times":0}`, "times must be"},
	} {
		method, path, _ := strings.Cut(c[0], " ")
		require.Contains(t, b.send(400, method, path, c[1]), c[2], "%s %.100s", c[0], c[1])
	}
	b.passes("check/faults", "")
	b.fails("topics/orders/check/no-more", "", "order-1") // no rejected request has matched it
}
