package web

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
)

func writeFile(t *testing.T, path, content string) string {
	t.Helper()
	require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

// register adds a subject to the schema registry, on a new connection.
func (b *broker) register(subject string) {
	b.t.Helper()
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Post(b.registry+"/subjects/"+subject+"/versions", "application/json", strings.NewReader(`{"schema":"\"string\""}`))
	require.NoError(b.t, err)
	defer response.Body.Close()
	require.Equal(b.t, 200, response.StatusCode)
}

func testReset(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	b := start(t, "-brokers", "2", "-topic", "orders:2:2", "-schema-registry", "0",
		"-load", writeFile(t, filepath.Join(dir, "orders.jsonl"), `{"partition":0,"timestamp":1000,"value":"seed"}`),
		"-schema", writeFile(t, filepath.Join(dir, "users.avsc"), `"long"`))
	state := func() []string {
		return []string{
			b.get("cluster", "[addresses,paused_clients]"), b.get("topics", "topics.#.[name,partition_count,records]"),
			b.get("topics/orders/records", "records"), b.get("groups", "groups"), b.get("faults", "faults"),
			b.get("brokers", "brokers.#.[address,running]"), b.get("subjects", "[url,subjects]"),
		}
	}
	initial := state()
	for _, fault := range []string{"faults/1", "faults/2"} {
		b.passes("topics/orders/wait/matches", `{"records":[{"value":"seed"}]}`)
		b.register("other")
		consumer := b.consume("g", "a", startAtEnd())
		b.passes("groups/g/wait/fetching", "")
		b.fails("groups/g/check/nothing-skipped", "", "skipped were")
		consumer.Close()
		producer := b.client(kgo.TransactionalID("tx"), kgo.DefaultProduceTopic("orders"))
		require.NoError(t, producer.BeginTransaction())
		require.NoError(t, producer.ProduceSync(t.Context(), kgo.StringRecord("open")).FirstErr())
		producer.Close()
		b.post("topics", `{"name":"extra"}`)
		b.post("topics/orders/partitions", `{"count":3}`)
		require.Equal(t, fault, b.addFault(`{"api":"Produce","action":"hold"}`))
		b.post("clock/fast-forward", `{"duration":"1s"}`)
		b.act("brokers/2/stop")

		b.act("reset")
		require.Equal(t, initial, state())
		b.passes("check/faults", "")
		b.fails("groups/g/check/nothing-skipped", "", "no such group")
		b.fails("transactions/tx/wait/state?state=Ongoing", "", "no such transactional ID")
		b.fails("wait/requests?api=Produce", "", "no client sent any")
	}
}

func TestClientsKeepTheirSettingsAfterReset(t *testing.T) {
	t.Parallel()
	args := []string{"-topic", "orders:1", "-mtls", "-user", "alice:secret"}
	t.Run("generated CA", func(t *testing.T) { testSecureReset(t, start(t, args...)) })
	t.Run("kept CA", func(t *testing.T) { testSecureReset(t, start(t, append(args, "-tls-dir", t.TempDir())...)) })
}

func testSecureReset(t *testing.T, b *broker) {
	ca, err := os.ReadFile(filepath.Join(b.tlsDir, "ca.pem"))
	require.NoError(t, err)
	cert, err := tls.LoadX509KeyPair(filepath.Join(b.tlsDir, "client.pem"), filepath.Join(b.tlsDir, "client-key.pem"))
	require.NoError(t, err)
	config := &tls.Config{RootCAs: x509.NewCertPool(), Certificates: []tls.Certificate{cert}}
	require.True(t, config.RootCAs.AppendCertsFromPEM(ca))
	settings := []kgo.Opt{kgo.DialTLSConfig(config), kgo.SASL(plain.Auth{User: "alice", Pass: "secret"}.AsMechanism()), kgo.DefaultProduceTopic("orders")}
	producer := b.client(settings...)
	for _, value := range []string{"before", "after"} {
		require.NoError(t, producer.ProduceSync(t.Context(), kgo.StringRecord(value)).FirstErr())
		require.Equal(t, `[[0,"`+value+`"]]`, b.get("topics/orders/records", "records.#.[offset,value]"))
		b.act("reset")
	}
	b.send(401, "POST", "reset", "{}", "Authorization: Bearer wrong")
}

func TestResetEndsPausesAndWaits(t *testing.T) {
	t.Parallel()
	b := start(t, "-topic", "orders:1")
	b.consume("g", "a")
	b.awaitStable("g", 1)
	b.act("groups/g/members/a/pause")
	wait := b.startWait("groups/g/wait/stable?members=2")
	ended := make(chan string, 1)
	go func() { ended <- wait().Get("error").Str }()
	for len(ended) == 0 { // the wait may arrive after the first reset
		b.act("reset")
	}
	require.Contains(t, <-ended, "the broker was reset")
	b.awaitStable("g", 1) // the client that was left running has joined the new group
}

func TestRejectedResetKeepsTheBroker(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	seed := writeFile(t, filepath.Join(dir, "orders.jsonl"), `{"value":"seed"}`)
	stored, loaded := start(t, "-load", seed, "-data-dir", t.TempDir()), start(t, "-load", seed)
	require.NoError(t, os.Remove(seed))
	for b, reason := range map[*broker]string{stored: "-data-dir", loaded: "orders.jsonl"} {
		b.produceOrders(1, 1)
		require.Contains(t, b.send(409, "POST", "reset", "{}"), reason)
		require.Equal(t, "2", b.get("topics/orders", "records"))
		require.Equal(t, "ok", b.get("/healthz", "status"))
	}
}

func TestFailedResetStopsTheBrokerUntilTheNext(t *testing.T) {
	t.Parallel()
	schema := writeFile(t, filepath.Join(t.TempDir(), "users.avsc"), `"long"`)
	b := start(t, "-schema-registry", "0", "-schema", schema)
	writeFile(t, schema, "{")
	require.Contains(t, b.send(409, "POST", "reset", "{}"), "users.avsc")
	require.Contains(t, b.send(409, "GET", "topics", ""), "until a reset succeeds")
	health := b.send(503, "GET", "/healthz", "")
	require.Contains(t, health, "until a reset succeeds")
	require.NotContains(t, health, "users.avsc", "the health check needs no token")
	writeFile(t, schema, `"long"`)
	b.act("reset")
	require.Equal(t, "ok", b.get("/healthz", "status"))
	b.register("other")
	conn, err := net.Dial("tcp", b.bootstrap)
	require.NoError(t, err)
	require.NoError(t, conn.Close())
}

func TestResetEndsCursors(t *testing.T) {
	t.Parallel()
	b := start(t, "-topic", "orders:1")
	b.produceOrders(1, 3)
	b.post("topics", `{"name":"extra"}`)
	stale := [][2]string{
		{"orders", b.get("topics/orders/records", "resume")},
		{"orders", b.get("topics/orders/records?limit=1", "next")},
		{"orders", b.get("topics/orders/records?limit=1&order=newest", "next")},
		{"extra", b.get("topics/extra/records", "resume")},
	}
	b.act("reset")
	b.produceOrders(1, 4)
	for _, c := range stale {
		for _, route := range []string{"/records", "/wait/records"} {
			require.Contains(t, b.send(410, "GET", "topics/"+c[0]+route+"?cursor="+c[1], ""), "the broker was reset")
		}
	}
	next := b.get("topics/orders/records?limit=3", "next")
	require.Equal(t, `["order-4"]`, b.get("topics/orders/records?cursor="+next, "records.#.key"))
}

func TestCursorOutlivesOnlyARestartThatKeepsTheRecords(t *testing.T) {
	t.Parallel()
	for status, args := range map[int][]string{410: {"-topic", "orders:1"}, 200: {"-topic", "orders:1", "-data-dir", t.TempDir()}} {
		b := start(t, args...)
		b.produceOrders(1, 1)
		cursor := b.get("topics/orders/records", "resume")
		b.stop()
		start(t, args...).send(status, "GET", "topics/orders/records?cursor="+cursor, "")
	}
}

func TestResetEndsWaitsForRecords(t *testing.T) {
	t.Parallel()
	b := start(t, "-topic", "orders:1")
	for _, topic := range []string{"orders", "missing"} {
		wait := b.startWait("topics/" + topic + "/wait/records?count=1")
		ended := make(chan string, 1)
		go func() { ended <- wait().Get("error").Str }()
		for len(ended) == 0 { // the wait may arrive after the first reset
			b.act("reset")
		}
		require.Contains(t, <-ended, "the broker was reset")
	}
}

func TestTimelineContinuesAfterReset(t *testing.T) {
	t.Parallel()
	b := start(t)
	skip := func(duration string) { b.post("clock/fast-forward", `{"duration":"`+duration+`"}`) }
	const page = "[events.#.sequence,next,more,dropped]"
	skip("1s")
	skip("2s")
	require.Equal(t, "[[0,1],2,false,0]", b.get("timeline", page))
	b.act("reset")
	require.Equal(t, "[[],2,false,0]", b.get("timeline?from=2", page))
	skip("3s")
	skip("4s")
	require.Equal(t, "[[2,3],4,false,0]", b.get("timeline?from=2", page))
	require.Equal(t, "[[2],3,true,1]", b.get("timeline?from=1&limit=1", page), "event 1 was never read")
	require.Equal(t, "[[2,3],4,false,0]", b.get("timeline", page))
	require.Equal(t, "[[2,3],4,false,0]", b.get("timeline?from=0", page), "0 is the default")
	require.Equal(t, "4", b.get("cluster", "event_count"))
	b.act("reset")
	skip("5s")
	require.Equal(t, "[[4],5,false,1]", b.get("timeline?from=3", page))
}

func TestIDsFromBeforeAResetSelectNothing(t *testing.T) {
	t.Parallel()
	const hold = `{"api":"DeleteTopics","action":"hold"}`
	b := start(t, "-topic", "orders:1")
	join := func() *kgo.Client {
		consumer := b.consume("g", "a")
		b.passes("groups/g/wait/fetching", "")
		b.passes("wait/requests?api=Fetch&min=2", "")
		return consumer
	}
	consumer := join()
	fault, session := b.addFault(hold), "sessions/"+b.get("sessions", "sessions.0.id")
	member := "groups/g/members/" + b.get("groups/g", "members.0.id")
	consumer.Close()
	require.NotContains(t, b.send(404, "DELETE", "faults/7", ""), "reset")
	b.act("reset")
	join()
	current := b.addFault(hold)
	for _, request := range []string{
		"DELETE " + fault, "GET " + fault + "/wait/held", "GET " + fault + "/wait/count",
		"DELETE " + session, "POST " + member + "/pause", "POST " + member + "/evict",
	} {
		method, path, _ := strings.Cut(request, " ")
		require.Contains(t, b.send(404, method, path, ""), "the broker was reset", request)
	}
	b.send(204, "DELETE", current, "")
}
