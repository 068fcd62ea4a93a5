package kfake

import (
	"reflect"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// treatment is how a fault deals with a request.
type treatment int

const (
	ignore        treatment = iota
	reject                  // fail it without handling it
	failReply               // handle it, then fail it
	countNow                // observe a request that may wait for long
	countAfter              // observe it once it has taken effect
	editMetadata            // select from the response, which names more than the request
	withhold                // fail some resources of the request, and handle the others
	editListing             // select resources from the response, because the request names none
	editUnknownID           // replace the error for a topic ID that the brokers do not know
)

// addRules expresses the fault as fakekafka's rules.
func (f *activeFault) addRules() (rules []*fakekafka.FaultRule) {
	gets := func(t treatment, then func(*fakekafka.Call) bool) func(*fakekafka.Call) bool {
		return func(call *fakekafka.Call) bool { return f.treatment(call) == t && then(call) }
	}
	always := func(*fakekafka.Call) bool { return true }
	if f.TopicID != [16]byte{} && f.topic == "" {
		return append(rules, f.on(fakekafka.AnyAPI).When(gets(editUnknownID, always)).Rewrite(f.editUnknownID))
	}
	if f.Resource != "" {
		rules = append(rules, f.on(fakekafka.AnyAPI).When(gets(editListing, always)).Rewrite(f.editListing))
		rules = append(rules, f.addWithholdRules(gets(withhold, f.hit))...)
	}
	for i := range max(len(f.Partitions), 1) {
		add := func(when func(*fakekafka.Call) bool) *fakekafka.FaultRule {
			rule := f.on(fakekafka.AnyAPI).Forced().When(when)
			if f.topic != "" {
				rule.Topic(f.topic)
			}
			if len(f.Partitions) > 0 {
				rule.Partition(f.Partitions[i])
			}
			if f.Group != "" {
				rule.Group(f.Group)
			}
			rules = append(rules, rule)
			return rule
		}
		if f.Observe {
			add(gets(countNow, f.hit)).Before(func(*fakekafka.Call) {})
			add(gets(countAfter, f.admit)).Observe(f.count)
			continue
		}
		add(gets(reject, f.hit)).Fail(f.code)
		if f.code == fakekafka.RequestTimedOut || f.code == fakekafka.NotEnoughReplicasAfterAppend {
			add(gets(failReply, f.admit)).Observe(f.count)
			add(gets(failReply, f.admit)).FailReply(f.code)
		}
	}
	if f.selectsKey(kmsg.Metadata) {
		rules = append(rules, f.on(fakekafka.Metadata).When(gets(editMetadata, always)).Rewrite(f.editMetadata))
	}
	return rules
}

// on begins one of the fault's rules.
func (f *activeFault) on(api fakekafka.API) *fakekafka.FaultRule {
	return asFault(f.h.c.k.On(api).Optional(), f.h.controlled)
}

// treatment also applies the selectors that fakekafka's rules lack or read more widely.
func (f *activeFault) treatment(call *fakekafka.Call) treatment {
	key := kmsg.Key(call.API)
	byID := f.TopicID != [16]byte{}
	if f.TxnID != "" && !slices.Contains(transactionalIDs(call.Request), f.TxnID) {
		return ignore
	}
	if f.h.c.withheld.leavesNothingFor(f, call) {
		return ignore
	}
	if f.Resource != "" {
		if t, decided := f.resourceTreatment(call.Request); decided {
			return t
		}
	}
	if byID && f.topic == "" {
		if key == kmsg.Fetch && f.Group == "" {
			return editUnknownID
		}
		return ignore
	}
	switch key {
	case kmsg.Metadata:
		if f.Group != "" {
			return ignore
		}
		if byID || len(f.Partitions) > 0 || len(call.Request.(*kmsg.MetadataRequest).Topics) == 0 {
			return editMetadata
		}
	case kmsg.DescribeConfigs, kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs:
		if f.topic != "" || len(f.Partitions) > 0 {
			return ignore
		}
	case kmsg.CreateTopics, kmsg.DeleteTopics, kmsg.CreatePartitions:
		if len(f.Partitions) > 0 {
			return ignore
		}
	}
	switch {
	case byID && !usesTopicIDs(call.Request, f.TopicID):
		return ignore
	case f.Observe && mayWait(key):
		return countNow
	case f.Observe:
		return countAfter
	case takesEffect(key, f.code):
		return failReply
	}
	return reject
}

func mayWait(key kmsg.Key) bool {
	switch key {
	case kmsg.Fetch, kmsg.ShareFetch, kmsg.JoinGroup, kmsg.SyncGroup, kmsg.Heartbeat, kmsg.ConsumerGroupHeartbeat, kmsg.ShareGroupHeartbeat:
		return true
	}
	return false
}

// takesEffect reports whether a request that fails with the code is applied anyway.
func takesEffect(key kmsg.Key, code fakekafka.ErrorCode) bool {
	switch key {
	case kmsg.Produce, kmsg.WriteTxnMarkers:
		return code == fakekafka.RequestTimedOut || code == fakekafka.NotEnoughReplicasAfterAppend
	case kmsg.CreateTopics, kmsg.DeleteTopics, kmsg.CreatePartitions, kmsg.DeleteRecords, kmsg.ElectLeaders,
		kmsg.AlterPartitionAssignments, kmsg.OffsetCommit, kmsg.TxnOffsetCommit, kmsg.DeleteGroups,
		kmsg.AlterShareGroupOffsets, kmsg.DeleteShareGroupOffsets, kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs,
		kmsg.CreateACLs, kmsg.DeleteACLs, kmsg.AlterClientQuotas, kmsg.AlterUserSCRAMCredentials, kmsg.UpdateFeatures:
		return code == fakekafka.RequestTimedOut
	}
	return false
}

// usesTopicIDs reports whether a request can select a topic by this ID. The rule matches the topic.
func usesTopicIDs(req kmsg.Request, id [16]byte) bool {
	switch req := req.(type) {
	case *kmsg.FetchRequest:
		if req.Version >= 13 && req.SessionEpoch > 0 {
			return true // its session may have the topic
		}
	case *kmsg.ShareFetchRequest:
		if req.ShareSessionEpoch > 0 {
			return true
		}
	}
	return containsID(reflect.ValueOf(req).Elem(), id)
}

func containsID(v reflect.Value, id [16]byte) bool {
	if field := v.FieldByName("TopicID"); field.IsValid() {
		return field.Interface() == any(id)
	}
	for _, name := range []string{"Groups", "Topics"} {
		list := v.FieldByName(name)
		if !list.IsValid() || list.Type().Elem().Kind() != reflect.Struct {
			continue
		}
		for i := range list.Len() {
			if containsID(list.Index(i), id) {
				return true
			}
		}
	}
	return false
}

// editUnknownID fails the partitions of a topic ID that had no topic when the fault was installed.
// IDs are random and never return, so the broker has already rejected these partitions.
func (f *activeFault) editUnknownID(call *fakekafka.Call) {
	for _, t := range call.Response.(*kmsg.FetchResponse).Topics {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			if t.TopicID == f.TopicID && p.ErrorCode == int16(fakekafka.UnknownTopicID) && f.selectsPartition(p.Partition) && f.hit(call) && !f.Observe {
				p.ErrorCode = int16(f.code)
			}
		}
	}
}

