package kfake_test

// clienttests/conformance/kfake also runs this file against franz-go's kfake, with only the import changed. It must
// therefore stand alone, and use nothing that kfake lacks.

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"net"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"github.com/fakekafka/fakekafka/clients/kgotest/kfake"
)

func equal[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("got %+v, want %+v", got, want)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func fails(t *testing.T, err, want error) {
	t.Helper()
	if err == nil || want != nil && !errors.Is(err, want) {
		t.Fatalf("got error %v, want %v", err, want)
	}
}

// rig is a cluster in a synctest bubble, where a wait for nothing takes no time.
type rig struct {
	*kfake.Cluster
	t       *testing.T
	network *kfake.VirtualNetwork
}

// run starts a broker that has the topic "t" with two partitions.
func run(t *testing.T, test func(*testing.T, rig), opts ...kfake.Opt) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		network := new(kfake.VirtualNetwork)
		c, err := kfake.NewCluster(append([]kfake.Opt{kfake.Ports(9092), kfake.ListenFn(network.Listen), kfake.SeedTopics(2, "t")}, opts...)...)
		must(t, err)
		t.Cleanup(c.Close)
		test(t, rig{c, t, network})
	})
}

var threeBrokers = kfake.Ports(9092, 9093, 9094)

func (r rig) client(opts ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(r.ListenAddrs()...), kgo.Dialer(r.network.DialContext),
		kgo.ProducerBatchCompression(kgo.NoCompression()))...)
	must(r.t, err)
	r.t.Cleanup(cl.Close)
	return cl
}

type conn struct {
	net.Conn
	t *testing.T
}

func (r rig) dial(node int32) conn {
	nc, err := r.network.DialContext(r.t.Context(), "tcp", "localhost:"+strconv.Itoa(9092+int(node)))
	must(r.t, err)
	r.t.Cleanup(func() { nc.Close() })
	return conn{nc, r.t}
}

func (c conn) send(req kmsg.Request) conn {
	_, err := c.Write(kmsg.NewRequestFormatter().AppendRequest(nil, req, 1))
	must(c.t, err)
	return c
}

func (c conn) receive(req kmsg.Request) (kmsg.Response, error) {
	_ = c.SetReadDeadline(time.Now().Add(time.Second)) // on a closed pipe, the read fails too
	var size uint32
	if err := binary.Read(c, binary.BigEndian, &size); err != nil {
		return nil, err
	}
	frame := make([]byte, size)
	if _, err := io.ReadFull(c, frame); err != nil {
		return nil, err
	}
	resp, body := req.ResponseKind(), frame[4:]
	if resp.IsFlexible() {
		body = body[1:]
	}
	return resp, resp.ReadFrom(body)
}

func ask[R kmsg.Response](c conn, req kmsg.Request) R {
	c.t.Helper()
	resp, err := c.send(req).receive(req)
	must(c.t, err)
	return resp.(R)
}

// ping is a request without selectable contents, whose response has a top-level error code.
var ping = &kmsg.ListGroupsRequest{}

func (r rig) ping(node int32) int16 {
	return ask[*kmsg.ListGroupsResponse](r.dial(node), ping).ErrorCode
}

// respond returns a control function for ping.
func respond(code int16, before func()) func(kmsg.Request) (kmsg.Response, error, bool) {
	return func(kmsg.Request) (kmsg.Response, error, bool) {
		before()
		return &kmsg.ListGroupsResponse{ErrorCode: code}, nil, code != 0
	}
}

func nothing() {}

func (r rig) metadata(topics ...string) *kmsg.MetadataResponse {
	req := &kmsg.MetadataRequest{Version: 12, AllowAutoTopicCreation: true}
	for _, topic := range topics {
		req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &topic})
	}
	return ask[*kmsg.MetadataResponse](r.dial(0), req)
}

func recordBatch(key string, at time.Time) kmsg.RecordBatch {
	record := kmsg.Record{Key: []byte(key), Value: []byte("v")}
	record.Length = int32(len(record.AppendTo(nil)) - 1)
	b := kmsg.RecordBatch{
		PartitionLeaderEpoch: -1, Magic: 2, FirstTimestamp: at.UnixMilli(), MaxTimestamp: at.UnixMilli(),
		ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1, NumRecords: 1, Records: record.AppendTo(nil),
	}
	raw := b.AppendTo(nil)
	b.Length, b.CRC = int32(len(raw)-12), int32(crc32.Checksum(raw[21:], crc32.MakeTable(crc32.Castagnoli)))
	return b
}

func produceRequest(topic, key string, at time.Time, partitions ...int32) *kmsg.ProduceRequest {
	req := &kmsg.ProduceRequest{Version: 9, Acks: -1, TimeoutMillis: 1000, Topics: []kmsg.ProduceRequestTopic{{Topic: topic}}}
	batch := recordBatch(key, at)
	for _, p := range partitions {
		req.Topics[0].Partitions = append(req.Topics[0].Partitions, kmsg.ProduceRequestTopicPartition{Partition: p, Records: batch.AppendTo(nil)})
	}
	return req
}

// produce returns the error codes by partition.
func (r rig) produce(req *kmsg.ProduceRequest) map[int32]int16 {
	codes := map[int32]int16{}
	for _, topic := range ask[*kmsg.ProduceResponse](r.dial(0), req).Topics {
		for _, p := range topic.Partitions {
			codes[p.Partition] = p.ErrorCode
		}
	}
	return codes
}

func (r rig) produceToBoth() map[int32]int16 {
	return r.produce(produceRequest("t", "k", time.Now(), 0, 1))
}

func (r rig) ends() (ends []int64) {
	for _, p := range r.PartitionInfos("t") {
		ends = append(ends, p.HighWatermark)
	}
	return ends
}

