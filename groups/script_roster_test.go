package groups

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// This file has the script code that share groups and streams groups have in common. Like the
// commands of both protocols, it uses only the exported API of the package.

func init() {
	// targets [group=g] prints the fields of State that the command "state" omits.
	scriptCommands["targets"] = (*script).targets
	// unload stops the shard, as when its coordinator moves. "restart" replaces it.
	scriptCommands["unload"] = func(w *script) error {
		w.effects(w.shard.Unload(w.now))
		return nil
	}
}

// protocolConfig applies the arguments of share-config or streams-config. The Set fields record
// that the user chose a value.
func (w *script) protocolConfig(c *ProtocolConfig) error {
	c.SessionTimeout = w.duration("session", c.SessionTimeout)
	c.HeartbeatInterval = w.duration("heartbeat", c.HeartbeatInterval)
	c.AssignmentInterval = w.duration("interval", c.AssignmentInterval)
	c.InitialDelay = w.duration("initial-delay", c.InitialDelay)
	c.MaxSize = w.number("max-size", c.MaxSize)
	c.Standbys = w.number("standbys", c.Standbys)
	c.HeartbeatIntervalSet = c.HeartbeatIntervalSet || w.has("heartbeat")
	w.shard.SetConfig(w.cfg)
	return nil
}

// heartbeatIDs returns the group ID and the member ID for a heartbeat of c. Clients choose their own
// member IDs in both protocols. The flags long-group and long-member select an ID that is too long
// for a record key.
func (w *script) heartbeatIDs(c *scriptClient) (group, member string) {
	if c.member == "" {
		c.member = c.name + "-member"
		w.alias(c, c.member)
	}
	member = w.unalias(w.str("member", c.member))
	if w.has("long-member") {
		member = strings.Repeat("m", math.MaxInt16+1)
	}
	return w.groupOrLongID(), member
}

func (w *script) groupOrLongID() string {
	if w.has("long-group") {
		return strings.Repeat("g", math.MaxInt16+1)
	}
	return w.group()
}

// optional returns an argument's value, or nil if the command does not have the argument.
func (w *script) optional(key string) *string {
	if v, ok := w.arg(key); ok {
		return &v
	}
	return nil
}

// describedGroups returns the group IDs of a describe command.
func (w *script) describedGroups() (ids []string) {
	for _, a := range w.d.CmdArgs {
		if a.Key != "operations" {
			ids = append(ids, a.Key)
		}
	}
	return ids
}

func (w *script) targets() error {
	st, ok := w.shard.State(w.group())
	if !ok {
		return fmt.Errorf("no group %s", w.group())
	}
	w.printf("%s assignment epoch %d", st.ID, st.AssignmentEpoch)
	for _, m := range st.Members {
		line := fmt.Sprintf("  %s (%s, %s%s): target %s", m.ID, m.Protocol, m.DescribedClientID, m.Host, showPartitions(m.Target))
		if m.Protocol == "streams" {
			line += fmt.Sprintf(", process %s, active %v, standby %v", m.ProcessID, m.ActiveTasks, m.StandbyTasks)
		}
		w.printf("%s", line)
	}
	return nil
}

// storedRosters prints the share groups and streams groups, without the fields that are not stored.
func storedRosters(s *Shard) string {
	var b strings.Builder
	for _, id := range s.GroupIDs() {
		st, _ := s.State(id)
		if st.Protocol != "share" && st.Protocol != "streams" {
			continue
		}
		st.HeldAt = nil
		for i := range st.Members {
			st.Members[i].LastHeartbeat, st.Members[i].SessionDeadline = time.Time{}, time.Time{}
		}
		fmt.Fprintf(&b, "%+v %v\n", st, s.SharePartitions(id))
	}
	return b.String()
}

// describeRosterRecord prints a record of a share group or a streams group. ok is false for other types.
func (w *script) describeRosterRecord(kind int16, r Record) (text string, ok bool) {
	name := cmp.Or(shareRecordNames[kind], streamsRecordNames[kind])
	if name == "" {
		return "", false
	}
	group, member, err := records.DecodeMemberKey(r.Key)
	value := "tombstone"
	switch {
	case err != nil, r.Value == nil:
	case kind == records.TypeShareTarget, kind == records.TypeStreamsTarget:
		var v records.ConsumerTarget
		v, err = records.DecodeConsumerTarget(r.Value)
		value = fmt.Sprintf("epoch %d at %s", v.Epoch, w.since(v.Timestamp))
	case shareRecordNames[kind] != "":
		value, err = describeShareValue(kind, r.Value)
	default:
		value, err = describeStreamsValue(kind, r.Value)
	}
	if err != nil {
		w.d.Fatalf(w.t, "cannot decode a record of type %d: %v", kind, err)
	}
	return fmt.Sprintf("%s %s%s: %s", name, group, suffix(" ", member), value), true
}

// showError prints the error code and message of a response.
func showError(errorCode int16, message *string) string {
	name := code(errorCode)
	if errorCode == 130 {
		name = "STREAMS_INVALID_TOPOLOGY"
	}
	return name + showOptional(" ", message)
}

func showOptional(prefix string, s *string) string {
	if s == nil {
		return ""
	}
	return prefix + *s
}

func showOperations(operations int32) string {
	if operations == math.MinInt32 {
		return ""
	}
	return fmt.Sprintf(" operations %d", operations)
}
