//go:build long || e2e

package cli

import (
	"bufio"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

// served is a broker with its HTTP API on a free port.
type served struct {
	*process
	announced string
	flags     []string // those that its startup text gives to produce and consume
}

func serve(t *testing.T, args ...string) *served {
	t.Helper()
	s := &served{process: launch(t, command(t, nil, append(args, "-http", "0", "-port", "0")...))}
	for {
		line, err := s.stdout.ReadString('\n')
		require.NoError(t, err)
		s.announced += line
		if _, args, ok := strings.Cut(line, "fakekafka consume "); ok {
			s.flags = strings.Fields(strings.ReplaceAll(args, `"`, ""))[1:]
			return s
		}
	}
}

func (s *served) command(line string) *exec.Cmd {
	return command(s.t, nil, append(strings.Fields(line), s.flags...)...)
}

// run runs produce or consume to its end and requires an exit code.
func (s *served) run(code int, stdin, line string) (stdout, stderr string) {
	s.t.Helper()
	var out, notes strings.Builder
	cmd := s.command(line)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(stdin), &out, &notes
	_ = cmd.Run()
	require.Equal(s.t, code, cmd.ProcessState.ExitCode(), "%s: %s", line, &notes)
	return out.String(), notes.String()
}

func (s *served) consume(args string) string {
	s.t.Helper()
	out, _ := s.run(0, "", "consume "+args)
	return out
}

// follow starts consume, and returns when it waits for records.
func (s *served) follow(args string) (*process, *os.File) {
	s.t.Helper()
	r, w, err := os.Pipe()
	require.NoError(s.t, err)
	defer w.Close()
	p := &process{t: s.t, cmd: s.command("consume " + args), stdout: bufio.NewReader(r), written: make(chan struct{}, 1)}
	p.cmd.Stdout, p.cmd.Stderr = w, p
	require.NoError(s.t, p.cmd.Start())
	s.t.Cleanup(func() { p.kill(); r.Close() })
	p.await("waiting for")
	return p, r
}

// stored is the part of a record that a copy keeps.
type stored struct {
	Key, Value []byte
	Headers    []kgo.RecordHeader
	Millis     int64
}

// fetch reads n records with a Kafka client, and returns them by partition.
func (p *process) fetch(topic string, n int) map[int32][]stored {
	p.t.Helper()
	records := map[int32][]stored{}
	for cl, ctx := p.client(kgo.ConsumeTopics(topic)), limited(p.t); n > 0; {
		cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
			records[r.Partition] = append(records[r.Partition], stored{r.Key, r.Value, append([]kgo.RecordHeader{}, r.Headers...), r.Timestamp.UnixMilli()})
			n--
		})
		require.NoError(p.t, ctx.Err())
	}
	return records
}

func TestProduceReachesAClient(t *testing.T) {
	t.Parallel()
	s := serve(t, "-topic", "lines:2,events:1,java:7,rdkafka:7,sarama:7")
	s.run(0, "ada=1=2\n", "produce lines -key-separator = -partition 1 -header a=b -header a=")
	got := s.fetch("lines", 1)[1][0]
	require.Equal(t, stored{[]byte("ada"), []byte("1=2"), []kgo.RecordHeader{{Key: "a", Value: []byte("b")}, {Key: "a", Value: []byte{}}}, got.Millis}, got)

	s.run(0, "", "produce events -load-format key:id "+writeFile(t, "events.json", "[\n{\"id\": \"o-1\",\n\"n\": 9007199254740993}\n]"))
	got = s.fetch("events", 1)[0][0]
	require.Equal(t, []string{"o-1", `{"id":"o-1","n":9007199254740993}`}, []string{string(got.Key), string(got.Value)})

	const keys = "a:\nb:\nc:\nada:\nbob:\n"
	s.run(0, keys, "produce java -key-separator :")
	s.run(0, keys, "produce rdkafka -key-separator : -partitioner librdkafka")
	s.run(0, keys, "produce sarama -key-separator : -partitioner sarama")
	for topic, hasher := range map[string]kgo.PartitionerHasher{
		"java": nil, "rdkafka": func(key []byte, n int) int { return int(crc32.ChecksumIEEE(key) % uint32(n)) },
		"sarama": func(key []byte, n int) int {
			return new(kafka.Hash).Balance(kafka.Message{Key: key}, make([]int, n)...)
		},
	} {
		for partition, records := range s.fetch(topic, 5) {
			for _, r := range records {
				require.EqualValues(t, kgo.StickyKeyPartitioner(hasher).ForTopic(topic).Partition(&kgo.Record{Key: r.Key}, 7), partition)
			}
		}
	}
}