func TestDefaults(t *testing.T) {
	t.Parallel()
	c := kfake.MustCluster(kfake.SeedTopics(1, "t"), kfake.SeedTopics(-1, "t"))
	defer c.Close()
	nc, err := net.Dial("tcp", c.ListenAddrs()[0])
	must(t, err)
	defer nc.Close()
	req := &kmsg.MetadataRequest{Version: 12, AllowAutoTopicCreation: true, Topics: []kmsg.MetadataRequestTopic{{Topic: kmsg.StringPtr("new")}}}
	resp := ask[*kmsg.MetadataResponse](conn{noDeadline{nc}, t}, req)
	equal(t, *resp.ClusterID, "kfake")
	equal(t, len(resp.Brokers), 3)
	for i, b := range resp.Brokers {
		equal(t, b.NodeID, int32(i))
		equal(t, *b.Rack, "krack")
		equal(t, "127.0.0.1:"+strconv.Itoa(int(b.Port)), c.ListenAddrs()[i])
	}
	equal(t, resp.Topics[0].ErrorCode, kerr.UnknownTopicOrPartition.Code)
	equal(t, c.TopicInfo("new"), nil)
	equal(t, len(c.PartitionInfos("t")), 10)
	equal(t, c.TopicInfo("t").NumReplicas, 3)
	equal(t, c.CurrentNode(), -1)
}

// noDeadline keeps a test on real sockets from depending on the machine's speed.
type noDeadline struct{ net.Conn }

func (noDeadline) SetReadDeadline(time.Time) error { return nil }

// It uses sockets, because fakekafka never shortens a fetch in a bubble.
func TestEmptyFetchWaitsAsLongAsAsked(t *testing.T) {
	t.Parallel()
	c := kfake.MustCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "t"))
	defer c.Close()
	nc, err := net.Dial("tcp", c.ListenAddrs()[0])
	must(t, err)
	defer nc.Close()
	req := &kmsg.FetchRequest{Version: 11, ReplicaID: -1, MaxWaitMillis: 300, MinBytes: 1, MaxBytes: 1000, Topics: []kmsg.FetchRequestTopic{
		{Topic: "t", Partitions: []kmsg.FetchRequestTopicPartition{{PartitionMaxBytes: 1000}}},
	}}
	for req.SessionEpoch = 0; req.SessionEpoch < 2; req.SessionEpoch++ {
		began := time.Now()
		req.SessionID = ask[*kmsg.FetchResponse](conn{noDeadline{nc}, t}, req).SessionID
		if waited := time.Since(began); waited < 290*time.Millisecond {
			t.Fatalf("the fetch returned after %s, want 300ms", waited)
		}
	}
}

func TestAutoCreatedTopicIsInTheFirstResponse(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		resp := r.metadata("new")
		equal(t, *resp.ClusterID, "c")
		equal(t, resp.Topics[0].ErrorCode, 0)
		equal(t, len(resp.Topics[0].Partitions), 4)
		equal(t, r.TopicIDInfo(resp.Topics[0].TopicID).Topic, "new")
	}, kfake.AllowAutoTopicCreation(), kfake.DefaultNumPartitions(4), kfake.ClusterID("c"))
}

func TestSessionTimeoutBounds(t *testing.T) {
	check := func(want map[time.Duration]bool) func(*testing.T, rig) {
		return func(t *testing.T, r rig) {
			for timeout, valid := range want {
				resp := ask[*kmsg.JoinGroupResponse](r.dial(0), &kmsg.JoinGroupRequest{
					Version: 5, Group: r.coordinated("g"), SessionTimeoutMillis: int32(timeout.Milliseconds()), ProtocolType: "consumer",
					Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "range"}},
				})
				equal(t, resp.ErrorCode == kerr.MemberIDRequired.Code, valid)
				equal(t, resp.ErrorCode == kerr.InvalidSessionTimeout.Code, !valid)
			}
		}
	}
	t.Parallel()
	t.Run("default", func(t *testing.T) {
		run(t, check(map[time.Duration]bool{5 * time.Second: false, 6 * time.Second: true, 5 * time.Minute: true, 6 * time.Minute: false}))
	})
	t.Run("set", func(t *testing.T) {
		run(t, check(map[time.Duration]bool{time.Second: true, time.Minute: false}),
			kfake.GroupMinSessionTimeout(time.Second), kfake.GroupMaxSessionTimeout(2*time.Second))
	})
}

// coordinated asks for a group's coordinator, as a client does first.
func (r rig) coordinated(group string) string {
	ask[*kmsg.FindCoordinatorResponse](r.dial(0), &kmsg.FindCoordinatorRequest{CoordinatorKey: group})
	return group
}

func TestBrokerConfigs(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		equal(t, r.produce(produceRequest("t", "k", time.Now(), 0))[0], 0)
		equal(t, r.produce(produceRequest("t", string(make([]byte, 50)), time.Now(), 0))[0], kerr.MessageTooLarge.Code)
	}, kfake.BrokerConfigs(map[string]string{
		"message.max.bytes": "100", "compression.type": "", "group.consumer.session.timeout.ms": "500",
		"group.share.record.lock.duration.ms": "1000", "share.record.lock.sweep.interval.ms": "200",
	}))
}

func TestMaxVersions(t *testing.T) {
	versions := kversion.V3_5_0()
	versions.SetMaxKeyVersion(int16(kmsg.Fetch), 11)
	versions.SetMaxKeyVersion(int16(kmsg.ListGroups), -1)
	run(t, func(t *testing.T, r rig) {
		got := kversion.FromApiVersionsResponse(ask[*kmsg.ApiVersionsResponse](r.dial(0), &kmsg.ApiVersionsRequest{}))
		for key, want := range map[kmsg.Key]int16{kmsg.Produce: 9, kmsg.Fetch: 11, kmsg.ListGroups: -1, kmsg.ShareFetch: -1} {
			version, _ := got.LookupMaxKeyVersion(int16(key))
			equal(t, version, want)
		}
		_, err := r.dial(0).send(ping).receive(ping)
		fails(t, err, io.EOF)
	}, kfake.MaxVersions(versions))
}

func TestMaxVersionsSelectsKafka44(t *testing.T) {
	newer := kversion.V4_0_0()
	newer.SetMaxKeyVersion(int16(kmsg.TxnOffsetCommit), 6)
	want := map[string]int16{"4.0": 5, "newer": 6}
	for name, versions := range map[string]*kversion.Versions{"4.0": kversion.V4_0_0(), "newer": newer} {
		t.Run(name, func(t *testing.T) {
			run(t, func(t *testing.T, r rig) {
				got := kversion.FromApiVersionsResponse(ask[*kmsg.ApiVersionsResponse](r.dial(0), &kmsg.ApiVersionsRequest{}))
				version, _ := got.LookupMaxKeyVersion(int16(kmsg.TxnOffsetCommit))
				equal(t, version, want[name])
			}, kfake.MaxVersions(versions))
		})
	}
}

