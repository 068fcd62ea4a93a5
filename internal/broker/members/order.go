package members

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// The test can name the clients that enter. Otherwise new clients precede returning ones, even if
// their joins have yet to arrive.

// newcomerGrace is how long a returning client waits for a new one of which nothing is known.
const newcomerGrace = 300 * time.Millisecond

// eligible returns the waiting clients that the test does not block: new ones first, and each kind by
// client ID.
func (g *Group) eligible(wall time.Time) []*record {
	list := slices.DeleteFunc(slices.Clone(g.waiting), func(r *record) bool {
		status := r.status(wall)
		return status == Silent || status == Gone
	})
	sorted.Stable(list, func(a, b *record) int {
		switch {
		case a.isReturning() == b.isReturning():
			return byClientID(a, b)
		case a.isReturning():
			return 1
		}
		return -1
	})
	return list
}

// byClientID also orders the clients of a supervised process, which all have its name.
func byClientID(a, b *record) int {
	return cmp.Or(compareClients(a.client, b.client), cmp.Compare(a.topics, b.topics), cmp.Compare(a.instance, b.instance),
		cmp.Compare(a.classicID(), b.classicID()))
}

// classicID returns the member ID in a waiting JoinGroup request, or "".
func (r *record) classicID() string {
	if r.join == nil || !isClassic(r.join.Body) {
		return ""
	}
	return r.join.member()
}

func compareClients(a, b *Client) int {
	return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.Within, b.Within))
}

// subscriptionOf returns a text that is equal for joins with equal subscriptions.
func subscriptionOf(join kmsg.Request) string {
	var topics []string
	switch req := join.(type) {
	case *kmsg.ConsumerGroupHeartbeatRequest:
		if topics = req.SubscribedTopicNames; len(topics) == 0 && req.SubscribedTopicRegex != nil {
			return *req.SubscribedTopicRegex
		}
	case *kmsg.JoinGroupRequest:
		if len(req.Protocols) > 0 {
			sub, _ := assignors.DecodeSubscription(req.Protocols[0].Metadata) // only consumers have one
			topics = sub.Topics
		}
	}
	return strings.Join(sorted.Copy(topics), ",")
}

// choose returns the clients that would enter now, at most room of them.
func (g *Group) choose(wall time.Time, room int) []*record {
	list := slices.DeleteFunc(g.eligible(wall), func(r *record) bool { return g.admission.omits(g.admission.names, r) })
	return list[:min(max(room, 0), len(list))]
}

func (a *admission) hasName(r *record, name string) bool {
	return r.client.ID == name || r.client.ID == display.OtherName(a.scope, name) || r.instance == name
}

// omits reports whether the test has given names, and none of them is the client's.
func (a *admission) omits(names []string, r *record) bool {
	return names != nil && !slices.ContainsFunc(names, func(name string) bool { return a.hasName(r, name) })
}

// unmatched returns the names for the next admission that none of the chosen clients has.
func (a *admission) unmatched(chosen []*record) []string {
	return slices.DeleteFunc(slices.Clone(a.names), func(name string) bool {
		return slices.ContainsFunc(chosen, func(r *record) bool { return a.hasName(r, name) })
	})
}

// timeLimit is a time for which a returning client lets others go first. It is zero if none applies.
type timeLimit struct {
	length  time.Duration
	process Process   // the one that is awaited; nil for newcomerGrace
	end     time.Time // of the wait for that process
}

// precededUntil returns until when a client may still arrive that goes before a chosen one, and the
// limit that then ends the wait for a new client.
func (g *Group) precededUntil(wall time.Time, chosen []*record) (end time.Time, limit timeLimit) {
	a, last := &g.admission, chosen[len(chosen)-1]
	if a.names != nil || !last.isReturning() {
		return end, limit
	}
	if !last.client.Scripted {
		end, limit = a.askedAt.Add(newcomerGrace), timeLimit{length: newcomerGrace}
		for _, r := range chosen {
			if r.client.Process != nil && !r.isReturning() { // another of its members may follow
				end = later(end, r.arrived.Add(newcomerGrace))
			}
		}
		continued := g.continued()
		for _, r := range g.removed {
			if !continued[r] && compareClients(r.client, last.client) < 0 && r.mayReturn(wall) {
				end = later(end, r.since.Add(returnLimit))
			}
		}
	}
	if p := g.awaitedProcess(chosen); p != nil {
		began, patience := g.patience()
		end, limit = later(end, began.Add(patience)), timeLimit{patience, p, began.Add(patience)}
	}
	return end, limit
}

