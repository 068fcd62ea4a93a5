package streams

import (
	"cmp"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Member is the assignor's input for one stream thread.
type Member struct {
	Process  string
	Previous Tasks
}

// Assign returns the target of each member.
//
// The members' numbers of active tasks differ by at most one. Within that bound a task stays with
// its member, or else goes to a member that has it as a standby. Each stateful task also gets up to
// the given number of standbys. No process has a task twice.
func Assign(members []Member, layout *Layout, standbys int) []Tasks {
	a := &assignor{members: members, result: make([]Tasks, len(members)), hosts: map[Task][]string{}}
	for i := range a.result {
		a.result[i] = Tasks{{}, {}}
	}
	if len(members) == 0 || !layout.Ready() {
		return a.result
	}
	var all, stateful []Task
	for _, s := range layout.Topology.Subtopologies {
		for p := range layout.Tasks[s.SubtopologyID] {
			if all = append(all, Task{s.SubtopologyID, p}); len(s.StateChangelogTopics) > 0 {
				stateful = append(stateful, Task{s.SubtopologyID, p})
			}
		}
	}
	processes := a.index()
	a.assignActive(all)
	a.assignStandbys(stateful, min(standbys, processes-1))
	return a.result
}

type assignor struct {
	members  []Member
	result   []Tasks
	order    []int             // the members, alternating between processes
	cursor   int               // the position in order at which next continues
	previous [2]map[Task][]int // by role
	hosts    map[Task][]string // the processes that have each task
}

// index fills order and previous, and returns the number of processes.
func (a *assignor) index() int {
	threads, rank := map[string]int{}, make([]int, len(a.members))
	a.previous = [2]map[Task][]int{{}, {}}
	for i, m := range a.members {
		rank[i] = threads[m.Process]
		threads[m.Process]++
		a.order = append(a.order, i)
		for role, set := range m.Previous {
			for t := range set {
				a.previous[role][t] = append(a.previous[role][t], i)
			}
		}
	}
	sorted.Stable(a.order, func(x, y int) int { return cmp.Compare(rank[x], rank[y]) })
	return len(threads)
}

func (a *assignor) give(i, role int, t Task) {
	a.result[i][role][t] = 0
	a.hosts[t] = append(a.hosts[t], a.members[i].Process)
}

// next returns the next member in turn that fits, or -1.
func (a *assignor) next(fits func(int) bool) int {
	for range a.order {
		i := a.order[a.cursor]
		if a.cursor = (a.cursor + 1) % len(a.order); fits(i) {
			return i
		}
	}
	return -1
}

func (a *assignor) assignActive(all []Task) {
	quota, extra := len(all)/len(a.members), len(all)%len(a.members)
	fits := func(i int) bool {
		n := len(a.result[i][Active])
		return n < quota || n == quota && extra > 0
	}
	give := func(i int, t Task) {
		if a.give(i, Active, t); len(a.result[i][Active]) > quota {
			extra--
		}
	}
	// Visit tasks in partition order, so that a member that must shrink keeps part of each
	// subtopology.
	byPartition := slices.Clone(all)
	sorted.Stable(byPartition, func(x, y Task) int { return cmp.Compare(x.Partition, y.Partition) })
	for _, holders := range a.previous {
		for _, t := range byPartition {
			if j := slices.IndexFunc(holders[t], fits); j >= 0 && a.hosts[t] == nil {
				give(holders[t][j], t)
			}
		}
	}
	for _, t := range all {
		if a.hosts[t] == nil {
			give(a.next(fits), t)
		}
	}
}

// assignStandbys keeps the standbys that members have, adds the missing ones, and then evens out
// the members' total numbers of tasks.
func (a *assignor) assignStandbys(tasks []Task, copies int) {
	for _, t := range tasks {
		for _, i := range slices.Concat(a.previous[Standby][t], a.previous[Active][t]) {
			if len(a.hosts[t]) <= copies && a.mayHost(i, t) {
				a.give(i, Standby, t)
			}
		}
		for len(a.hosts[t]) <= copies {
			a.give(a.next(func(i int) bool { return a.mayHost(i, t) }), Standby, t)
		}
	}
	for moved := copies > 0; moved; {
		moved = a.balanceStandbys()
	}
}

func (a *assignor) mayHost(i int, t Task) bool {
	return !slices.Contains(a.hosts[t], a.members[i].Process)
}

// balanceStandbys moves standbys to members that have at least two tasks fewer, and reports whether
// it moved any.
func (a *assignor) balanceStandbys() (moved bool) {
	minTasks := slices.MinFunc(a.result, func(x, y Tasks) int { return cmp.Compare(x.Len(), y.Len()) }).Len()
	for from, tasks := range a.result {
		process := a.members[from].Process
		for _, t := range tasks[Standby].Sorted() {
			if tasks.Len() <= minTasks+1 {
				break
			}
			to := a.next(func(i int) bool {
				return a.result[i].Len()+1 < tasks.Len() && (a.members[i].Process == process || a.mayHost(i, t))
			})
			if to >= 0 {
				delete(tasks[Standby], t)
				a.hosts[t] = slices.DeleteFunc(a.hosts[t], func(p string) bool { return p == process })
				a.give(to, Standby, t)
				moved = true
			}
		}
	}
	return moved
}