func TestControlOrderAndRemoval(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		var observed atomic.Int32
		r.Control(respond(3, nothing))
		r.ControlKey(ping.Key(), respond(0, func() { observed.Add(1) }))
		r.ControlKey(ping.Key(), respond(1, nothing))
		r.ControlKey(ping.Key(), respond(2, nothing))
		r.ControlKey(int16(kmsg.Fetch), respond(9, nothing))
		equal(t, []int16{r.ping(0), r.ping(0), r.ping(0), r.ping(0)}, []int16{1, 2, 3, 0})
		equal(t, observed.Load(), 4)
	})
}

func TestKeepAndDropControl(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		calls := 0
		r.Control(respond(1, func() {
			switch calls++; calls {
			case 1:
				r.KeepControl() // once is enough
			case 3:
				r.DropControl()
				r.KeepControl()
			}
		}))
		equal(t, []int16{r.ping(0), r.ping(0), r.ping(0), r.ping(0)}, []int16{1, 1, 1, 0})

		r.Control(respond(0, func() {
			r.DropControl()
			r.Control(respond(2, nothing))
		}))
		equal(t, []int16{r.ping(0), r.ping(0), r.ping(0)}, []int16{0, 2, 0})
	})
}

func TestControlDisconnectsSwallowsAndEdits(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		req := produceRequest("t", "k", time.Now(), 0)
		r.Control(func(kmsg.Request) (kmsg.Response, error, bool) { return nil, errors.New("no"), true })
		_, err := r.dial(0).send(req).receive(req)
		fails(t, err, io.EOF)

		r.Control(func(kmsg.Request) (kmsg.Response, error, bool) { return nil, nil, true })
		_, err = r.dial(0).send(req).receive(req)
		fails(t, err, os.ErrDeadlineExceeded)
		equal(t, r.ends(), []int64{0, 0})

		r.Control(func(req kmsg.Request) (kmsg.Response, error, bool) {
			req.(*kmsg.ProduceRequest).Topics[0].Partitions[0].Partition = 1
			return nil, errors.New("ignored"), false
		})
		r.produce(req)
		equal(t, r.ends(), []int64{0, 1})
	})
}

func TestControlCallsTheCluster(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		r.Control(func(kmsg.Request) (kmsg.Response, error, bool) {
			r.KeepControl()
			err := r.MoveTopicPartition("t", 0, r.CurrentNode())
			return &kmsg.ListGroupsResponse{ErrorCode: int16(r.LeaderFor("t", 0))}, err, true
		})
		equal(t, []int16{r.ping(2), r.ping(0), r.ping(1)}, []int16{2, 0, 1})
	}, threeBrokers)
}

func TestBlockedControlBlocksOtherConnections(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		release := make(chan struct{})
		r.ControlKey(ping.Key(), respond(1, func() { <-release }))
		r.dial(0).send(ping)
		synctest.Wait()
		other := &kmsg.ApiVersionsRequest{}
		waiting := r.dial(0).send(other)
		_, err := waiting.receive(other)
		close(release)
		fails(t, err, os.ErrDeadlineExceeded)
		_, err = waiting.receive(other)
		must(t, err)
	})
}

func TestSleepControl(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		release := make(chan struct{})
		r.ControlKey(ping.Key(), func(kmsg.Request) (kmsg.Response, error, bool) {
			r.SleepControl(func() { <-release })
			return &kmsg.ListGroupsResponse{ErrorCode: int16(r.CurrentNode())}, nil, true
		})
		sleepers := []conn{r.dial(1).send(ping), r.dial(2).send(ping)}
		synctest.Wait()
		equal(t, r.CurrentNode(), -1)
		equal(t, len(r.metadata("t").Topics), 1)
		close(release)
		for i, c := range sleepers {
			resp, err := c.receive(ping)
			must(t, err)
			equal(t, resp.(*kmsg.ListGroupsResponse).ErrorCode, int16(i+1))
		}
		equal(t, r.ping(1), 0)
	}, threeBrokers)
}

func TestCloseWakesSleepingControls(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		release := make(chan struct{})
		defer close(release)
		var woke atomic.Bool
		r.Control(respond(1, func() {
			r.SleepControl(func() { <-release })
			woke.Store(true)
		}))
		r.dial(0).send(ping)
		synctest.Wait()
		began := time.Now()
		r.Close()
		synctest.Wait()
		equal(t, woke.Load(), true)
		equal(t, time.Since(began), 0)
	}, kfake.SleepOutOfOrder())
}

func TestFaultSelectsAndCounts(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		const unknown, notLeader = -1, 6
		r.Fault(kfake.Fault{Topic: "other", Count: -1}, kfake.Fault{Group: "g", Count: -1}, kfake.Fault{Nodes: []int32{1}, Count: -1},
			kfake.Fault{TxnID: "x", Count: -1}, kfake.Fault{Count: -1, When: func(kmsg.Request) bool { return false }})
		r.Fault(
			kfake.Fault{Topic: "t", Partitions: []int32{1}, Err: kerr.NotLeaderForPartition, Count: 2},
			kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Partitions: []int32{0, 1}},
		)
		equal(t, r.ping(0), 0)
		equal(t, r.produceToBoth(), map[int32]int16{0: unknown, 1: notLeader})
		equal(t, r.produceToBoth(), map[int32]int16{0: 0, 1: notLeader})
		equal(t, r.produceToBoth(), map[int32]int16{0: 0, 1: 0})
		equal(t, r.ends(), []int64{2, 1})

		h := r.Fault(kfake.Fault{Partitions: []int32{0, 1}, Count: -1})
		equal(t, r.produceToBoth(), map[int32]int16{0: unknown, 1: unknown})
		must(t, h.Wait(t.Context(), 1))
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		fails(t, h.Wait(ctx, 2), context.DeadlineExceeded)
		h.Remove()
		equal(t, r.produceToBoth(), map[int32]int16{0: 0, 1: 0})
		equal(t, h.Hits(), 1)
	})
}

