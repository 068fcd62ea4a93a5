package streams

import (
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Status is an entry of a heartbeat response's status list.
type Status = kmsg.StreamsGroupHeartbeatResponseStatus

// Status codes.
const (
	StaleTopology int8 = iota
	MissingSourceTopics
	IncorrectlyPartitionedTopics
	MissingInternalTopics
	ShutdownApplication
	AssignmentDelayed
)

// Layout is a topology resolved against the cluster's topics.
type Layout struct {
	Topology   records.Topology
	Inputs     map[string][]string // the topics that each subtopology reads
	Readers    map[string]string   // the inverse of Inputs
	Partitions map[string]int32    // of each input and changelog topic; 0 if unknown
	Tasks      map[string]int32    // by subtopology

	Invalid error            // why the topology can never run
	Problem *Status          // why it cannot run with the current topics
	Missing []kmsg.TopicInfo // the internal topics to create
}

// Ready reports whether tasks can be assigned.
func (l *Layout) Ready() bool { return l.Invalid == nil && l.Problem == nil }

// Resolve derives the partition counts of a topology. existing returns a topic's partition count,
// or 0 if it does not exist.
func Resolve(t records.Topology, existing func(topic string) int32) *Layout {
	l := &Layout{
		Topology: t, Inputs: map[string][]string{}, Readers: map[string]string{},
		Partitions: map[string]int32{}, Tasks: map[string]int32{}, Invalid: Validate(t),
	}
	for _, step := range []func(){
		func() { l.readSources(existing) }, l.sizeRepartitionTopics, l.copartition, l.countTasks,
		func() { l.findMissing(existing) },
	} {
		if l.Ready() {
			step()
		}
	}
	return l
}

func (l *Layout) fail(code int8, format string, args ...any) {
	l.Problem = &Status{StatusCode: code, StatusDetail: fmt.Sprintf(format, args...)}
}

// summary lists the first few names.
func summary[V any](set map[string]V) string { return textfmt.JoinFirst(sorted.Keys(set), 3) }

func (l *Layout) readSources(existing func(string) int32) {
	missing := map[string]bool{}
	for _, s := range l.Topology.Subtopologies {
		l.Inputs[s.SubtopologyID] = inputs(s)
		for _, name := range l.Inputs[s.SubtopologyID] {
			l.Readers[name] = s.SubtopologyID
		}
		for _, t := range s.RepartitionSourceTopics {
			l.Partitions[t.Topic] = t.NumPartitions
		}
		for _, name := range s.SourceTopics {
			if l.Partitions[name] = existing(name); l.Partitions[name] == 0 {
				missing[name] = true
			}
		}
	}
	if len(missing) > 0 {
		l.fail(MissingSourceTopics, "Source topics %s are missing.", summary(missing))
	}
}

// maxPartitions returns the highest known partition count among the topics.
func (l *Layout) maxPartitions(topics []string) (n int32) {
	for _, name := range topics {
		n = max(n, l.Partitions[name])
	}
	return n
}

// sizeRepartitionTopics gives each repartition topic without a fixed count the count of its writer.
func (l *Layout) sizeRepartitionTopics() {
	for waiting, before := slices.Clone(l.Topology.Subtopologies), -1; len(waiting) != before; {
		before = len(waiting)
		waiting = slices.DeleteFunc(waiting, func(s records.Subtopology) bool {
			n := l.maxPartitions(l.Inputs[s.SubtopologyID])
			for _, sink := range s.RepartitionSinkTopics {
				if l.Partitions[sink] == 0 {
					l.Partitions[sink] = n
				}
			}
			return n > 0
		})
	}
	unsized := maps.Clone(l.Partitions)
	if maps.DeleteFunc(unsized, func(_ string, n int32) bool { return n > 0 }); len(unsized) > 0 {
		l.Invalid = fmt.Errorf("no source topic leads to the repartition topics %s", summary(unsized))
	}
}

// copartition gives joined topics the same count. Only repartition topics without a fixed count adapt.
func (l *Layout) copartition() {
	for _, s := range l.Topology.Subtopologies {
		for _, c := range s.CopartitionGroups {
			var fixed, flexible []string
			for _, i := range c.SourceTopics {
				fixed = append(fixed, s.SourceTopics[i])
			}
			for _, i := range c.RepartitionSourceTopics {
				if t := s.RepartitionSourceTopics[i]; t.NumPartitions > 0 {
					fixed = append(fixed, t.Topic)
				} else {
					flexible = append(flexible, t.Topic)
				}
			}
			n := l.maxPartitions(flexible)
			for _, name := range fixed {
				if n = l.Partitions[fixed[0]]; l.Partitions[name] != n {
					l.fail(IncorrectlyPartitionedTopics, "Topics %s and %s must be copartitioned, but have %d and %d partitions.",
						fixed[0], name, n, l.Partitions[name])
					return
				}
			}
			for _, name := range flexible {
				l.Partitions[name] = n
			}
		}
	}
}

func (l *Layout) countTasks() {
	var total int64
	for _, s := range l.Topology.Subtopologies {
		n := l.maxPartitions(l.Inputs[s.SubtopologyID])
		l.Tasks[s.SubtopologyID] = n
		for _, t := range s.StateChangelogTopics {
			l.Partitions[t.Topic] = n
		}
		total += int64(n) * int64(len(l.Inputs[s.SubtopologyID])+len(s.StateChangelogTopics))
	}
	if total > MaxPartitions {
		l.Invalid = fmt.Errorf("its tasks use more than %d partitions", MaxPartitions)
	}
}

func (l *Layout) findMissing(existing func(string) int32) {
	missing := map[string]kmsg.TopicInfo{}
	for _, s := range l.Topology.Subtopologies {
		for _, t := range l.Sized(slices.Concat(s.RepartitionSourceTopics, s.StateChangelogTopics)) {
			if n := existing(t.Topic); n == 0 {
				missing[t.Topic] = t
			} else if n != t.NumPartitions {
				l.fail(IncorrectlyPartitionedTopics, "Internal topic %s has %d partitions, but needs %d.", t.Topic, n, t.NumPartitions)
				return
			}
		}
	}
	for _, name := range sorted.Keys(missing) {
		l.Missing = append(l.Missing, missing[name])
	}
	if len(missing) > 0 {
		l.fail(MissingInternalTopics, "Internal topics are missing: %s", summary(missing))
	}
}

// Sized returns a copy of the internal topics with their partition counts filled in.
func (l *Layout) Sized(topics []kmsg.TopicInfo) []kmsg.TopicInfo {
	topics = slices.Clone(topics)
	for i := range topics {
		topics[i].NumPartitions = l.Partitions[topics[i].Topic]
	}
	return topics
}

// PartitionsOf returns the partitions that the tasks read, by topic.
func (l *Layout) PartitionsOf(tasks Set) map[string][]int32 {
	out := map[string][]int32{}
	for _, t := range tasks.Sorted() {
		for _, name := range l.Inputs[t.Subtopology] {
			if n := l.Partitions[name]; t.Partition < n || n == 0 {
				out[name] = append(out[name], t.Partition)
			}
		}
	}
	return out
}
