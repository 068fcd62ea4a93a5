package assignors

import (
	"fmt"
	"maps"
	"runtime/debug"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// AssignorError describes an assignor's failure.
type AssignorError struct {
	Assignor string
	Reason   string
	Stack    []byte // the stack trace if the assignor panicked, or nil
	Err      error  // the error that the assignor returned, if any
}

func (e *AssignorError) Error() string { return fmt.Sprintf("assignor %q %s", e.Assignor, e.Reason) }

func (e *AssignorError) Unwrap() error { return e.Err }

// Checked wraps a custom assignor. It returns an *AssignorError for a panic, an unknown member or
// partition, a partition with two owners, or a topic that a member does not subscribe to. It
// copies the input and the result.
//
// As in Kafka, partitions may stay unassigned, and a member that is missing from the result gets
// nothing. An unchanged target is returned as the same map.
func Checked(a ServerAssignor) ServerAssignor { return checked{a} }

type checked struct{ a ServerAssignor }

// Name returns "" if the wrapped assignor's Name panics. Errors from Assign then have an empty
// name.
func (c checked) Name() (name string) {
	defer func() {
		if recover() != nil {
			name = ""
		}
	}()
	return c.a.Name()
}

func (c checked) Assign(in ServerInput) (out map[string]Partitions, err error) {
	name := c.Name()
	result, err := c.call(name, in.clone())
	if err != nil {
		return nil, err
	}
	if reason := in.firstViolation(result); reason != "" {
		return nil, &AssignorError{Assignor: name, Reason: reason}
	}
	out = make(map[string]Partitions, len(in.Members))
	for i := range in.Members {
		m := &in.Members[i]
		if target := normalizeTarget(result[m.ID]); m.Target != nil && maps.EqualFunc(target, m.Target, slices.Equal) {
			out[m.ID] = m.Target
		} else {
			out[m.ID] = target
		}
	}
	return out, nil
}

// call runs the wrapped assignor and converts an error or a panic to an *AssignorError.
func (c checked) call(name string, in ServerInput) (result map[string]Partitions, err error) {
	defer func() {
		if p := recover(); p != nil {
			result, err = nil, &AssignorError{Assignor: name, Reason: fmt.Sprintf("panicked: %v", p), Stack: debug.Stack()}
		}
	}()
	result, err = c.a.Assign(in)
	if err != nil {
		return nil, &AssignorError{Assignor: name, Reason: "failed: " + err.Error(), Err: err}
	}
	return result, nil
}

// clone returns a deep copy. Adjacent members that share a Topics slice share its copy.
func (in ServerInput) clone() ServerInput {
	members := in.Members
	in.Members = slices.Clone(members)
	for i := range in.Members {
		m := &in.Members[i]
		if i > 0 && sameSlice(m.Topics, members[i-1].Topics) {
			m.Topics = in.Members[i-1].Topics
		} else {
			m.Topics = slices.Clone(m.Topics)
		}
		m.Target = maps.Clone(m.Target)
		for id, ps := range m.Target {
			m.Target[id] = slices.Clone(ps)
		}
		if m.InstanceID != nil {
			id := *m.InstanceID
			m.InstanceID = &id
		}
		if m.Rack != nil {
			rack := *m.Rack
			m.Rack = &rack
		}
	}
	in.Topics = maps.Clone(in.Topics)
	for id, t := range in.Topics {
		t.Racks = slices.Clone(t.Racks)
		for p, racks := range t.Racks {
			t.Racks[p] = slices.Clone(racks)
		}
		in.Topics[id] = t
	}
	return in
}

// firstViolation describes the first problem in an assignor's result, or returns "" if it is valid.
func (in ServerInput) firstViolation(result map[string]Partitions) string {
	members := make(map[string]*ServerMember, len(in.Members))
	for i := range in.Members {
		members[in.Members[i].ID] = &in.Members[i]
	}
	type partition struct {
		id TopicID
		p  int32
	}
	owner := map[partition]string{}
	for _, id := range sorted.Keys(result) {
		m := members[id]
		if m == nil {
			return fmt.Sprintf("gave partitions to %q, which is not in the group; its members are %q", id, sorted.Keys(members))
		}
		for _, topic := range sorted.KeysFunc(result[id], compareTopicIDs) {
			ps := result[id][topic]
			if len(ps) == 0 {
				continue
			}
			t, exists := in.Topics[topic]
			switch {
			case !exists || t.Partitions < 0:
				return fmt.Sprintf("gave %q partitions %v of topic id %s, which does not exist", id, ps, TopicIDString(topic))
			case !slices.Contains(m.Topics, topic):
				return fmt.Sprintf("gave %q partitions %v of topic %s, to which it does not subscribe", id, ps, in.topicName(topic))
			}
			for _, p := range ps {
				if p < 0 || p >= t.Partitions {
					return fmt.Sprintf("gave %q partition %d of topic %s, which has %d partitions", id, p, in.topicName(topic), t.Partitions)
				}
				if first, taken := owner[partition{topic, p}]; taken {
					return fmt.Sprintf("gave partition %d of topic %s to %q and to %q", p, in.topicName(topic), first, id)
				}
				owner[partition{topic, p}] = id
			}
		}
	}
	return ""
}

// normalizeTarget returns a copy of target with sorted partitions and without empty topics.
func normalizeTarget(target Partitions) Partitions {
	out := make(Partitions, len(target))
	for id, ps := range target {
		if len(ps) > 0 {
			out[id] = sorted.Copy(ps)
		}
	}
	return out
}
