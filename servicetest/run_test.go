package servicetest_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
	"github.com/fakekafka/fakekafka/partitionlog"
	"github.com/fakekafka/fakekafka/servicetest"
)

// capitalize is the service of the example. This module has no Kafka client, so it sends its own
// requests, and it does not join its group.
func capitalize(ctx context.Context, broker string) error {
	conn, err := net.Dial("tcp", broker)
	if err != nil {
		return err
	}
	defer conn.Close()
	for next := int64(0); ctx.Err() == nil; {
		fetch := brokertest.FetchRequest("words", 20*time.Millisecond, 0)
		fetch.Topics[0].Partitions[0].FetchOffset = next
		resp, err := send(conn, fetch)
		if err != nil {
			return err
		}
		batches := resp.(*kmsg.FetchResponse).Topics[0].Partitions[0].RecordBatches
		if len(batches) == 0 {
			continue
		}
		first := partitionlog.Batch(batches[:12+binary.BigEndian.Uint32(batches[8:])])
		if err := handleBatch(conn, first); err != nil {
			return err
		}
		next = first.LastOffset() + 1
	}
	return nil
}

func handleBatch(conn net.Conn, in partitionlog.Batch) error {
	records, err := partitionlog.DecodeBatch(nil, in, nil)
	if err != nil {
		return err
	}
	for i, r := range records {
		records[i] = partitionlog.Record{Key: r.Key, Value: bytes.ToUpper(r.Value), Timestamp: r.Timestamp}
	}
	out, err := partitionlog.BuildBatch(records, partitionlog.BatchOptions{})
	if err != nil {
		return err
	}
	if _, err := send(conn, brokertest.ProduceRequest("capitals", 0, out)); err != nil {
		return err
	}
	_, err = send(conn, &kmsg.OffsetCommitRequest{Version: 5, Group: "capitalizer", Generation: -1, Topics: []kmsg.OffsetCommitRequestTopic{
		{Topic: "words", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: in.LastOffset() + 1}}},
	}})
	return err
}

func send(conn net.Conn, req kmsg.Request) (kmsg.Response, error) {
	resp, err := rawclient.RoundTrip(conn, "capitalizer", req)
	if err == nil && slices.ContainsFunc(brokertest.ErrorCodes(resp), func(c wire.Code) bool { return c != wire.None }) {
		err = fmt.Errorf("error codes %v", brokertest.ErrorCodes(resp))
	}
	return resp, err
}

// A variant is the service of the example with a change.
type variant struct {
	inBacklog func(testing.TB) // it is called as Reset
	atStop    func() error
	skip      []string
	isChild   bool // it panics at its stop
	passes    bool
	want      []string // regular expressions for the output
}

func (v variant) service() servicetest.Service {
	return servicetest.Service{
		Options: []fakekafka.Option{fakekafka.Topic("words", 1), fakekafka.Topic("capitals", 1)},
		Group:   "capitalizer", In: "words", Out: "capitals", Skip: v.skip,
		Input:  func(i int) fakekafka.Record { return fakekafka.V(fmt.Sprint("w", i)) },
		Output: func(i int) []fakekafka.Record { return []fakekafka.Record{fakekafka.V(fmt.Sprint("W", i))} },
		Reset: func(t testing.TB, _ *fakekafka.Cluster) {
			if v.inBacklog != nil && strings.HasSuffix(t.Name(), "Backlog") {
				v.inBacklog(t)
			}
			t.Cleanup(func() { t.Log("failed:", t.Failed()) })
		},
		Start: func(t testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
			if v.isChild {
				return k.Exec(name, func(*fakekafka.Process) *exec.Cmd { return command("child") })
			}
			return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
				t.Log("it is starting")
				if err := capitalize(ctx, p.Bootstrap()); err != nil || v.atStop == nil {
					return err
				}
				return v.atStop()
			})
		},
	}
}

var variants = map[string]variant{
	"correct": {passes: true, want: []string{`failed: false`, `PASS: TestRun/Backlog`}},
	"several errors": {
		inBacklog: func(t testing.TB) {
			t.Cleanup(func() { require.Fail(t, "third") })
			t.Error("first")
			t.Log("detail")
			t.Error("second")
		},
		want: []string{`(?s)run_test.go:\d+: first.*detail.*second.*failed: true.*third`},
	},
	"error after a skip": {
		inBacklog: func(t testing.TB) {
			t.Cleanup(func() { t.Error("unmet expectation") })
			t.Skip("no database")
		},
		want: []string{`unmet expectation`},
	},
	"skip": {inBacklog: func(t testing.TB) { t.Skip("no database") }, passes: true, want: []string{`SKIP: TestRun/Backlog`}},
	"directories": {passes: true, inBacklog: func(t testing.TB) {
		root := t.TempDir()
		t.Setenv("GOTMPDIR", root)
		assert.Contains(t, t.TempDir(), root)
		t.Chdir(root)
		assert.True(t, os.Getenv("PWD") == root || runtime.GOOS == "windows")
	}},
	"error at a stop":          {atStop: func() error { return net.ErrClosed }, want: []string{`process "a": use of closed`, `log:\s+it is starting`}},
	"accepted error at a stop": {atStop: func() error { return net.ErrClosed }, skip: []string{"RollingRestart"}, passes: true},
	"panic of a child":         {isChild: true, skip: []string{"RollingRestart"}, want: []string{`exit status 2; it printed: panic: boom`}},
	"panic at a stop":          {atStop: func() error { panic("boom") }, skip: []string{"RollingRestart"}, want: []string{`process "a": panic: boom`}},
}

const variable = "SERVICETEST_VARIANT"

func command(name string) *exec.Cmd {
	cmd := exec.Command(os.Args[0], "-test.v", "-test.run=^TestRun$/Backlog")
	cmd.Env = append(os.Environ(), variable+"="+name)
	return cmd
}

// TestRun runs the subtest Backlog of each variant. It uses a child process, because Run may fail.
func TestRun(t *testing.T) {
	switch name := os.Getenv(variable); name {
	case "":
	case "child":
		ctx, stop := signal.NotifyContext(t.Context(), syscall.SIGTERM)
		defer stop()
		require.NoError(t, capitalize(ctx, os.Getenv("KAFKA_BOOTSTRAP_SERVERS")))
		panic("boom")
	case "example":
		currentTest = t
		ExampleRun()
		return
	default:
		servicetest.Run(t, variants[name].service())
		return
	}
	all := maps.Clone(variants)
	all["example"] = variant{passes: true, want: []string{`\d+ inputs, 0 with duplicates`}}
	if runtime.GOOS == "windows" { // it hides the exit status after a stop
		delete(all, "panic of a child")
	}
	for name, v := range all {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out, err := command(name).CombinedOutput()
			require.Equal(t, v.passes, err == nil, "%s", out)
			for _, want := range v.want {
				require.Regexp(t, want, string(out))
			}
		})
	}
}
