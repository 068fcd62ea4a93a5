package kfake_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/clients/kgotest/kfake"
	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestFakekafkaIsTheSameCluster(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		r.produceToBoth()
		r.Fakekafka().Topic("t").AwaitRecords(t, fakekafka.AnyOrder(fakekafka.KV("k", "v").On(0), fakekafka.KV("k", "v").On(1)))
	})
}

func TestAssertionsCountExpiredRecordsButNotDeletedOnes(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		noMore := func() error { return r.Fakekafka().Topic("t").Has(t.Context(), fakekafka.AnyOrder()) }
		r.produce(produceRequest("t", "deleted", time.Now(), 0))
		must(t, r.DeleteRecords("t", 0, -1))
		must(t, noMore())

		r.produce(produceRequest("t", "expired", time.Now().Add(-30*24*time.Hour), 0))
		r.ApplyRetention()
		equal(t, strings.Contains(fmt.Sprint(noMore()), "offset 1, deleted"), true)
	})
}

// kfake's AddNode elects new leaders. Ours does not, as docs/migrating.md says.
func TestAddedNodeLeadsOnlyAfterAShuffle(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		node, _, err := r.AddNode(-1, 9093)
		must(t, err)
		leads := func(p *kfake.PartitionInfo) bool { return p.Leader == node }
		equal(t, slices.ContainsFunc(r.PartitionInfos("many"), leads), false)
		r.ShufflePartitionLeaders()
		equal(t, slices.ContainsFunc(r.PartitionInfos("many"), leads), true)
	}, kfake.SeedTopics(64, "many"))
}

// A waiting fetch has already applied its acknowledgements, so it must not use up their fault.
func TestFaultOfAnAcknowledgementSkipsAWaitingFetch(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		r.SetGroupConfigs("g", map[string]string{"share.auto.offset.reset": "earliest"})
		acknowledged := make(chan error, 1)
		cl := r.client(kgo.ShareGroup("g"), kgo.ConsumeTopics("t"),
			kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) { acknowledged <- results[0].Err }))
		ctx, cancel := context.WithTimeout(t.Context(), 7200*time.Millisecond)
		defer cancel()
		equal(t, cl.PollFetches(ctx).NumRecords(), 0)

		h := r.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ShareFetch, kmsg.ShareAcknowledge}, Topic: "t", Err: kerr.InvalidRecordState})
		r.produce(produceRequest("t", "k", time.Now(), 0))
		cl.PollFetches(t.Context()).Records()[0].Ack(kgo.AckAccept)
		fails(t, <-acknowledged, kerr.InvalidRecordState)
		equal(t, h.Hits(), 1)
	})
}

// kfake passes a waiting ShareFetch to a new function. Here its edit would be lost, so the function
// gets the next request.
func TestNewControlEditsTheNextShareFetch(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		r.SetGroupConfigs("g", map[string]string{"share.auto.offset.reset": "earliest"})
		cl := r.client(kgo.ShareGroup("g"), kgo.ConsumeTopics("t"))
		poll := func() int {
			ctx, cancel := context.WithTimeout(t.Context(), 7200*time.Millisecond)
			defer cancel()
			return cl.PollFetches(ctx).NumRecords()
		}
		var rejected atomic.Int32
		r.Fakekafka().On(fakekafka.ShareFetch).Observe(func(call *fakekafka.Call) {
			if call.Response.(*kmsg.ShareFetchResponse).ErrorCode == kerr.InvalidShareSessionEpoch.Code {
				rejected.Add(1)
			}
		})
		equal(t, poll(), 0)

		r.ControlKey(int16(kmsg.ShareFetch), func(req kmsg.Request) (kmsg.Response, error, bool) {
			r.DropControl()
			req.(*kmsg.ShareFetchRequest).ShareSessionEpoch = 9999
			return nil, nil, false
		})
		r.produce(produceRequest("t", "k", time.Now(), 0))
		equal(t, poll(), 1)
		poll()
		equal(t, rejected.Load(), 1)
	})
}

func TestUnsupportedAndInvalidOptions(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		opts []kfake.Opt
		want error // nil for any
	}{
		{[]kfake.Opt{kfake.BlackholeProduce()}, errors.ErrUnsupported},
		{[]kfake.Opt{kfake.SyntheticFetch(kfake.SyntheticBatch{})}, errors.ErrUnsupported},
		{[]kfake.Opt{kfake.EnableSASL(), kfake.User("PLAIN", "a", "")}, nil},
		{[]kfake.Opt{kfake.User("GSSAPI", "a", "1")}, nil},
		{[]kfake.Opt{kfake.BrokerConfigs(map[string]string{"no.such.config": "1"})}, nil},
		{[]kfake.Opt{kfake.NumBrokers(0)}, nil},
		{[]kfake.Opt{nil}, nil},
	} {
		_, err := kfake.NewCluster(c.opts...)
		fails(t, err, c.want)
	}
}

func TestCallsThatKafkaCannotFollowLogAnError(t *testing.T) {
	var log errorLog
	run(t, func(t *testing.T, r rig) {
		r.SetFollowers("t", 0, []int32{0})
		r.SetFollowers("unknown", 0, []int32{1})
		equal(t, len(log), 0)
		r.SetFollowers("t", 0, []int32{1})
		r.SetGroupConfigs("g", map[string]string{"no.such.config": "1", "share.auto.offset.reset": "earliest"})
		equal(t, len(log), 2)
		equal(t, strings.Contains(log[0], "broker 1 rejects fetches of t-0"), true)
		equal(t, strings.Contains(log[1], "no.such.config is not set"), true)
	}, kfake.WithLogger(&log))
}

type errorLog []string

func (l *errorLog) Logf(level kfake.LogLevel, format string, args ...any) {
	if level == kfake.LogLevelError {
		*l = append(*l, fmt.Sprintf(format, args...))
	}
}

func TestClientConfigUsesTheMechanismOfTheUser(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		must(t, r.client(kgotest.Opts(r.Fakekafka(), "app")...).Ping(t.Context()))
	}, kfake.EnableSASL())
}