// Kafka returns these errors for a whole request or topic.
func TestFaultFailsOnlyItsPartitionWithAnyError(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		for _, err := range []*kerr.Error{kerr.TopicAuthorizationFailed, kerr.InvalidRequiredAcks} {
			r.Fault(kfake.Fault{Topic: "t", Partitions: []int32{1}, Err: err})
			equal(t, r.produceToBoth(), map[int32]int16{0: 0, 1: err.Code})
		}
		equal(t, r.ends(), []int64{2, 0})

		r.coordinated("g")
		r.Fault(kfake.Fault{Topic: "t", Partitions: []int32{1}, Err: kerr.NotCoordinator})
		resp := ask[*kmsg.OffsetCommitResponse](r.dial(0), &kmsg.OffsetCommitRequest{Version: 2, Group: "g", Generation: -1, Topics: []kmsg.OffsetCommitRequestTopic{
			{Topic: "t", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: 1}, {Partition: 1, Offset: 1}}}}})
		codes := map[int32]int16{}
		for _, p := range resp.Topics[0].Partitions {
			codes[p.Partition] = p.ErrorCode
		}
		equal(t, codes, map[int32]int16{0: 0, 1: kerr.NotCoordinator.Code})
		equal(t, len(r.GroupInfo("g").Commits["t"]), 1)
	})
}

func TestFaultsOfAFetchSessionFormASequence(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		c := r.dial(0)
		req := &kmsg.FetchRequest{Version: 11, ReplicaID: -1, MaxBytes: 1000, Topics: []kmsg.FetchRequestTopic{
			{Topic: "t", Partitions: []kmsg.FetchRequestTopicPartition{{CurrentLeaderEpoch: -1, PartitionMaxBytes: 1000}}},
		}}
		req.SessionID, req.Topics = ask[*kmsg.FetchResponse](c, req).SessionID, nil
		errs := []*kerr.Error{kerr.KafkaStorageError, kerr.TopicAuthorizationFailed}
		for _, err := range errs {
			r.Fault(kfake.Fault{Topic: "t", Err: err})
		}
		for _, err := range errs {
			req.SessionEpoch++
			resp := ask[*kmsg.FetchResponse](c, req)
			equal(t, len(resp.Topics), 1)
			equal(t, resp.Topics[0].Partitions[0].ErrorCode, err.Code)
		}
	})
}

func TestFaultByCoordinatorKeyAndTopicID(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		find := func(kind int8, key string) int16 {
			req := &kmsg.FindCoordinatorRequest{Version: 2, CoordinatorType: kind, CoordinatorKey: key}
			return ask[*kmsg.FindCoordinatorResponse](r.dial(0), req).ErrorCode
		}
		r.Fault(kfake.Fault{Group: "g", Count: -1}, kfake.Fault{TxnID: "x", Count: -1})
		equal(t, []int16{find(0, "g"), find(0, "x"), find(1, "g"), find(1, "x")}, []int16{-1, 0, 0, -1})

		id := r.TopicInfo("t").TopicID
		r.Fault(kfake.Fault{TopicID: id, Count: -1})
		req := produceRequest("t", "k", time.Now(), 0)
		req.Version, req.Topics[0].TopicID = 13, id
		equal(t, r.produce(req)[0], -1)
	})
}

func TestFaultInMetadata(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		r.Fault(kfake.Fault{Topic: "t", Err: kerr.LeaderNotAvailable, Count: 2})
		equal(t, r.metadata("t").Topics[0].ErrorCode, kerr.LeaderNotAvailable.Code)
		equal(t, len(r.metadata().Topics), 0)
		r.Fault(kfake.Fault{Partitions: []int32{1}})
		topic := r.metadata("t").Topics[0]
		equal(t, topic.ErrorCode, 0)
		for _, p := range topic.Partitions {
			equal(t, p.ErrorCode, -int16(p.Partition))
		}
	})
}

func TestFaultTopLevelObserveAndControls(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		top := r.Fault(kfake.Fault{TopLevel: true, Err: kerr.CoordinatorNotAvailable})
		seen := r.Fault(kfake.Fault{Observe: true, Count: -1})
		equal(t, r.produceToBoth(), map[int32]int16{0: 0, 1: 0})
		r.Control(respond(1, nothing))
		hits := []int{seen.Hits()}
		for _, want := range []int16{1, kerr.CoordinatorNotAvailable.Code, 0} {
			equal(t, r.ping(0), want)
			hits = append(hits, seen.Hits())
		}
		equal(t, hits, []int{1, 1, 1, 2})
		equal(t, top.Hits(), 1)
	})
}

func TestFaultsAfterWhichTheRequestTakesEffect(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		for _, err := range []*kerr.Error{kerr.RequestTimedOut, kerr.NotEnoughReplicasAfterAppend, kerr.NotEnoughReplicas} {
			h := r.Fault(kfake.Fault{Partitions: []int32{1}, Err: err})
			equal(t, r.produceToBoth(), map[int32]int16{0: 0, 1: err.Code})
			equal(t, h.Hits(), 1)
		}
		equal(t, r.ends(), []int64{3, 2})

		r.coordinated("g")
		r.Fault(kfake.Fault{Err: kerr.RequestTimedOut, Count: -1})
		do := func(req kmsg.Request) { ask[kmsg.Response](r.dial(0), req) }
		do(&kmsg.DeleteRecordsRequest{Topics: []kmsg.DeleteRecordsRequestTopic{{Topic: "t", Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Offset: 1}}}}})
		equal(t, r.PartitionInfo("t", 0).LogStartOffset, 1)
		do(&kmsg.CreateTopicsRequest{Version: 4, TimeoutMillis: 1000, Topics: []kmsg.CreateTopicsRequestTopic{{Topic: "new", NumPartitions: 1, ReplicationFactor: 1}}})
		equal(t, len(r.PartitionInfos("new")), 1)
		do(&kmsg.CreatePartitionsRequest{TimeoutMillis: 1000, Topics: []kmsg.CreatePartitionsRequestTopic{{Topic: "new", Count: 2}}})
		equal(t, len(r.PartitionInfos("new")), 2)
		do(&kmsg.DeleteTopicsRequest{Version: 1, TimeoutMillis: 1000, TopicNames: []string{"new"}})
		equal(t, r.TopicInfo("new"), nil)
		do(&kmsg.OffsetCommitRequest{Version: 2, Group: "g", Generation: -1, Topics: []kmsg.OffsetCommitRequestTopic{
			{Topic: "t", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: 1}}}}})
		equal(t, r.GroupInfo("g").Commits["t"][0].Offset, 1)
	})
}