func (f *activeFault) selectsPartition(partition int32) bool {
	return len(f.Partitions) == 0 || slices.Contains(f.Partitions, partition)
}

func transactionalIDs(req kmsg.Request) []string {
	switch req := req.(type) {
	case *kmsg.FindCoordinatorRequest:
		if req.CoordinatorType != 1 {
			return nil
		}
		return append([]string{req.CoordinatorKey}, req.CoordinatorKeys...)
	case *kmsg.DescribeTransactionsRequest:
		return req.TransactionalIDs
	}
	for _, name := range []string{"TransactionalID", "TransactionID"} {
		if id := reflect.Indirect(reflect.ValueOf(req).Elem().FieldByName(name)); id.Kind() == reflect.String {
			return []string{id.String()}
		}
	}
	return nil
}

// editMetadata fails the selected partitions of a Metadata response. A failed topic is left out of a
// listing of all topics.
func (f *activeFault) editMetadata(call *fakekafka.Call) {
	fails := func() bool { return f.hit(call) && !f.Observe }
	resp := call.Response.(*kmsg.MetadataResponse)
	resp.Topics = slices.DeleteFunc(resp.Topics, func(t kmsg.MetadataResponseTopic) bool {
		if t.ErrorCode != 0 || t.IsInternal || t.Topic == nil || f.topic != "" && *t.Topic != f.topic {
			return false
		}
		if len(f.Partitions) == 0 && f.TopicID == [16]byte{} {
			return fails()
		}
		for i := range t.Partitions {
			p := &t.Partitions[i]
			if p.ErrorCode == 0 && f.selectsPartition(p.Partition) && fails() {
				p.ErrorCode = int16(f.code)
			}
		}
		return false
	})
}

// topLevelResponse returns the response of a TopLevel fault, or nil to let the request pass.
func (f *activeFault) topLevelResponse(call *fakekafka.Call) kmsg.Response {
	resp := call.Request.ResponseKind()
	code := reflect.ValueOf(resp).Elem().FieldByName("ErrorCode")
	if !code.IsValid() || !f.hit(call) || f.Observe {
		return nil
	}
	code.SetInt(int64(f.code))
	return resp
}
