package broker_test

import (
	"bytes"
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// filledRequest returns a request with one entry at every level that can have an error.
func filledRequest(key wire.Key, version int16) kmsg.Request {
	req := kmsg.RequestForKey(int16(key))
	fillOne(reflect.ValueOf(req).Elem())
	req.SetVersion(version)
	brokertest.SetRequiredFields(req)
	return req
}

// fillOne gives each list one entry and each string a value. Numbers keep their defaults.
func fillOne(v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		if d, ok := v.Addr().Interface().(interface{ Default() }); ok {
			d.Default()
		}
		for i := range v.NumField() {
			if v.Field(i).CanSet() && v.Type().Field(i).Name != "UnknownTags" {
				fillOne(v.Field(i))
			}
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() != reflect.Uint8 {
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
			fillOne(v.Index(0))
		}
	case reflect.String:
		v.SetString("orders")
	case reflect.Pointer:
		if v.Type().Elem().Kind() == reflect.String {
			v.Set(reflect.New(v.Type().Elem()))
			fillOne(v.Elem())
		}
	}
}

// onWire encodes a response and decodes it as a client would.
func onWire(t *testing.T, req kmsg.Request, response protocol.Response) kmsg.Response {
	t.Helper()
	var body []byte
	if f, value := response.(*wire.FetchResponse); value {
		var enc wire.FetchEncoder
		body = bytes.Join(enc.Encode(1, req.GetVersion(), f), nil)[8:]
	} else {
		frame, err := wire.AppendResponse(nil, 1, response.(kmsg.Response))
		require.NoError(t, err)
		body = frame[8:]
	}
	if req.IsFlexible() && req.Key() != int16(wire.ApiVersions) {
		body = body[1:] // the header's tag section
	}
	resp := req.ResponseKind()
	require.NoError(t, resp.ReadFrom(body), "%T v%d", req, req.GetVersion())
	return resp
}

// Every error that a rule may inject appears in a decodable response, in every version of its API.
func TestEveryErrorIsEncodedInEveryVersion(t *testing.T) {
	t.Parallel()
	c := brokertest.Start(t, broker.Options{})
	for _, key := range wire.Keys() {
		if !broker.Served(key) {
			continue
		}
		versions := 0
		for version := int16(0); version <= 20; version++ {
			if !wire.Decodable(key, version) {
				continue
			}
			versions++
			for _, code := range protocol.ErrorCodes(release.Newest(), key) {
				r := &transport.Request{NodeID: 1, Key: key, Version: version, Body: filledRequest(key, version)}
				want := []wire.Code{code}
				switch {
				case key == wire.TxnOffsetCommit && version < 2 && code == wire.CoordinatorLoadInProgress:
					want = []wire.Code{wire.CoordinatorNotAvailable} // as in Kafka: these clients do not retry the original error
				case key == wire.DescribeLogDirs && version < 3 && code != wire.KafkaStorageError:
					want = nil // no field can carry it, so Kafka lists no directories
				}
				got := brokertest.ErrorCodes(onWire(t, r.Body, c.Faults.ErrorResponse(r, code)))
				slices.Sort(got)
				require.Equal(t, want, slices.Compact(got), "%s v%d %s", key, version, code)
			}
		}
		require.Positive(t, versions, "%s has no version", key)
	}
}

// Some APIs have both a top-level error and an error per entry. Each code goes where Kafka puts it.
func TestErrorsAppearAtKafkasLevel(t *testing.T) {
	t.Parallel()
	c := brokertest.Start(t, broker.Options{})
	for _, e := range []struct {
		key  wire.Key
		code wire.Code
		top  bool
	}{
		{wire.ElectLeaders, wire.ElectionNotNeeded, false},
		{wire.ElectLeaders, wire.InvalidRequest, true}, // also set on the partitions
		{wire.AlterPartitionReassignments, wire.NoReassignmentInProgress, false},
		{wire.AlterPartitionReassignments, wire.ClusterAuthorizationFailed, true},
		{wire.DescribeQuorum, wire.UnknownTopicOrPartition, false},
		{wire.DescribeQuorum, wire.NotLeaderOrFollower, true},
		{wire.DescribeLogDirs, wire.KafkaStorageError, false},
		{wire.DescribeLogDirs, wire.ClusterAuthorizationFailed, true},
		{wire.DescribeUserSCRAMCredentials, wire.ResourceNotFound, false},
		{wire.DescribeUserSCRAMCredentials, wire.ClusterAuthorizationFailed, true},
		{wire.OffsetDelete, wire.GroupSubscribedToTopic, false},
		{wire.OffsetDelete, wire.NotCoordinator, true},
		{wire.AddPartitionsToTxn, wire.InvalidTxnState, false},
		{wire.AddPartitionsToTxn, wire.ClusterAuthorizationFailed, true},
	} {
		_, version, _ := wire.Advertised(e.key)
		r := &transport.Request{NodeID: 1, Key: e.key, Version: version, Body: filledRequest(e.key, version)}
		resp := onWire(t, r.Body, c.Faults.ErrorResponse(r, e.code))
		top := wire.Code(reflect.ValueOf(resp).Elem().FieldByName("ErrorCode").Int())
		require.Equal(t, e.top, top == e.code, "%s %s: the top-level error is %s", e.key, e.code, top)
	}
}

// A rule can inject every error of every served API.
func TestFailActsOnEveryServedAPI(t *testing.T) {
	t.Parallel()
	c := brokertest.Start(t, broker.Options{Release: release.Newest(), Topics: []metadata.TopicSpec{{Name: "orders", Partitions: 1}}})
	raw, epoch := brokertest.Dial(t, c), int32(1)
	raw.Do(&kmsg.ShareFetchRequest{Version: 2, GroupID: kmsg.StringPtr("g"), MemberID: kmsg.StringPtr("m")})
	for key := range wire.Key(protocol.MaxKey) {
		if !broker.Served(key) {
			continue
		}
		version := int16(20)
		for !wire.Accepted(key, version) {
			version--
		}
		for _, code := range protocol.ErrorCodes(release.Newest(), key) {
			rule := &fault.Rule{Key: key, Partition: -1, Times: 1, Name: "the rule", Action: fault.Action{Fail: &code}}
			c.Faults.AddRule(rule)
			req := filledRequest(key, version)
			if f, ok := req.(*kmsg.FetchRequest); ok { // a rule fails only existing partitions
				f.Topics[0].TopicID = c.Meta.Load().Topic("orders").ID
				if protocol.AboutSession(code) {
					f.SessionID, f.SessionEpoch = 1, 1
				}
			}
			if key == wire.ShareFetch || key == wire.ShareAcknowledge {
				req = inShareSession(key, epoch, c.Meta.Load().Topic("orders").ID)
				if !protocol.FailsRequest(req, code) {
					epoch++
				}
			}
			require.Contains(t, brokertest.ErrorCodes(raw.Do(req)), code, "%s v%d", key, version)
			require.Equal(t, 1, rule.Acted())
			c.Faults.RemoveRule(rule)
			if key != wire.Fetch && protocol.AboutSession(code) { // the error has ended the session
				raw.Do(&kmsg.ShareFetchRequest{Version: 2, GroupID: kmsg.StringPtr("g"), MemberID: kmsg.StringPtr("m")})
				epoch = 1
			}
		}
	}
}

// inShareSession returns a request in which member "m" acknowledges a record of the topic.
func inShareSession(key wire.Key, epoch int32, topic [16]byte) kmsg.Request {
	req, group, member := filledRequest(key, 2), "g", "m"
	switch req := req.(type) {
	case *kmsg.ShareFetchRequest:
		req.GroupID, req.MemberID, req.ShareSessionEpoch, req.Topics[0].TopicID = &group, &member, epoch, topic
		req.MaxRecords = 1
	case *kmsg.ShareAcknowledgeRequest:
		req.GroupID, req.MemberID, req.ShareSessionEpoch, req.Topics[0].TopicID = &group, &member, epoch, topic
	}
	return req
}