func TestFaultsAroundATimeoutFormASequence(t *testing.T) {
	t.Parallel()
	const timedOut, notLeader = 7, 6
	timeout, rejection := kerr.RequestTimedOut, kerr.NotLeaderForPartition
	first, second := []int32{0}, []int32{1}
	for name, c := range map[string]struct {
		faults []kfake.Fault
		codes  [2]map[int32]int16
		ends   []int64
	}{
		"Rejection": {[]kfake.Fault{{Err: timeout}, {Err: rejection}},
			[2]map[int32]int16{{0: timedOut, 1: timedOut}, {0: notLeader, 1: notLeader}}, []int64{1, 1}},
		"Timeout": {[]kfake.Fault{{Err: timeout, Topic: "t"}, {Err: timeout}},
			[2]map[int32]int16{{0: timedOut, 1: timedOut}, {0: timedOut, 1: timedOut}}, []int64{2, 2}},
		"Observer": {[]kfake.Fault{{Err: timeout}, {Observe: true, Count: -1}},
			[2]map[int32]int16{{0: timedOut, 1: timedOut}, {0: 0, 1: 0}}, []int64{2, 2}},
		"AfterARejection": {[]kfake.Fault{{Err: rejection, Partitions: second}, {Err: timeout, Partitions: second}},
			[2]map[int32]int16{{0: 0, 1: notLeader}, {0: 0, 1: timedOut}}, []int64{2, 1}},
		"OtherPartition": {[]kfake.Fault{{Err: timeout, Partitions: second}, {Err: rejection, Partitions: first}},
			[2]map[int32]int16{{0: notLeader, 1: timedOut}, {0: 0, 1: 0}}, []int64{1, 2}},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(t *testing.T, r rig) {
				h := r.Fault(c.faults...)
				equal(t, [2]map[int32]int16{r.produceToBoth(), r.produceToBoth()}, c.codes)
				equal(t, r.ends(), c.ends)
				equal(t, h.Hits(), 2)
			})
		})
	}
}

func TestFaultsOfAResourceFormASequence(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		faults := []kfake.Fault{
			{Resource: "t", Err: kerr.RequestTimedOut}, {Resource: "t", Err: kerr.PolicyViolation},
			{Resource: "t", Err: kerr.RequestTimedOut}, {Err: kerr.RequestTimedOut}, {Resource: "t", Err: kerr.InvalidConfig},
		}
		r.Fault(faults...)
		for _, f := range faults {
			resp := ask[*kmsg.AlterConfigsResponse](r.dial(0), &kmsg.AlterConfigsRequest{Resources: []kmsg.AlterConfigsRequestResource{
				{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "t"},
			}})
			equal(t, resp.Resources[0].ErrorCode, f.Err.Code)
		}
	})
}

// franz-go returns the error of a partition from a poll, but retries after one of a whole response.
func TestDefaultErrorOfAFetchReachesThePoll(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		group kgo.Opt
		fault kfake.Fault
	}{
		"Fetch":      {kgo.ConsumerGroup("g"), kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}}},
		"Topic":      {kgo.ConsumerGroup("g"), kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: "t"}},
		"ShareTopic": {kgo.ShareGroup("g"), kfake.Fault{Keys: []kmsg.Key{kmsg.ShareFetch}, Topic: "t"}},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(t *testing.T, r rig) {
				r.Fault(c.fault)
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				fails(t, r.client(c.group, kgo.ConsumeTopics("t")).PollFetches(ctx).Err(), kerr.UnknownServerError)
			})
		})
	}
}

func TestFaultMeetsTheRequestOfARunningControl(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		const unknown = -1
		r.Control(respond(0, func() {
			r.DropControl()
			r.Fault(kfake.Fault{Partitions: []int32{1}})
		}))
		equal(t, r.produceToBoth(), map[int32]int16{0: 0, 1: unknown})
		equal(t, r.produceToBoth(), map[int32]int16{0: 0, 1: 0})

		release := make(chan struct{})
		r.Control(respond(0, func() {
			r.DropControl()
			r.SleepControl(func() { <-release })
		}))
		sleeper := r.dial(0).send(ping)
		synctest.Wait()
		r.Fault(kfake.Fault{})
		close(release)
		resp, err := sleeper.receive(ping)
		must(t, err)
		equal(t, []int16{resp.(*kmsg.ListGroupsResponse).ErrorCode, r.ping(0)}, []int16{unknown, 0})
	})
}

// waitingFetch is a fetch of both partitions of "t" that waits at the broker.
type waitingFetch struct {
	conn
	req *kmsg.FetchRequest
}

const fetchWait = 500 * time.Millisecond

func (r rig) waitingFetch(incremental bool) waitingFetch {
	f := waitingFetch{r.dial(0), &kmsg.FetchRequest{Version: 11, ReplicaID: -1, MinBytes: 1, MaxBytes: 1000, Topics: []kmsg.FetchRequestTopic{
		{Topic: "t", Partitions: []kmsg.FetchRequestTopicPartition{{PartitionMaxBytes: 1000}, {Partition: 1, PartitionMaxBytes: 1000}}},
	}}}
	if incremental {
		f.req.SessionID = ask[*kmsg.FetchResponse](f.conn, f.req).SessionID
		f.req.SessionEpoch, f.req.Topics = 1, nil
	}
	f.req.MaxWaitMillis = int32(fetchWait.Milliseconds())
	f.send(f.req)
	synctest.Wait()
	return f
}

// fetched is the summary of a Fetch response.
type fetched struct {
	code        int16
	failed      []int32
	withRecords []int32
}

func (f waitingFetch) result() (got fetched) {
	message, err := f.receive(f.req)
	must(f.t, err)
	resp := message.(*kmsg.FetchResponse)
	got.code = resp.ErrorCode
	for _, topic := range resp.Topics {
		for _, p := range topic.Partitions {
			if p.ErrorCode != 0 {
				got.failed = append(got.failed, p.Partition)
			}
			if len(p.RecordBatches) > 0 {
				got.withRecords = append(got.withRecords, p.Partition)
			}
		}
	}
	return got
}

