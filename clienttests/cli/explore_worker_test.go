//go:build long || e2e

package cli

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sr"

	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// relay is the child process of the explore tests. It copies the topic "in" to the topic "out".
type relay struct {
	brokers, protocol, password, url string
	commitFirst, job, stamp, outbox  bool
	earliest, commitAtExit, discard  bool
	noCommit, registry, offsets      string
	skip, count, buffer, old         bool
	dropPoll                         bool
	parkURL                          string
	exitAt                           int
	fetched                          chan struct{} // receives after a Fetch
}

func (r *relay) OnBrokerE2E(_ kgo.BrokerMetadata, key int16, _ kgo.BrokerE2E) {
	if key == kmsg.Fetch.Int16() {
		select {
		case r.fetched <- struct{}{}:
		default:
		}
	}
}

func worker(args []string) int {
	var r relay
	fs := flag.NewFlagSet("worker", flag.ExitOnError)
	fs.StringVar(&r.brokers, "brokers", os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), "")
	fs.StringVar(&r.protocol, "protocol", "classic", "classic, consumer, share, or none for no group")
	fs.StringVar(&r.password, "password", "", "log in as alice, over TLS")
	fs.StringVar(&r.url, "url", "", "also post each record here, ignore errors, and skip the record after a 503")
	fs.StringVar(&r.registry, "registry", "", "skip a record if this schema registry does not return schema 1")
	fs.BoolVar(&r.commitFirst, "commit-first", false, "commit before producing")
	fs.BoolVar(&r.earliest, "earliest", false, "start at the first record if the group has no commit")
	fs.BoolVar(&r.commitAtExit, "commit-at-exit", false, "also commit after SIGTERM")
	fs.BoolVar(&r.discard, "discard", false, "at a poll with an error, commit its records and exit")
	fs.BoolVar(&r.dropPoll, "drop-poll", false, "at a poll with an error, go on without its records")
	fs.BoolVar(&r.job, "job", false, "exit after one record")
	fs.BoolVar(&r.stamp, "stamp", false, "add the process ID to each value")
	fs.BoolVar(&r.outbox, "outbox", false, "when the file go exists in the run's directory, create the file done")
	fs.StringVar(&r.noCommit, "no-commit", "", "do not commit if this file exists")
	fs.StringVar(&r.offsets, "offsets", "", "keep the offset of partition 0 in this file, and do not commit")
	fs.IntVar(&r.exitAt, "exit-at", 0, "with -offsets, exit after an empty fetch if this offset is stored")
	fs.BoolVar(&r.skip, "skip", false, "go on after a failed batch")
	fs.BoolVar(&r.count, "count", false, "add the size of its batch to each value")
	fs.BoolVar(&r.buffer, "buffer", false, "commit, and produce only after SIGTERM")
	fs.StringVar(&r.parkURL, "park-url", "", "post a record here instead of producing it, if -url returns 503")
	fs.BoolVar(&r.old, "old", false, "send the Fetch of Kafka 0.10.2, and exit")
	_ = fs.Parse(args)
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	if err := r.run(ctx); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return 0
}

func (r *relay) options() []kgo.Opt {
	opts := []kgo.Opt{
		kgo.SeedBrokers(strings.Split(r.brokers, ",")...), kgo.ConsumeTopics("in"),
		kgo.FetchMaxWait(50 * time.Millisecond), kgo.MetadataMinAge(10 * time.Millisecond),
		kgo.RetryBackoffFn(func(int) time.Duration { return 10 * time.Millisecond }),
	}
	group := []kgo.Opt{
		kgo.ConsumerGroup("g"), kgo.DisableAutoCommit(), kgo.HeartbeatInterval(100 * time.Millisecond),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()), // the default of most other clients
	}
	if r.earliest {
		group = append(group, kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	}
	if r.offsets != "" {
		group = append(group, kgo.AdjustFetchOffsetsFn(func(context.Context, map[string]map[int32]kgo.Offset) (map[string]map[int32]kgo.Offset, error) {
			stored, _ := os.ReadFile(r.offsets) // it has one byte for each record
			return map[string]map[int32]kgo.Offset{"in": {0: kgo.NewOffset().At(int64(len(stored)))}}, nil
		}))
	}
	switch r.protocol {
	case "classic":
		opts = append(opts, group...)
	case "consumer":
		opts = append(append(opts, group...), kgo.ServerSideBalancer(), kgo.Balancers(kgo.StickyBalancer()))
	case "share":
		opts = append(opts, kgo.ShareGroup("g"))
	}
	if r.password != "" {
		config := &tls.Config{RootCAs: x509.NewCertPool()}
		ca, _ := os.ReadFile(filepath.Join(os.Getenv("FAKEKAFKA_TLS_DIR"), "ca.pem"))
		config.RootCAs.AppendCertsFromPEM(ca)
		opts = append(opts, kgo.DialTLSConfig(config), kgo.SASL(plain.Auth{User: "alice", Pass: r.password}.AsMechanism()))
	}
	return opts
}

