package main

import "github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"

// The classic record types of __consumer_offsets.
const (
	legacyOffsetCommitType = 0
	offsetCommitType       = 1
	groupMetadataType      = 2
)

// decodeCoordinatorRecord decodes a record of __consumer_offsets. For a type that is not a classic
// one, it returns only the type, the group, and the version and size of the value.
func decodeCoordinatorRecord(key, value []byte, transactional bool) *tree.Object {
	r, o := newStateReader(key), tree.NewObject()
	recordType := r.Int16()
	o.Set("Type", num(recordType))
	group, _ := r.text().(string)
	o.Set("Group", group)
	if recordType == legacyOffsetCommitType || recordType == offsetCommitType {
		o.Set("Topic", r.text())
		o.Set("Partition", num(r.Int32()))
	}
	if transactional {
		o.Set("Transactional", true)
	}
	if value == nil {
		o.Set("Value", nil)
	} else {
		o.Set("Value", decodeCoordinatorValue(recordType, value))
	}
	return o
}

// decodeCoordinatorValue adds the key Undecodable if the value is too short or too long.
func decodeCoordinatorValue(recordType int16, value []byte) *tree.Object {
	r, o := newStateReader(value), tree.NewObject()
	version := r.Int16()
	r.flexible = version >= 4
	o.Set("Version", num(version))
	switch recordType {
	case legacyOffsetCommitType, offsetCommitType:
		readOffsetCommit(r, version, o)
	case groupMetadataType:
		readGroupMetadata(r, version, o)
	default:
		o.Set("Bytes", num(len(value)))
		r.Src = nil // skips the rest
	}
	if !r.Ok() || len(r.Src) > 0 {
		o.Set("Undecodable", bytesToText(value))
	}
	return o
}

func readOffsetCommit(r *stateReader, version int16, o *tree.Object) {
	o.Set("Offset", num(r.Int64()))
	if version >= 3 {
		o.Set("LeaderEpoch", num(r.Int32()))
	}
	o.Set("Metadata", r.text())
	o.Set("CommitTimestamp", r.timestamp())
	if version == 1 {
		o.Set("ExpireTimestamp", r.timestamp())
	}
	r.eachTag(func(tag uint32, field []byte) {
		if tag == 0 && len(field) == 16 {
			o.Set("TopicID", uuidToText([16]byte(field)))
		}
	})
}

func readGroupMetadata(r *stateReader, version int16, o *tree.Object) {
	o.Set("ProtocolType", r.text())
	o.Set("Generation", num(r.Int32()))
	o.Set("Protocol", r.text())
	o.Set("Leader", r.text())
	if version >= 2 {
		o.Set("CurrentStateTimestamp", r.timestamp())
	}
	members := []any{}
	for n := r.length(); n > 0 && r.Ok(); n-- {
		members = append(members, readGroupMember(r, version))
	}
	o.Set("Members", members)
	r.skipTagCount()
}

func readGroupMember(r *stateReader, version int16) *tree.Object {
	o := tree.NewObject()
	o.Set("MemberID", r.text())
	if version >= 3 {
		o.Set("InstanceID", r.text())
	}
	o.Set("ClientID", r.text())
	o.Set("ClientHost", r.text())
	if version >= 1 {
		o.Set("RebalanceTimeout", num(r.Int32()))
	}
	o.Set("SessionTimeout", num(r.Int32()))
	o.Set("Subscription", r.bytes())
	o.Set("Assignment", r.bytes())
	r.skipTagCount()
	return o
}