func TestFaultMeetsAWaitingFetch(t *testing.T) {
	t.Parallel()
	first, second := []int32{0}, []int32{1}
	for name, c := range map[string]struct {
		fault    kfake.Fault
		produced []int32
		want     fetched
	}{
		"SamePartition":  {kfake.Fault{Partitions: first}, first, fetched{failed: first}},
		"OtherPartition": {kfake.Fault{Partitions: second}, first, fetched{failed: second, withRecords: first}},
		"NoRecords":      {kfake.Fault{Partitions: second}, nil, fetched{failed: second}},
		"TopLevel":       {kfake.Fault{TopLevel: true}, first, fetched{code: -1}},
		"Observe":        {kfake.Fault{Observe: true, Count: -1}, first, fetched{withRecords: first}},
	} {
		for kind, incremental := range map[string]bool{"Full": false, "Incremental": true} {
			t.Run(name+kind, func(t *testing.T) {
				run(t, func(t *testing.T, r rig) {
					f := r.waitingFetch(incremental)
					fault := c.fault
					fault.Keys = []kmsg.Key{kmsg.Fetch}
					h := r.Fault(fault)
					synctest.Wait()
					equal(t, h.Hits(), 0)
					if c.produced != nil {
						r.produce(produceRequest("t", "k", time.Now(), c.produced...))
					}
					equal(t, f.result(), c.want)
					equal(t, h.Hits(), 1)
				})
			})
		}
	}
}

func TestControlMeetsAWaitingFetchOnce(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		var early, late atomic.Int32
		r.ControlKey(int16(kmsg.Fetch), respond(0, func() { early.Add(1) }))
		f := r.waitingFetch(false)
		r.ControlKey(int16(kmsg.Fetch), respond(0, func() { late.Add(1) }))
		equal(t, f.result(), fetched{})
		equal(t, []int32{early.Load(), late.Load()}, []int32{1, 1})

		f = r.waitingFetch(true)
		r.ControlKey(int16(kmsg.Fetch), func(req kmsg.Request) (kmsg.Response, error, bool) {
			return &kmsg.FetchResponse{Version: req.GetVersion(), ErrorCode: 5}, nil, true
		})
		r.produceToBoth()
		equal(t, f.result(), fetched{code: 5})
		equal(t, []int32{early.Load(), late.Load()}, []int32{3, 3})
	})
}

func TestControlEditsAWaitingFetch(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		incremental bool
		edit        func(*kmsg.FetchRequest)
		want        fetched
	}{
		"Partitions": {false, func(req *kmsg.FetchRequest) {
			req.Topics[0].Partitions = req.Topics[0].Partitions[1:]
		}, fetched{withRecords: []int32{1}}},
		"Session": {true, func(req *kmsg.FetchRequest) {
			req.ForgottenTopics = []kmsg.FetchRequestForgottenTopic{{Topic: "t", Partitions: []int32{0}}}
		}, fetched{withRecords: []int32{1}}},
		"SessionEpoch": {true, func(req *kmsg.FetchRequest) { req.SessionEpoch = 99 }, fetched{code: kerr.InvalidFetchSessionEpoch.Code}},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(t *testing.T, r rig) {
				f := r.waitingFetch(c.incremental)
				r.ControlKey(int16(kmsg.Fetch), func(req kmsg.Request) (kmsg.Response, error, bool) {
					r.DropControl()
					c.edit(req.(*kmsg.FetchRequest))
					return nil, nil, false
				})
				r.produce(produceRequest("t", "k", time.Now(), 1, 0))
				equal(t, f.result(), c.want)
			})
		})
	}
}

func TestIdleMemberGetsNoRecordThroughANewFault(t *testing.T) {
	t.Parallel()
	for key, group := range map[kmsg.Key]kgo.Opt{kmsg.Fetch: kgo.ConsumerGroup("g"), kmsg.ShareFetch: kgo.ShareGroup("g")} {
		for name, block := range map[string]func(rig) (end func()){
			"Fault": func(r rig) func() {
				return r.Fault(kfake.Fault{Keys: []kmsg.Key{key}, Topic: "t", Err: kerr.KafkaStorageError, Count: -1}).Remove
			},
			"Control": func(r rig) func() {
				var ended atomic.Bool
				r.ControlKey(key.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
					r.KeepControl()
					return nil, errors.New("closed"), !ended.Load()
				})
				return func() { ended.Store(true) }
			},
		} {
			if key == kmsg.ShareFetch && name == "Control" {
				continue // see TestNewControlEditsTheNextShareFetch
			}
			t.Run(key.Name()+name, func(t *testing.T) {
				run(t, func(t *testing.T, r rig) {
					r.SetGroupConfigs("g", map[string]string{"share.auto.offset.reset": "earliest"})
					cl := r.client(group, kgo.ConsumeTopics("t"))
					poll := func(limit time.Duration) int {
						ctx, cancel := context.WithTimeout(t.Context(), limit)
						defer cancel()
						for ctx.Err() == nil {
							if n := cl.PollFetches(ctx).NumRecords(); n > 0 {
								return n
							}
						}
						return 0
					}
					equal(t, poll(7200*time.Millisecond), 0)
					end := block(r)
					r.produce(produceRequest("t", "k", time.Now(), 0))
					equal(t, poll(time.Second), 0)
					end()
					equal(t, poll(20*time.Second), 1) // sooner than the lock of a share record would expire
				})
			})
		}
	}
}