func (r *relay) run(ctx context.Context) error {
	if !slices.Contains([]string{"classic", "consumer", "share", "none"}, r.protocol) {
		return errors.New("unknown protocol")
	}
	if r.old {
		conn, err := net.Dial("tcp", r.brokers)
		if err == nil {
			_, err = rawclient.RoundTrip(conn, "worker", &kmsg.FetchRequest{Version: 3})
		}
		return err
	}
	r.fetched = make(chan struct{}, 1)
	cl, err := kgo.NewClient(append(r.options(), kgo.WithHooks(r))...)
	if err != nil {
		return err
	}
	defer cl.Close()
	fmt.Println("started as", os.Getenv("FAKEKAFKA_INSTANCE"))
	if r.outbox {
		go emptyOutbox(os.Getenv("FAKEKAFKA_RUN_DIR"))
	}
	if stored, _ := os.ReadFile(r.offsets); r.exitAt > 0 && len(stored) == r.exitAt {
		<-r.fetched
		return nil
	}
	for ctx.Err() == nil {
		fetches := cl.PollFetches(ctx)
		records := fetches.Records()
		if r.discard && fetches.Err() != nil && len(records) > 0 {
			return cl.CommitRecords(ctx, records...)
		}
		if r.dropPoll && fetches.Err() != nil {
			continue
		}
		if r.buffer && len(records) > 0 {
			err := cl.CommitRecords(ctx, records...)
			<-ctx.Done()
			return errors.Join(err, r.handle(cl, records))
		}
		if r.job && len(records) > 0 {
			return r.handle(cl, records[:1])
		}
		if err := r.handle(cl, records); err != nil && !r.skip {
			return err
		}
	}
	if r.commitAtExit {
		return cl.CommitUncommittedOffsets(context.Background())
	}
	return nil
}

func (r *relay) handle(cl *kgo.Client, records []*kgo.Record) error {
	ctx := context.Background()
	commit := func() error {
		if _, err := os.Stat(r.noCommit); err == nil {
			return nil
		}
		if r.offsets != "" {
			return os.WriteFile(r.offsets, make([]byte, records[len(records)-1].Offset+1), 0o600)
		}
		switch r.protocol {
		case "share":
			cl.MarkAcks(kgo.AckAccept, records...)
			return cl.FlushAcks(ctx)
		case "none":
			return nil
		}
		return cl.CommitRecords(ctx, records...)
	}
	if len(records) == 0 {
		return nil
	}
	if r.commitFirst {
		if err := commit(); err != nil {
			return err
		}
	}
	var results []*kgo.Record
	for _, in := range records {
		if r.registry != "" && !r.findsSchema(ctx) {
			continue
		}
		out := &kgo.Record{Topic: "out", Key: in.Key, Value: in.Value}
		if r.stamp {
			out.Value = fmt.Appendf(nil, `{"order": %s, "pid": %d}`, in.Value, os.Getpid())
		}
		if r.count {
			out.Value = fmt.Appendf(nil, `{"order": %s, "of": %d}`, in.Value, len(records))
		}
		if postRecord(r.url, in) == http.StatusServiceUnavailable {
			postRecord(r.parkURL, in)
			continue
		}
		results = append(results, out)
	}
	if err := cl.ProduceSync(ctx, results...).FirstErr(); err != nil || r.commitFirst {
		return err
	}
	return commit()
}

// postRecord returns the status, or 0 after an error, such as that of an empty URL.
func postRecord(url string, r *kgo.Record) int {
	resp, err := http.Post(url, "text/plain", bytes.NewReader(r.Value))
	if err != nil {
		return 0
	}
	resp.Body.Close()
	return resp.StatusCode
}

func (r *relay) findsSchema(ctx context.Context) bool {
	client, err := sr.NewClient(sr.URLs(r.registry))
	if err == nil {
		_, err = client.SchemaByID(ctx, 1)
	}
	return err == nil && r.registry == os.Getenv("SCHEMA_REGISTRY_URL")
}

func emptyOutbox(dir string) {
	for range time.Tick(10 * time.Millisecond) {
		if _, err := os.Stat(filepath.Join(dir, "go")); err == nil {
			_ = os.WriteFile(filepath.Join(dir, "done"), nil, 0o600)
			return
		}
	}
}

// collector is a child process that only produces. It accepts one of two events at a time, and sends it
// a second later. If flushesAtStop is not set, it loses that event at SIGTERM.
func collector(flushesAtStop bool) int {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	cl, err := kgo.NewClient(kgo.SeedBrokers(os.Getenv("KAFKA_BOOTSTRAP_SERVERS")))
	for _, event := range []string{"a", "b"} {
		if err != nil || ctx.Err() != nil {
			break
		}
		if os.Mkdir(filepath.Join(os.Getenv("FAKEKAFKA_RUN_DIR"), event), 0o700) != nil {
			continue // an earlier incarnation has accepted it
		}
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
		}
		if ctx.Err() == nil || flushesAtStop {
			err = cl.ProduceSync(context.Background(), &kgo.Record{Topic: "out", Value: []byte(event)}).FirstErr()
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return 0
}