func TestProduceSendsEachLineAsItArrives(t *testing.T) {
	t.Parallel()
	s := serve(t, "-topic", "t")
	for _, flags := range []string{"", "-load-format=events"} {
		cmd := s.command("produce t " + flags)
		stdin, err := cmd.StdinPipe()
		require.NoError(t, err)
		require.NoError(t, cmd.Start())
		value := fmt.Sprintf(`{"flags":%q}`, flags)
		fmt.Fprintln(stdin, value)
		consumeUntil(t, s.client(kgo.ConsumeTopics("t")), value)
		stdin.Close()
		require.NoError(t, cmd.Wait())
	}
}

func TestProduceLimitsTheGrowthOfANewTopic(t *testing.T) {
	t.Parallel()
	s := serve(t)
	s.run(1, "x", "produce typo -partition 99999")
	require.Len(t, s.metadata().Topics["typo"].Partitions, 1)

	cmd := s.command("produce keyed -json")
	stdin, err := cmd.StdinPipe()
	require.NoError(t, err)
	cmd.Stderr = s.process
	require.NoError(t, cmd.Start())
	fmt.Fprintln(stdin, `{"key":"ada","value":"1"}`)
	s.await(`created topic "keyed" with 1 partition`)
	fmt.Fprintln(stdin, `{"partition":5,"value":"2"}`)
	stdin.Close()
	require.Error(t, cmd.Wait())
	s.await("line 2", "would move the keys")
}

func TestHTTPRejectsWritesThatWouldDoHarm(t *testing.T) {
	t.Parallel()
	s := serve(t, "-schema-registry", "0", "-topic", "t")
	for _, c := range []struct{ path, body, want string }{
		{"_schemas/partitions", `{"count":3}`, "schema registry's state"},
		{"_schemas/records", `{"records":[{"key":"k","value":"v"}]}`, "schema registry's state"},
		{"t/records", `{"records":[[{"value":"a"},{"value":"b"}]]}`, "record 1: expected an object"},
		{"t/records", `{"records":[{"value":"a","timestamp":1760000000.5}]}`, "looks like seconds; give milliseconds"},
	} {
		response, err := http.Post(s.flags[1]+"/api/v1/topics/"+c.path, "application/json", strings.NewReader(c.body))
		require.NoError(t, err)
		text, err := io.ReadAll(response.Body)
		require.NoError(t, errors.Join(err, response.Body.Close()))
		require.Equal(t, http.StatusBadRequest, response.StatusCode, c.body)
		require.Contains(t, string(text), c.want)
	}
	require.Empty(t, s.consume("t"))
}

func TestConsumeSelectsAClientsRecords(t *testing.T) {
	t.Parallel()
	s := serve(t, "-topic", "t:2")
	cl, began := s.client(kgo.RecordPartitioner(kgo.ManualPartitioner())), time.Now().Add(-time.Hour).Truncate(time.Second)
	for i, value := range [][]byte{[]byte("a"), []byte("b"), []byte("c"), nil} {
		r := &kgo.Record{Topic: "t", Partition: int32(i % 2), Key: fmt.Append(nil, "k", i), Value: value, Timestamp: began.Add(time.Duration(i) * 15 * time.Minute)}
		require.NoError(t, cl.ProduceSync(t.Context(), r).FirstErr())
	}
	for args, want := range map[string]string{
		"": "a b c null", "-count 3": "a b c", "-count 9": "a b c null", "-partition 1 -key-separator =": "k1=b k3=null", "-from 1": "c null",
		"-from 38m": "c null", "-from " + began.Add(time.Second).Format(time.RFC3339): "b c null", "-search K2": "c",
	} {
		require.Equal(t, strings.ReplaceAll(want, " ", "\n")+"\n", s.consume("t "+args), args)
	}
	_, notes := s.run(1, "", "consume t -follow -count 5 -timeout 1ms")
	require.Contains(t, notes, "of 5 records")
	_, notes = s.run(1, "", "consume t -count 9 -timeout 200ms")
	require.Contains(t, notes, "of 9 records")
	_, notes = s.run(1, "", "consume missing")
	require.Contains(t, notes, `no topic "missing"`)
	_, notes = s.run(1, "", "consume t -partition 2")
	require.Contains(t, notes, "from 0 to 1")
	s.run(2, "", "consume")
}

