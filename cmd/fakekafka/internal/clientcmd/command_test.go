package clientcmd

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/web"
)

// The package clienttests/cli tests the commands through the binary, with a real client.

// fixture is a cluster whose page is at the commands' default address.
type fixture struct {
	*fakekafka.Cluster
	addr string
	env  map[string]string

	defaultBootstrap string // stands for localhost:9092
}

func start(t *testing.T, opts ...fakekafka.Option) fixture {
	k, err := fakekafka.New(opts...) // with Start, a rejected record would fail the test
	require.NoError(t, err)
	t.Cleanup(k.Close)
	page, err := web.Listen(k, "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(page.Close)
	return fixture{k, strings.TrimPrefix(page.URL(), "http://"), map[string]string{}, k.Bootstrap()}
}

func (f fixture) runWith(t *testing.T, stdin io.Reader, line string) (stdout, stderr string, err error) {
	var out, notes strings.Builder
	args := strings.Fields(line)
	c := Lookup(args[0])
	if err = c.Parse(args[1:]); err == nil {
		err = c.Run(t.Context(), Env{stdin, &out, &notes, func(name string) string { return f.env[name] }, f.addr, f.defaultBootstrap})
	}
	return out.String(), notes.String(), err
}

func (f fixture) run(t *testing.T, stdin, line string) (stdout, stderr string, err error) {
	return f.runWith(t, strings.NewReader(stdin), line)
}

func TestTheDefaultAddressIsNeverUsedSilently(t *testing.T) {
	t.Parallel()
	first, second := start(t, fakekafka.Topic("t", 1)), start(t, fakekafka.Topic("t", 1))
	_, notes, err := first.run(t, "a", "produce t")
	require.NoError(t, err)
	require.Equal(t, "fakekafka: produced 1 record to t on "+first.Bootstrap()+"\n", notes)

	first.env[bootstrapVariable] = second.Bootstrap()
	_, _, err = first.run(t, "rejected", "produce t")
	require.ErrorContains(t, err, "runs on "+first.Bootstrap())
	first.env[bootstrapVariable] = "other:1, PLAINTEXT://localhost:" + port(first.Bootstrap())
	_, _, err = first.run(t, "b", "produce t")
	require.NoError(t, err)

	first.env["FAKEKAFKA_HTTP_URL"] = "http://" + second.addr
	_, _, err = first.run(t, "c", "produce t")
	require.NoError(t, err)
	_, _, err = first.run(t, "d", "produce t -http "+port(first.addr))
	require.NoError(t, err)
	first.Topic("t").RequireRecords(t, fakekafka.InOrder(fakekafka.V("a"), fakekafka.V("b"), fakekafka.V("d")))
	first.Topic("t").RequireNoMore(t)
	second.Topic("t").RequireRecords(t, fakekafka.InOrder(fakekafka.V("c")))
}

// This test is not parallel, because another one could take the port that it closes.
func TestAddressWithoutTheAPI(t *testing.T) {
	f, other := start(t), httptest.NewServer(http.NotFoundHandler())
	defer other.Close()
	for _, address := range []string{f.Bootstrap(), other.URL} {
		_, _, err := f.run(t, "", "consume t -http "+address)
		require.ErrorContains(t, err, "not on the Kafka port")
	}
	other.Close()
	_, _, err := f.run(t, "", "consume t -http "+other.URL)
	require.ErrorContains(t, err, "no fakekafka is running at "+other.URL)
}

func TestProduceStopsExactlyAtAnInvalidRecord(t *testing.T) {
	t.Parallel()
	f := start(t)
	for i, c := range []struct{ flags, good, bad, message string }{
		{"-key-separator :", "k:v", "no key", "separator"},
		{"", "v", strings.Repeat("v", 1000), "max.message.bytes"},
		{"-json", `{"value":"v"}`, `{"value":"v","vaule":1}`, "vaule"},
		{"-json", `{"value":"v"}`, `{"value":"v","partition":1}`, "no partition 1"},
		{"-json -partitioner java", `{"value":"v"}`, `{"value":"v","value_schema":"s"}`, "no schema registry"},
	} {
		input := strings.Join([]string{c.good, "", c.good, c.bad, c.good}, "\n")
		for j, stdin := range []io.Reader{strings.NewReader(input), iotest.OneByteReader(strings.NewReader(input))} {
			topic := f.Topic(fmt.Sprint("t", i, "-", j))
			require.NoError(t, topic.Create(1, fakekafka.With("max.message.bytes", "500")))
			_, _, err := f.runWith(t, stdin, "produce "+topic.Name()+" "+c.flags)
			require.Regexp(t, "^line 4.*"+c.message+`.*\(produced 2 records to`, err)
			require.Len(t, topic.Records(), 2)
		}
	}
	for _, size := range []int{maxRecordJSON - 1, 2 * maxRecordJSON} {
		_, _, err := f.run(t, strings.Repeat("v", size), "produce large")
		require.ErrorContains(t, err, "line 1: the record exceeds")
	}
}

func TestOnlyANewTopicGrows(t *testing.T) {
	t.Parallel()
	f := start(t)
	slow := func(lines string) io.Reader { return iotest.OneByteReader(strings.NewReader(lines)) }
	_, _, err := f.runWith(t, slow(`{"partition":1,"value":"a"}`+"\n"+`{"partition":4,"value":"b"}`), "produce t -json")
	require.NoError(t, err)
	f.Topic("t").RequireRecords(t, fakekafka.AnyOrder(fakekafka.V("a").On(1), fakekafka.V("b").On(4)))
	_, _, err = f.runWith(t, slow(`{"partition":1,"value":"c"}`+"\n"+`{"partition":5,"value":"d"}`), "produce t -json")
	require.ErrorContains(t, err, "no partition 5")
	_, _, err = f.run(t, "v", "produce __consumer_offsets")
	require.Error(t, err)
	require.Len(t, f.Topics(), 1)
}

func TestPlainLines(t *testing.T) {
	t.Parallel()
	f := start(t, fakekafka.Topic("t", 1))
	_, _, err := f.run(t, "\ufeffa\t1\t2\r\n\r\n\t\xff\nb\t", `produce t -key-separator \t`)
	require.NoError(t, err)
	f.Topic("t").RequireRecords(t, fakekafka.InOrder(fakekafka.KV("a", "1\t2"), fakekafka.KV("", "\xff"), fakekafka.KV("b", "")))
	_, _, err = f.run(t, "\xff\xfea\x00", "produce t")
	require.ErrorContains(t, err, "UTF-16")
}

func TestManyRecordsKeepTheirOrder(t *testing.T) {
	t.Parallel()
	f := start(t)
	var lines strings.Builder
	for i := range maxBatchRecords + 1 {
		fmt.Fprintln(&lines, i)
	}
	_, _, err := f.run(t, lines.String(), "produce t")
	require.NoError(t, err)
	out, _, err := f.run(t, "", "consume t")
	require.NoError(t, err)
	require.Equal(t, lines.String(), out)
	out, _, _ = f.run(t, "", "consume t -count 1001")
	require.Equal(t, 1001, strings.Count(out, "\n"))
}

func TestProduceWarnings(t *testing.T) {
	t.Parallel()
	f := start(t, fakekafka.Topic("orders", 1), fakekafka.Topic("daily", 1, fakekafka.With("retention.ms", "86400000")))
	for _, c := range [][3]string{
		{"orders", `{"key":"k","value":"v"}`, "input for -json"},
		{"orders", "{\n}", "input for -json"},
		{"daily -json", `{"value":"v","timestamp":"2001-01-01T00:00:00Z"}`, "retention.ms"},
		{"daily -json", `{"value":"v","timestamp":0}`, "retention.ms"},
		{"orders -json", `{"payload":{"id":1},"value_schema_id":1}`, "no subject that encodes it"},
		{"ordres", "v", `created topic "ordres" with 1 partition; did you mean "orders"?`},
	} {
		_, notes, err := f.run(t, c[1], "produce "+c[0])
		require.NoError(t, err)
		require.Contains(t, notes, c[2])
	}
	_, notes, _ := f.run(t, `{"id":1,"value":2}`, "produce orders")
	require.NotContains(t, notes, "warning")
	_, notes, _ = f.run(t, `{"value":"v","timestamp":"2001-01-01T00:00:00Z"}`, "produce orders -json")
	require.NotContains(t, notes, "warning", "the default retention is lifted")

	_, _, err := start(t, fakekafka.AutoCreateTopics(false)).run(t, "v", "produce t")
	require.ErrorContains(t, err, "auto.create.topics.enable")
}

func TestTerminalGetsNoControlCharacters(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	p := newPrinter(Env{Stdout: &out}, format{})
	p.terminal = true
	require.NoError(t, p.print([]record{{pair: pair{ValueBase64: []byte("é\x1b[2J\xff")}}}, nil))
	require.Equal(t, `é\x1b[2J\xff`+"\n", out.String())
}

func TestParseStart(t *testing.T) {
	t.Parallel()
	now := time.UnixMilli(100_000_000).In(time.FixedZone("", 3600))
	for value, want := range map[string]string{
		"beginning": "", "end": "offset=end", "0": "offset=0", "1m": "time=99940000", "-1m": "time=99940000",
		"1970-01-01T00:00:01.5Z": "time=1500", "1970-01-01 01:01": "time=60000", "1970-01-02": "time=82800000",
		"-5": "offset=-5", "-0": "offset=-0",
	} {
		got, err := parseStart(value, now)
		require.NoError(t, err)
		require.Equal(t, want, got.Encode(), value)
	}
}

func TestInvalidArguments(t *testing.T) {
	t.Parallel()
	for line, message := range map[string]string{
		"produce": "needs a topic", "produce t a b": "at most one file", "produce -t orders": "without a flag", "produce t -b localhost": "-http",
		"produce t -header x": "NAME=VALUE", "produce t -partition -1": "counted from 0", "produce t -json -key-separator :": "key:FIELD",
		"produce t -http=": "expected a URL", "produce t -raw -value-schema s": "-raw", "produce ..": "not a valid topic",
		"consume a b": "one topic", "consume t -count 0": "1 or more", "consume t -count 99999999999999999999": "1 or more", "consume t -from -5.5": "an age",
		"consume t -from 1767366245000": "2026-01-02T15:04:05Z", "consume t -timeout 5": "30s", "consume t -json -key-separator :": "either",
	} {
		args := strings.Fields(line)
		require.ErrorContains(t, Lookup(args[0]).Parse(args[1:]), message, line)
	}
}
