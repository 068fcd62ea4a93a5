//go:build long

package wholeservice

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

// A relay copies the number in each record of "in" to "out", with a timestamp. Its zero value is correct.
type relay struct {
	startup, perRecord time.Duration
	commitDelay        time.Duration // before its first commit
	extraMembers       int
	static             bool
	kip848             bool
	failsAtUnreleased  bool // it leaves UNRELEASED_INSTANCE_ID to its supervisor, as Java does
	autoCommits        bool // every 5 s
	parks              bool // a rejected record goes to "dead", in an envelope
	latest             bool // it starts at the latest offset
	session            time.Duration
	standalone         bool // it commits without joining the group
	adapter            bool
	isStrict           bool  // it has what Service.Strict needs
	exitsAtLostWrite   bool  // without an error
	minBytes           int32 // of a fetch, which then waits 2 s
	dropsStale         bool  // an input that follows a later one of its key
	resendsWrites      bool  // it has no idempotence
	hasInvalid         bool  // it parks each input that ends in 7

	// The bugs.
	maxBatch          int  // it drops the rest of a poll
	sleepsWhenIdle    bool // it stops polling after a pause in the input
	leavesAtRevoke    bool
	returnsEvery      time.Duration // after such a leave, it waits for a multiple of this time
	neverLeaves       bool
	stopsWhenLost     bool
	stopsAtError      bool
	ignoresRejection  bool
	commitsOneShort   bool
	parksSlowly       bool // input 17 takes 3 s
	dropsLostLetter   bool // like dropsLostWrite, but only a dead letter
	dropsLostWrite    bool // but it handles a rejection
	failsAtTombstone  bool
	panicsAtTombstone bool // on a goroutine of its own
	waitsAtGap        bool // for the missing offset
	skipsFinalCommit  bool
	ignoresStatus     bool // it drops an input if its HTTP call gets an error status
	changesKeys       bool // so that no two outputs have the same
	writesTwice       bool
	failsAtShutdown   bool
	parksWeakly       bool // it writes the dead letters of invalid input with acks=1
	parksOnlyAtFirst  bool // after a restart, it drops invalid input
}