// patience returns from when and for how long a returning client waits for a starting process.
func (g *Group) patience() (began time.Time, length time.Duration) {
	if began, limit := g.table.env.RunningWait(g.id); limit > 0 {
		return began, limit / 2
	}
	return g.admission.askedAt, g.admission.reactionLimit
}

// noteDelay records whether a limit delays an admission that is otherwise ready.
func (a *admission) noteDelay(wall time.Time, limit timeLimit) {
	switch wasDelayed := wall.Before(a.delayedUntil); {
	case wall.Before(limit.end) && wasDelayed:
		a.delayedUntil = limit.end
	case wall.Before(limit.end):
		a.delayedFrom, a.delayedUntil = wall, limit.end
	case wasDelayed:
		a.delayedUntil = wall
	}
}

// AdmissionDelay returns for how long, between since and wall, a returning client has waited for a
// starting process. That time is the broker's, so it does not count against the limit of a wait.
func (g *Group) AdmissionDelay(since, wall time.Time) time.Duration {
	a := &g.admission
	if !a.delayedUntil.After(since) {
		return 0
	}
	return Earlier(a.delayedUntil, wall).Sub(later(a.delayedFrom, since))
}

func (g *Group) starting() []Process { return g.table.env.Starting(g.id) }

// waitsElsewhere reports whether lockstep keeps a process out of another group, which shows what the
// process is for.
func (g *Group) waitsElsewhere(p Process) bool {
	for id := range g.table.timed {
		if id != g.id && slices.ContainsFunc(g.table.Group(id).waiting, func(r *record) bool { return r.client.Process == p }) {
			return true
		}
	}
	return false
}

// awaitedProcess returns a process that was started since the last admission and whose joins are still
// to come, or nil.
func (g *Group) awaitedProcess(chosen []*record) Process {
	candidates, arrived := slices.DeleteFunc(g.starting(), g.waitsElsewhere), map[Process]int{}
	for _, r := range chosen {
		// A process that has produced no longer counts as starting, but more joins may follow this one.
		if p := r.client.Process; p != nil && !r.isReturning() {
			if arrived[p]++; arrived[p] == 1 && len(g.membersOf(p)) == 0 {
				candidates = append(candidates, p)
			}
		}
	}
	expected := g.expectedMembers(chosen, len(arrived))
	for _, p := range candidates {
		if arrived[p] < expected && !slices.Contains(g.admission.passedOver, p) {
			return p
		}
	}
	return nil
}

// expectedMembers guesses how many members each new process has. The instances of a service are alike,
// so that is as many as a returning process has. But one new process may be smaller, and is taken to be
// if the test's size then fits without splitting a returning process.
func (g *Group) expectedMembers(chosen []*record, newProcesses int) int {
	lost, returning, expected := map[Process]int{}, map[Process]int{}, 1
	for _, r := range g.removed {
		lost[r.client.Process]++
	}
	for _, r := range chosen {
		if r.client.Process != nil && r.isReturning() {
			returning[r.client.Process]++
		}
	}
	for p, n := range returning {
		if newProcesses > 1 || n < lost[p] {
			expected = max(expected, lost[p])
		}
	}
	return expected
}

// timerNote returns a clause for the timeline if a time limit has decided who enters. passed is the
// limit that has ended, if any.
func (g *Group) timerNote(passed timeLimit) (note string) {
	switch running := g.admission.limit; {
	case g.admission.names != nil:
		return ""
	case passed.process != nil:
		note = fmt.Sprintf("process %s was awaited for %s", display.Name(passed.process.Name()), passed.length.Round(100*time.Millisecond))
	case passed.length > 0:
		note = fmt.Sprintf("no other client asked to join within %s", passed.length)
	case running.length > 0 && running.process == nil:
		note = fmt.Sprintf("it precedes a returning client because it asked to join within %s", running.length)
	default:
		return ""
	}
	return fmt.Sprintf("; %s (%s names who enters)", note, g.table.Audience.Pick("Admit", "admit"))
}
