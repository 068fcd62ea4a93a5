package streams

import (
	"cmp"
	"maps"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// Task is one partition of a subtopology.
type Task struct {
	Subtopology string
	Partition   int32
}

// Set maps tasks to the epochs at which they were assigned. A Set is not changed once it is built.
type Set map[Task]int32

// Roles in which a member can have a task.
const (
	Active = iota
	Standby
)

// Tasks holds a member's tasks by role.
type Tasks [2]Set

// Has reports whether the set contains a task.
func (s Set) Has(t Task) bool {
	_, ok := s[t]
	return ok
}

// Without returns the tasks that are in none of the other sets.
func (s Set) Without(others ...Set) Set {
	rest := maps.Clone(s)
	for _, o := range others {
		maps.DeleteFunc(rest, func(t Task, _ int32) bool { return o.Has(t) })
	}
	return rest
}

// Within reports whether other has each of these tasks in the same role.
func (t Tasks) Within(other Tasks) bool {
	return len(t[Active].Without(other[Active]))+len(t[Standby].Without(other[Standby])) == 0
}

// Equal compares tasks and roles, but not epochs.
func (t Tasks) Equal(other Tasks) bool { return t.Len() == other.Len() && t.Within(other) }

// Len returns the number of tasks in both roles.
func (t Tasks) Len() int { return len(t[Active]) + len(t[Standby]) }

func (t Tasks) overlaps(other Tasks) bool {
	return Tasks{t[Active].Without(other[Active]), t[Standby].Without(other[Standby])}.Len() < t.Len()
}

// Sorted returns the tasks by subtopology and partition.
func (s Set) Sorted() []Task {
	return sorted.KeysFunc(s, func(a, b Task) int {
		return cmp.Or(cmp.Compare(a.Subtopology, b.Subtopology), cmp.Compare(a.Partition, b.Partition))
	})
}

// FromWire returns the tasks of a request.
func FromWire(list []kmsg.TaskIDs) Set {
	s := Set{}
	for _, ids := range list {
		for _, p := range ids.Partitions {
			s[Task{ids.SubtopologyID, p}] = 0
		}
	}
	return s
}

// Wire returns the tasks for a response. The result is never nil, which would mean "unchanged".
func (s Set) Wire() []kmsg.TaskIDs {
	list := []kmsg.TaskIDs{}
	for _, ids := range s.record(false) {
		list = append(list, kmsg.TaskIDs{SubtopologyID: ids.Subtopology, Partitions: ids.Partitions})
	}
	return list
}

// Record returns the stored form. If epochs is true, it includes the epochs of active tasks.
func (t Tasks) Record(epochs bool) records.StreamsTasks {
	return records.StreamsTasks{Active: t[Active].record(epochs), Standby: t[Standby].record(false)}
}

func (s Set) record(epochs bool) (list []records.TaskIDs) {
	for _, t := range s.Sorted() {
		if len(list) == 0 || list[len(list)-1].Subtopology != t.Subtopology {
			list = append(list, records.TaskIDs{Subtopology: t.Subtopology})
		}
		ids := &list[len(list)-1]
		if ids.Partitions = append(ids.Partitions, t.Partition); epochs {
			ids.Epochs = append(ids.Epochs, s[t])
		}
	}
	return list
}

// FromRecord is the inverse of Tasks.Record.
func FromRecord(r records.StreamsTasks) Tasks {
	tasks := Tasks{{}, {}}
	for role, list := range [][]records.TaskIDs{r.Active, r.Standby} {
		for _, ids := range list {
			for i, p := range ids.Partitions {
				var epoch int32
				if i < len(ids.Epochs) {
					epoch = ids.Epochs[i]
				}
				tasks[role][Task{ids.Subtopology, p}] = epoch
			}
		}
	}
	return tasks
}