func (r relay) service() servicetest.Service {
	return servicetest.Service{
		Options: []fakekafka.Option{fakekafka.Topic("in", 4), fakekafka.Topic("out", 2), fakekafka.Topic("dead", 1)},
		Start:   func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App { return k.Go(name, r.run) },
		Group:   "relay", In: "in", Out: "out", DeadLetter: "dead", Ordered: true,
		Input: func(i int) fakekafka.Record { return fakekafka.KV(fmt.Sprint("key-", i%5), fmt.Sprint(i)) },
		Output: func(i int) []fakekafka.Record {
			if r.hasInvalid && i%10 == 7 {
				return nil
			}
			return []fakekafka.Record{fakekafka.JSONSubset(fmt.Sprintf(`{"n":%d}`, i))}
		},
	}
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

func (r relay) run(ctx context.Context, p *fakekafka.Process) error {
	g, ctx := errgroup.WithContext(ctx)
	for member := range 1 + r.extraMembers {
		g.Go(func() error {
			pause(ctx, r.startup+time.Duration(member)*300*time.Millisecond)
			for ctx.Err() == nil {
				if err := r.consume(ctx, p); err != nil || !r.leavesAtRevoke {
					return err
				}
				time.Sleep(time.Until(time.Now().Truncate(r.returnsEvery).Add(r.returnsEvery)))
			}
			return nil
		})
	}
	return g.Wait()
}

func (r relay) options(p *fakekafka.Process, stop func()) []kgo.Opt {
	opts := []kgo.Opt{kgo.SeedBrokers(p.Addrs()...)}
	if r.adapter {
		opts = kgotest.Opts(p, p.Name())
	}
	if r.standalone {
		return append(opts, kgo.ConsumeTopics("in"), kgo.WithContext(p.Context()))
	}
	add := func(wanted bool, more ...kgo.Opt) {
		if wanted {
			opts = append(opts, more...)
		}
	}
	callback := func(context.Context, *kgo.Client, map[string][]int32) { stop() }
	add(r.autoCommits, kgo.AutoCommitMarks(), kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite())
	add(!r.autoCommits, kgo.DisableAutoCommit())
	add(r.latest, kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
	add(r.session > 0, kgo.SessionTimeout(r.session), kgo.HeartbeatInterval(time.Second))
	add(r.minBytes > 0, kgo.FetchMinBytes(r.minBytes), kgo.FetchMaxWait(2*time.Second))
	add(r.isStrict, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	add(r.dropsLostWrite || r.dropsLostLetter || r.exitsAtLostWrite, kgo.DisableIdempotentWrite(), kgo.RecordRetries(1))
	add(r.skipsFinalCommit, kgo.OnPartitionsRevoked(func(context.Context, *kgo.Client, map[string][]int32) {}))
	add(r.resendsWrites, kgo.DisableIdempotentWrite())
	add(r.static, kgo.InstanceID(p.Name()))
	add(r.kip848, kgo.ServerSideBalancer())
	add(r.leavesAtRevoke, kgo.Balancers(kgo.RangeBalancer()), kgo.OnPartitionsRevoked(callback))
	add(r.stopsWhenLost, kgo.OnPartitionsLost(callback))
	if r.stopsAtError { // from 1.22.5, franz-go's default retries outlast the outage
		opts = append(opts, kgo.RetryTimeout(2*time.Second))
	}
	return append(opts, kgo.ConsumerGroup("relay"), kgo.ConsumeTopics("in"), kgo.WithContext(p.Context()))
}

func (r relay) consume(ctx context.Context, p *fakekafka.Process) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	cl, err := kgo.NewClient(r.options(p, stop)...)
	if err != nil {
		return err
	}
	if !r.neverLeaves {
		defer cl.Close()
	}
	if r.isStrict { // only Close ends a write in an outage
		closing := time.AfterFunc(time.Hour, func() {
			_ = cl.LeaveGroupContext(ctx) // it has ended, so Close does not wait for the leave
			cl.Close()
		})
		defer closing.Stop()
		defer context.AfterFunc(ctx, func() { closing.Reset(5 * time.Second) })()
	}
	next, latest := map[int32]int64{}, map[string]int{}
	for polls := 0; ; polls++ {
		began := time.Now()
		fetches := cl.PollFetches(ctx)
		if r.sleepsWhenIdle && polls > 0 && time.Since(began) > 500*time.Millisecond {
			<-ctx.Done()
		}
		if ctx.Err() != nil && r.failsAtShutdown {
			return errors.New("at shutdown")
		}
		if ctx.Err() != nil || (r.stopsAtError && fetches.Err() != nil) {
			return nil
		}
		if r.failsAtUnreleased && errors.Is(fetches.Err(), kerr.UnreleasedInstanceID) {
			return fetches.Err()
		}
		records := fetches.Records()
		for _, in := range records {
			if r.waitsAtGap && in.Offset != next[in.Partition] {
				<-ctx.Done()
				return nil
			}
			next[in.Partition] = in.Offset + 1
		}
		batch := slices.DeleteFunc(slices.Clone(records), func(in *kgo.Record) bool {
			n, _ := strconv.Atoi(string(in.Value))
			latest[string(in.Key)] = max(latest[string(in.Key)], n)
			return r.dropsStale && n < latest[string(in.Key)]
		})
		err := r.write(p, cl, batch[:min(len(batch), cmp.Or(r.maxBatch, len(batch)))])
		if r.exitsAtLostWrite && err != nil {
			return nil
		}
		if err != nil {
			return err
		}
		if r.commitsOneShort {
			for _, record := range records {
				record.Offset--
			}
		}
		if polls == 0 {
			pause(ctx, r.commitDelay)
		}
		if r.standalone {
			if err := kadm.NewClient(cl).CommitAllOffsets(p.Context(), "relay", kadm.OffsetsFromFetches(fetches)); err != nil {
				return err
			}
		} else if r.autoCommits {
			cl.MarkCommitRecords(records...)
		} else if err := cl.CommitRecords(p.Context(), records...); err != nil && r.stopsAtError {
			return nil
		}
	}
}

func (r relay) write(p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
	ctx := p.Context()
	var outputs []*kgo.Record
	for _, in := range records {
		pause(ctx, r.perRecord)
		output := kgo.Record{Topic: "out", Key: in.Key, Value: fmt.Appendf(nil, `{"n":%s,"at":%q}`, in.Value, time.Now())}
		if r.changesKeys {
			output.Key = in.Value
		}
		switch isInvalid := r.hasInvalid && bytes.HasSuffix(in.Value, []byte("7")); {
		case in.Value == nil && r.failsAtTombstone:
			return errors.New("no value")
		case in.Value == nil && r.panicsAtTombstone:
			go panic("no value")
		case r.ignoresStatus && !lookUp(p):
			continue
		case isInvalid && r.parksOnlyAtFirst && p.Incarnation() > 1:
			continue
		case isInvalid && r.parksWeakly:
			if err := parkWeakly(p, in); err != nil {
				return err
			}
			continue
		case isInvalid:
			if r.parksSlowly && string(in.Value) == "17" {
				pause(ctx, 3*time.Second)
			}
			output = kgo.Record{Topic: "dead", Value: fmt.Appendf(nil, `{"attempts":"3","record":%q}`, in.Value)}
		case r.writesTwice:
			outputs = append(outputs, new(output))
		}
		outputs = append(outputs, &output)
	}
	for _, result := range cl.ProduceSync(ctx, outputs...) {
		err := result.Err
		if err != nil && r.parks {
			letter := fmt.Appendf(nil, `{"error":%q,"record":%s}`, err, result.Record.Value)
			err = cl.ProduceSync(ctx, &kgo.Record{Topic: "dead", Value: letter}).FirstErr()
		}
		dropsLost := r.dropsLostWrite || (r.dropsLostLetter && result.Record.Topic == "dead")
		isIgnored := r.ignoresRejection || (dropsLost && !errors.As(err, new(*kerr.Error)))
		if err != nil && !isIgnored {
			return err
		}
	}
	return nil
}

func parkWeakly(p *fakekafka.Process, in *kgo.Record) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(p.Addrs()...), kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite())
	if err != nil {
		return err
	}
	defer cl.Close()
	return cl.ProduceSync(p.Context(), &kgo.Record{Topic: "dead", Key: in.Key, Value: in.Value}).FirstErr()
}

type respondsOK struct{}

func (respondsOK) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
}

// lookUp calls an HTTP API until it gets a response, and reports whether its status is 200.
func lookUp(p *fakekafka.Process) bool {
	client := &http.Client{Transport: external.RoundTripper(p, "api", respondsOK{})}
	for ; p.Context().Err() == nil; pause(p.Context(), 100*time.Millisecond) {
		if resp, err := client.Get("http://api.invalid/"); err == nil {
			defer resp.Body.Close()
			return resp.StatusCode == http.StatusOK
		}
	}
	return true
}