func TestTopicCalls(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		must(t, r.CreateTopic("new", -1, map[string]string{"retention.ms": "5000"}))
		info := r.TopicInfo("new")
		equal(t, info, &kfake.TopicInfo{Topic: "new", TopicID: r.metadata("new").Topics[0].TopicID, NumReplicas: 1, Configs: map[string]*string{"retention.ms": kmsg.StringPtr("5000")}})
		equal(t, len(r.PartitionInfos("new")), 10)
		fails(t, r.CreateTopic("new", 1, nil), kerr.TopicAlreadyExists)
		must(t, r.DeleteTopic("new"))
		fails(t, r.DeleteTopic("new"), kerr.UnknownTopicOrPartition)
		equal(t, r.PartitionInfos("new"), nil)
		equal(t, r.LeaderFor("new", 0), -1)
		must(t, r.CreateTopic("new", 1, nil))
		equal(t, r.TopicIDInfo(info.TopicID), nil)
		equal(t, r.PartitionInfo("new", 1), nil)

		future := time.Now().Add(100 * time.Hour)
		for _, at := range []time.Time{time.Now(), future, time.Now()} {
			equal(t, r.produce(produceRequest("t", "k", at, 1))[1], 0)
		}
		batch := recordBatch("k", future)
		equal(t, r.PartitionInfo("t", 1), &kfake.PartitionInfo{
			Partition: 1, HighWatermark: 3, LastStableOffset: 3, MaxTimestamp: future.UnixMilli(), NumBytes: 3 * int64(len(batch.AppendTo(nil))),
		})
		equal(t, r.PartitionInfo("t", 0), &kfake.PartitionInfo{})
		fails(t, r.DeleteRecords("t", 1, 4), kerr.OffsetOutOfRange)
		fails(t, r.DeleteRecords("t", 2, 0), kerr.UnknownTopicOrPartition)
		must(t, r.DeleteRecords("t", 1, -1))
		equal(t, r.PartitionInfo("t", 1).LogStartOffset, 3)

		must(t, r.MoveTopicPartition("t", 0, 0))
		r.ShufflePartitionLeaders()
		equal(t, []int32{r.PartitionInfo("t", 0).Epoch, r.PartitionInfo("t", 1).Epoch}, []int32{2, 1})
		fails(t, r.MoveTopicPartition("t", 0, 1), nil)
		fails(t, r.MoveTopicPartition("t", 2, 0), nil)
	})
}

func TestRetentionAndCompactionRunOnlyOnRequest(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		must(t, r.CreateTopic("aging", 1, map[string]string{"retention.ms": "3600000"}))
		must(t, r.CreateTopic("compacted", 1, map[string]string{"cleanup.policy": "compact"}))
		for i, key := range []string{"a", "a", "b"} {
			r.produce(produceRequest("aging", key, time.Now().Add(time.Duration(i-2)*2*time.Hour), 0))
			r.produce(produceRequest("compacted", key, time.Now(), 0))
		}
		before := r.PartitionInfo("compacted", 0).NumBytes
		time.Sleep(time.Minute)
		equal(t, r.PartitionInfo("aging", 0).LogStartOffset, 0)
		r.ApplyRetention()
		equal(t, r.PartitionInfo("aging", 0).LogStartOffset, 2)
		r.Compact()
		equal(t, r.PartitionInfo("compacted", 0).NumBytes, before/3*2)
	})
}

func TestRetentionKeepsNewRecordsAfterALeaderChange(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		const month = 30 * 24 * time.Hour
		r.produce(produceRequest("t", "expired", time.Now().Add(-month), 0))
		r.produce(produceRequest("t", "new", time.Now(), 0))
		r.ShufflePartitionLeaders()
		r.ApplyRetention()
		equal(t, r.PartitionInfo("t", 0).LogStartOffset, 1)
	})
}

func TestRetentionFollowsDynamicBrokerConfigs(t *testing.T) {
	for _, c := range []struct {
		name, value string
		age         time.Duration
		start       int64
	}{
		{"log.retention.ms", "-1", 30 * 24 * time.Hour, 0},
		{"log.retention.ms", "3600000", 2 * time.Hour, 1},
		{"log.retention.bytes", "100", 0, 1}, // it has room for one batch
	} {
		t.Run(c.name+"="+c.value, func(t *testing.T) {
			run(t, func(t *testing.T, r rig) {
				resp := ask[*kmsg.IncrementalAlterConfigsResponse](r.dial(0), &kmsg.IncrementalAlterConfigsRequest{
					Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
						ResourceType: kmsg.ConfigResourceTypeBroker,
						Configs:      []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: c.name, Value: &c.value}},
					}},
				})
				equal(t, resp.Resources[0].ErrorCode, 0)
				r.produce(produceRequest("t", "old", time.Now().Add(-c.age), 0))
				r.produce(produceRequest("t", "new", time.Now(), 0))
				r.ApplyRetention()
				equal(t, r.PartitionInfo("t", 0).LogStartOffset, c.start)
			})
		})
	}
}

func TestRetentionBySizeDeletesWholeBatches(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		batch := recordBatch("k", time.Now())
		size := len(batch.AppendTo(nil))
		for limit, start := range map[int]int64{0: 3, 2*size - 1: 2, 2 * size: 1, 3 * size: 0} {
			topic := strconv.Itoa(limit)
			must(t, r.CreateTopic(topic, 1, map[string]string{"retention.bytes": topic}))
			for range 3 {
				r.produce(produceRequest(topic, "k", time.Now(), 0))
			}
			r.ApplyRetention()
			r.ApplyRetention()
			equal(t, r.PartitionInfo(topic, 0).LogStartOffset, start)
		}
	})
}

func TestFollowerServesFetches(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		must(t, r.MoveTopicPartition("t", 0, 0))
		r.produce(produceRequest("t", "k", time.Now(), 0))
		r.SetFollowers("t", 0, []int32{1})
		resp := ask[*kmsg.FetchResponse](r.dial(1), &kmsg.FetchRequest{Version: 11, ReplicaID: -1, MaxBytes: 1000, SessionEpoch: -1, Topics: []kmsg.FetchRequestTopic{
			{Topic: "t", Partitions: []kmsg.FetchRequestTopicPartition{{CurrentLeaderEpoch: -1, PartitionMaxBytes: 1000}}},
		}})
		equal(t, len(resp.Topics[0].Partitions[0].RecordBatches) > 0, true)
	}, threeBrokers)
}

func TestNodes(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		fails(t, r.RemoveNode(0), nil)
		for _, c := range []struct{ asked, want int32 }{{7, 7}, {-1, 8}, {5, 5}} {
			id, port, err := r.AddNode(c.asked, 9092+int(c.want))
			must(t, err)
			equal(t, []int{int(id), port}, []int{int(c.want), 9092 + int(c.want)})
		}
		_, _, err := r.AddNode(5, 9999)
		fails(t, err, nil)
		must(t, r.MoveTopicPartition("t", 0, 8))
		must(t, r.RemoveNode(8))
		fails(t, r.RemoveNode(8), nil)
		equal(t, slices.Contains([]int32{0, 5, 7}, r.LeaderFor("t", 0)), true)
		equal(t, slices.Sorted(slices.Values(r.ListenAddrs())), []string{"localhost:9092", "localhost:9097", "localhost:9099"})

		coordinators := func() (nodes []int32) {
			for i := range 20 {
				key := strconv.Itoa(i)
				req := &kmsg.FindCoordinatorRequest{Version: 2, CoordinatorType: int8(i % 2), CoordinatorKey: key}
				nodes = append(nodes, ask[*kmsg.FindCoordinatorResponse](r.dial(0), req).NodeID)
				equal(t, r.CoordinatorFor(key), nodes[i])
			}
			return nodes
		}
		before := coordinators()
		r.RehashCoordinators()
		equal(t, slices.Equal(coordinators(), before), false)
	})
}