func TestConsumeCommitted(t *testing.T) {
	t.Parallel()
	s := serve(t, "-topic", "t")
	cl := s.client(kgo.TransactionalID("tx"))
	for _, value := range []string{"aborted", "committed", "open"} {
		require.NoError(t, cl.BeginTransaction())
		require.NoError(t, produce(t, cl, "t", value))
		if value != "open" {
			require.NoError(t, cl.EndTransaction(t.Context(), value == "committed"))
		}
	}
	out, notes := s.run(0, "", "consume t")
	require.Equal(t, "aborted\ncommitted\nopen\n", out)
	require.Contains(t, notes, "-committed")
	out, notes = s.run(0, "", "consume t -committed")
	require.Equal(t, "committed\n", out)
	require.Contains(t, notes, "an open transaction holds back")

	follower, _ := s.follow("t -committed -follow -count 2")
	require.NoError(t, cl.EndTransaction(t.Context(), kgo.TryCommit))
	rest, _ := io.ReadAll(follower.stdout)
	require.Equal(t, "committed\nopen\n", string(rest))
	require.Zero(t, follower.wait())
}

func TestConsumeFollows(t *testing.T) {
	t.Parallel()
	s := serve(t)
	early, pipe := s.follow("t -from end") // before the topic exists
	cl := s.client(kgo.AllowAutoTopicCreation(), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	require.NoError(t, produce(t, cl, "t", "first"))
	late, _ := s.follow("t -from end")
	_, err := s.admin().CreatePartitions(t.Context(), 1, "t")
	require.NoError(t, err)
	s.run(0, "second", "produce t -partition 1")
	for p, values := range map[*process][]string{early: {"first", "second"}, late: {"second"}} {
		for _, want := range values {
			line, _ := p.stdout.ReadString('\n')
			require.Equal(t, want+"\n", line)
		}
	}

	pipe.Close() // as head does
	if runtime.GOOS != "linux" {
		s.run(0, "third", "produce t") // only a write is sure to notice
	}
	require.Zero(t, early.wait())
	require.Equal(t, strings.Count(early.log(), "waiting for"), strings.Count(early.log(), "\n"), early.log())

	s.kill()
	require.Equal(t, 1, late.wait())
	require.Contains(t, late.log(), "lost the connection")
}

func TestConsumedJSONLoadsAgain(t *testing.T) {
	t.Parallel()
	flags := []string{"-schema-registry", "0", "-schema", writeFile(t, "orders.avsc", idSchema)}
	s := serve(t, append(flags, "-topic", "orders:2,plain:2")...)
	cl := s.client(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	values := [][]byte{
		nil, {}, []byte("null"), []byte(`{ "id": 1 }`), []byte("a\r\nb\u2028<\ufffd>"), {0}, {0xff, 0xfe}, []byte(encodedOrder(1, 5)), []byte(encodedOrder(9, 5)),
	}
	for _, topic := range []string{"orders", "plain"} {
		for i, v := range values {
			r := &kgo.Record{Topic: topic, Partition: int32(i % 2), Key: v, Value: v, Headers: []kgo.RecordHeader{{Key: string(v), Value: v}, {Key: string(v)}}}
			require.NoError(t, cl.ProduceSync(t.Context(), r).FirstErr())
		}
		want, lines := s.fetch(topic, len(values)), s.consume("-json "+topic)
		require.Contains(t, lines, `"value_schema_id":1,"value_decoded":{"id":5}`)

		produced := serve(t, flags...)
		produced.run(0, lines, "produce -json "+topic)
		require.Equal(t, want, produced.fetch(topic, len(values)))
		require.Equal(t, want, start(t, append(flags, "-load", writeFile(t, topic+".jsonl", lines))...).fetch(topic, len(values)))
	}
}

func TestConsumePrintsDatesOnRequest(t *testing.T) {
	t.Parallel()
	const schema = `{"type":"record","name":"R","fields":[{"name":"day","type":{"type":"int","logicalType":"date"}}]}`
	s := serve(t, "-schema-registry", "0", "-schema", writeFile(t, "orders.avsc", schema))
	s.run(0, `{"day":"1970-01-02"}`+"\n"+`{"day":2}`, "produce orders")
	require.Equal(t, `{"day":1}`+"\n", s.consume("orders -count 1"))
	require.Equal(t, `{"day":"1970-01-03"}`+"\n", s.consume("orders -readable -search 01-03"))
	require.Contains(t, s.consume("orders -readable -json"), `"value_decoded":{"day":"1970-01-02"}`)
	_, notes := s.run(2, "", "consume orders -readable -raw")
	require.Contains(t, notes, "give either -raw or -readable")
}

func TestProduceEncodesAndConsumeDecodes(t *testing.T) {
	t.Parallel()
	s := serve(t, "-schema-registry", "0", "-schema", writeFile(t, "orders.avsc", idSchema), "-topic", "keyed:7")
	_, notes := s.run(1, `{"id":1}`+"\n"+`{"id":"x"}`+"\n", "produce orders")
	require.Regexp(t, `line 2: .*\bid\b.*produced 1 record`, notes)
	_, notes = s.run(1, "caf\xe9", "produce orders")
	require.Contains(t, notes, "not UTF-8")
	s.run(0, "corrupt", "produce orders -raw")
	require.Equal(t, []string{encodedOrder(1, 1), "corrupt"}, consumeUntil(t, s.client(kgo.ConsumeTopics("orders")), "corrupt"))
	require.NoError(t, produce(t, s.client(), "orders", encodedOrder(1, 2)))
	require.Equal(t, `{"id":1}`+"\ncorrupt\n"+`{"id":2}`+"\n", s.consume("orders"))
	require.Equal(t, encodedOrder(1, 1)+"\n", s.consume("orders -raw -count 1"))

	// A client's partitioner sees the encoded key.
	_, url, _ := strings.Cut(s.announced, "schema registry: ")
	_, err := registryClient(t, strings.Fields(url)[0]).CreateSchema(limited(t), "keyed-key", sr.Schema{Schema: idSchema})
	require.NoError(t, err)
	s.run(0, `{"id":3}|{"id":4}`, "produce keyed -key-separator | -value-schema orders-value@1 -partitioner librdkafka")
	got := s.fetch("keyed", 1)[int32(crc32.ChecksumIEEE([]byte(encodedOrder(1, 3)))%7)]
	require.Len(t, got, 1)
	require.Equal(t, encodedOrder(1, 3)+encodedOrder(1, 4), string(got[0].Key)+string(got[0].Value))
}

func TestProduceAndConsumeNeedOnlyTheTokenOfASecuredBroker(t *testing.T) {
	t.Parallel()
	s := serve(t, "-tls", "-user", "ada:secret")
	s.run(0, "hello", "produce greetings")
	require.Equal(t, "hello\n", s.consume("greetings"))
	s.run(0, "", "topics greetings")
	s.run(0, "", "groups")
	s.flags[1], _, _ = strings.Cut(s.flags[1], "#")
	_, notes := s.run(1, "hello", "produce greetings")
	require.Contains(t, notes, "needs its HTTP token")

	cmd := command(t, nil, "run", "-tls", "-user", "ada:secret", "-load", writeFile(t, "t.jsonl", `{"value":"seeded"}`), "--", binary.Path(t), "consume", "t")
	out, err := cmd.Output()
	require.NoError(t, err)
	require.Equal(t, "seeded\n", string(out))
}

func TestLogReportsAConsumerThatATransactionBlocks(t *testing.T) {
	t.Parallel()
	s := serve(t, "-topic", "t")
	producer := s.client(kgo.TransactionalID("relay"), kgo.TransactionTimeout(10*time.Minute))
	require.NoError(t, producer.BeginTransaction())
	require.NoError(t, produce(t, producer, "t", "open"))
	s.client(kgo.ClientID("reader"), kgo.ConsumeTopics("t"), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	response, err := http.Post(s.flags[1]+"/api/v1/clock/fast-forward", "application/json", strings.NewReader(`{"duration":"6s"}`))
	require.NoError(t, err)
	response.Body.Close()
	s.await("WARN", `client "reader" is blocked at offset 0 of t-0`, `"relay"`)
}