func TestGroupInfo(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		equal(t, r.GroupInfo("g"), nil)
		r.produce(produceRequest("t", "k", time.Now(), 1))
		cl := r.client(kgo.ClientID("worker"), kgo.InstanceID("pod"), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("t"))
		g, err := r.WaitGroupStable(t.Context(), "g", 1)
		must(t, err)
		m := g.Members[0]
		equal(t, []any{g.Group, g.State, g.Epoch, g.NumAssigned()}, []any{"g", "Stable", int32(1), 2})
		equal(t, []any{m.ClientID, *m.InstanceID, m.SubscribedTopics, m.Assignment}, []any{"worker", "pod", []string{"t"}, map[string][]int32{"t": {0, 1}}})

		equal(t, cl.PollFetches(t.Context()).NumRecords(), 1)
		must(t, cl.CommitUncommittedOffsets(t.Context()))
		g, err = r.WaitGroupInfo(t.Context(), "g", func(g *kfake.GroupInfo) bool { return len(g.Commits) > 0 })
		must(t, err)
		equal(t, g.Commits["t"][1].Offset, 1)

		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
		defer cancel()
		g, err = r.WaitGroupStable(ctx, "g", 2)
		fails(t, err, context.DeadlineExceeded)
		equal(t, g != nil, true)
	})
}

func TestSetGroupConfigs(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		r.SetGroupConfigs("g", map[string]string{"share.auto.offset.reset": "earliest", "share.record.lock.duration.ms": "1000"})
		equal(t, r.GroupInfo("g"), nil)
		resp := ask[*kmsg.DescribeConfigsResponse](r.dial(0), &kmsg.DescribeConfigsRequest{Version: 1, Resources: []kmsg.DescribeConfigsRequestResource{
			{ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: "g", ConfigNames: []string{"share.auto.offset.reset"}},
		}})
		equal(t, *resp.Resources[0].Configs[0].Value, "earliest")
	})
}

func TestUsersAndACLs(t *testing.T) {
	write := kfake.ACL{Resource: kmsg.ACLResourceTypeTopic, Name: "t", Pattern: kmsg.ACLResourcePatternTypeLiteral, Operation: kmsg.ACLOperationWrite, Allow: true}
	run(t, func(t *testing.T, r rig) {
		produce := func(user, pass string) error {
			cl := r.client(kgo.SASL(plain.Auth{User: user, Pass: pass}.AsMechanism()), kgo.DisableIdempotentWrite())
			if err := cl.Ping(t.Context()); err != nil {
				return err
			}
			return cl.ProduceSync(t.Context(), &kgo.Record{Topic: "t"}).FirstErr()
		}
		must(t, produce("root", "r"))
		must(t, produce("writer", "w"))
		fails(t, produce("guest", "g"), kerr.TopicAuthorizationFailed)
		fails(t, produce("root", "wrong"), nil)
	}, kfake.EnableSASL(), kfake.EnableACLs(), kfake.Superuser("PLAIN", "root", "r"), kfake.User("PLAIN", "writer", "w", write), kfake.User("PLAIN", "guest", "g"))
}

func TestACLsAreStoredButNotEnforcedByDefault(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		resp := ask[*kmsg.CreateACLsResponse](r.dial(0), &kmsg.CreateACLsRequest{Version: 1, Creations: []kmsg.CreateACLsRequestCreation{{
			ResourceType: kmsg.ACLResourceTypeTopic, ResourceName: "t", ResourcePatternType: kmsg.ACLResourcePatternTypeLiteral,
			Principal: "User:*", Host: "*", Operation: kmsg.ACLOperationAll, PermissionType: kmsg.ACLPermissionTypeDeny,
		}}})
		equal(t, resp.Results[0].ErrorCode, 0)
		equal(t, r.produceToBoth(), map[int32]int16{0: 0, 1: 0})
	}, kfake.Superuser("PLAIN", "unused", "without EnableSASL"))
}

func TestDataDir(t *testing.T) {
	dir := kfake.DataDir(t.TempDir())
	run(t, func(t *testing.T, r rig) {
		r.produceToBoth()
		r.Close()
		c, err := kfake.NewCluster(dir, kfake.Ports(9092), kfake.ListenFn(new(kfake.VirtualNetwork).Listen))
		must(t, err)
		defer c.Close()
		equal(t, c.PartitionInfo("t", 1).HighWatermark, 1)
	}, dir)
}

func TestBatchRecords(t *testing.T) {
	t.Parallel()
	batch := recordBatch("k", time.Now())
	compressor, err := kgo.DefaultCompressor(kgo.SnappyCompression())
	must(t, err)
	compressed := batch
	compressed.Records, _ = compressor.Compress(new(bytes.Buffer), batch.Records)
	compressed.Attributes = 2
	for _, b := range []kmsg.RecordBatch{batch, compressed} {
		records, err := kfake.BatchRecords(b)
		must(t, err)
		equal(t, len(records), 1)
		equal(t, string(records[0].Key), "k")
	}
	batch.Records = batch.Records[:3]
	_, err = kfake.BatchRecords(batch)
	fails(t, err, nil)
}

func TestBasicLogger(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	logger := kfake.BasicLogger(&out, kfake.LogLevelInfo)
	for level := kfake.LogLevelError; level <= kfake.LogLevelDebug; level++ {
		logger.Logf(level, "level %d", level)
	}
	equal(t, regexp.MustCompile(`\d\d:\d\d:\d\d\.\d{3} `).ReplaceAllString(out.String(), "> "), "> [ERR] level 1\n> [WRN] level 2\n> [INF] level 3\n")
	equal(t, kfake.LogLevelDebug.String()+kfake.LogLevelNone.String(), "DBGNON")
}
