package members

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// TestScripts runs the scripts in testdata against one group. Each line of a "run" block is a command,
// which ends with a turn of the coordinator. The output lists the effects and the answers to queries,
// with their time. Run the test with -rewrite to regenerate the output, and review the diff.
func TestScripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			w := newWorld() // each block is a story of its own
			for line := range strings.Lines(d.Input) {
				line, _, _ = strings.Cut(line, "#")
				if args := strings.Fields(line); len(args) > 0 {
					w.run(t, args[0], args[1:])
					w.turn()
				}
			}
			return w.out.String()
		})
	})
}

// run executes a command. A member's ID is "m-" and the name of its first client.
func (w *world) run(t *testing.T, command string, args []string) {
	g := w.group()
	duration := func() time.Duration {
		d, err := time.ParseDuration(args[0])
		require.NoError(t, err)
		return d
	}
	var n int
	if len(args) > 0 {
		_, _ = fmt.Sscan(args[0], &n)
	}
	switch command {
	case "client": // client NAME KIND [ID [WITHIN]] connects a client; see newClient
		w.newClient(args[0], args[1], args[2:]...)
	case "process": // process NAME CLIENT... connects KIP-848 clients of an incarnation
		for _, name := range args[1:] {
			p := w.process(args[0])
			w.newClient(name, "consumer", p.name, name)
			w.clients[name].Process = p
		}
	case "starting": // starting NAME... sets the processes that have not used the cluster yet
		w.starting = nil
		for _, name := range args {
			w.starting = append(w.starting, w.process(name))
		}
	case "stop": // stop NAME [together | no]
		w.process(args[0]).stop = map[string]Stop{args[0]: Stopping, "together": StoppingTogether}[args[len(args)-1]]
	case "leave": // leave NAME...
		for _, name := range args {
			w.send(name, &kmsg.LeaveGroupRequest{Group: groupID, MemberID: "m-" + name})
		}
	case "leave-for-a-while": // leave-for-a-while NAME sends epoch -2
		m := &w.state.Members[w.index("m-"+args[0])]
		m.Protocol, m.Epoch = "consumer", -2
		w.observe(model.Event{Kind: model.EventLeft, Member: m.ID}, nil)
	case "presence":
		for _, m := range w.state.Members {
			w.printf("%s: %s", m.ClientID, [...]string{"Present", "Unreachable", "Unseen", "Away", "Stopped"}[g.Presence(m)])
		}
	case "read-only": // read-only [no]
		w.readOnly = len(args) == 0
	case "link": // link NAME [closed] [dropped] [unserved] [killed] [abandoned] [paused] [crashed] [held] [heartbeat-held] [idle]
		w.setLink(args[0], args[1:])
	case "join": // join NAME... sends each client's next join
		for _, name := range args {
			w.join(name)
		}
	case "rejoin": // rejoin NAME sends a JoinGroup that starts no rebalance
		w.send(args[0], &kmsg.JoinGroupRequest{Version: 2, Group: groupID, MemberID: "m-" + args[0]})
	case "heartbeat", "commit": // heartbeat NAME [MEMBER]
		member := "m-" + args[len(args)-1]
		var body kmsg.Request = &kmsg.HeartbeatRequest{Group: groupID, MemberID: member}
		if command == "commit" {
			body = &kmsg.OffsetCommitRequest{Group: groupID, MemberID: member}
		}
		w.send(args[0], body)
	case "give-up": // give-up NAME sends the leaving heartbeat of a client that has not joined
		w.send(args[0], &kmsg.ConsumerGroupHeartbeatRequest{Group: groupID, MemberEpoch: -1})
	case "evicted", "expired", "left", "fenced": // evicted MEMBER makes the shard remove a member
		w.remove("m-"+args[0], model.EventKind(command))
	case "state": // state PreparingRebalance
		w.state.State = args[0]
	case "assigned":
		w.observe(model.Event{Kind: model.EventGeneration}, nil)
	case "deleted":
		w.observe(model.Event{Kind: model.EventGroupDeleted}, nil)
	case "unload": // unload [moved | stopped]; a stopped coordinator gives the group no turn until load
		w.stopped = slices.Contains(args, "stopped")
		w.carryOut(g.Unloaded(w.wall, w, len(args) > 0))
	case "load":
		w.stopped = false
		g.Loaded(w.wall, w)
	case "sleep": // sleep 300ms
		w.sleep(duration())

	case "lockstep":
		if g.BeginLockstep(w, reactionLimit) {
			w.setExpectation(0)
		}
	case "end-lockstep":
		w.carryOut(g.EndLockstep())
	case "wait": // wait N begins AwaitStable, and ends the one before
		g.EndWait(w.wait)
		w.wait = &Wait{Size: n}
		g.BeginWait(w.wall, w.wait)
	case "admit":
		g.Admit("", args)
	case "leave-together":
		groupcontrol.Update(&w.controls, groupID, func(c *groupcontrol.Controls) { c.LeaveTogether = true })
	case "quiet": // discards the output so far
		w.out.Reset()
	case "awaits-client":
		w.printf("awaits a client: %v", g.AwaitsClient(w.wall, w.state, w))
	case "passed":
		g.WaitPassed()
		g.ForgetSize()
		g.EndWait(w.wait)
	case "expect": // expect N [manual-clock]
		if g.InLockstep() {
			g.AdmitOnce(w.wall, n)
			break
		}
		if w.setExpectation(n); len(args) > 1 {
			g.TimeExpectation()
		}
	case "fence":
		groupcontrol.Update(&w.controls, groupID, func(c *groupcontrol.Controls) {
			c.Fenced = map[string]bool{"m-" + args[0]: true}
		})
	case "must-rejoin":
		w.mustRejoin = "m-" + args[0]

	case "show":
		w.show()
	case "overdue": // overdue 46s lists what FastForward waits for, and what is left of the last list
		w.printf("still overdue: %v", ids(slices.DeleteFunc(w.overdue, func(o Overdue) bool {
			return !g.StillOverdue(w.wall, o, w.parked)
		})))
		w.overdue = g.Overdue(w.wall, w, w.parked, w.wall.Add(duration()))
		w.printf("overdue: %v", ids(w.overdue))
	case "park": // park NAME leaves a request of a client waiting in the shard
		w.parked = append(w.parked, &Request{Sender: w.clients[args[0]], Body: &kmsg.JoinGroupRequest{Group: "other"}})
	case "stop-waiting": // stop-waiting MEMBER [final]
		w.printf("may stop waiting: %v", g.WaitedInVain(w.wall, w.state, w.parked, "m-"+args[0], len(args) > 1))
	case "silent-together": // silent-together 0s; the argument is where the last skip has ended
		silent, latest := g.SilentTogether(w.wall, w, start.Add(duration()))
		if w.printf("silent together: %v", silent); len(silent) > 0 {
			w.printf("as of %s", latest.Sub(start))
		}
	default:
		t.Fatalf("unknown command %q", command)
	}
}

func ids(list []Overdue) (all []string) {
	for _, o := range list {
		all = append(all, o.Member)
	}
	return all
}

// show prints the records, and the answers that the waits read.
func (w *world) show() {
	g := w.group()
	records := slices.Concat(g.waiting, g.entering)
	for _, id := range sorted.Keys(g.joined) {
		records = append(records, g.joined[id])
	}
	for _, r := range append(records, g.removed...) {
		w.printf("%s: %s, %s", w.nameOf(r.client), [...]string{"waiting", "entering", "joined", "removed"}[r.phase],
			[...]string{"Silent", "Active", "Passive", "Reconnecting", "Gone"}[r.status(w.wall)])
	}
	if waiting := g.Waiting(w.wall); len(waiting) > 0 {
		w.printf("order of admission: %s", strings.ReplaceAll(fmt.Sprintf("%+v", waiting), " Excluded:false", ""))
	}
	s, _ := g.State(w)
	for _, r := range g.Pending(w.wall, s, w, reactionLimit) {
		w.printf("pending: %s is %s", r.Member.ClientID, [...]string{"Fenced", "Disconnected", "Removed", "Rejoining", "Leaving"}[r.Kind])
	}
	for _, m := range s.Members {
		if g.Departed(m) {
			w.printf("departed: %s", m.ClientID)
		}
	}
	if client, _, ok := g.Returning(w.wall); ok {
		w.printf("may return: %s", client)
	}
	for _, r := range []Race{g.Races().Overlap, g.Races().Return} {
		if r.Join.Kind != "" {
			w.printf("race: %s %s, %s %s", r.Earlier.Client, r.Earlier.Kind, r.Join.Client, r.Join.Kind)
		}
	}
	if name := g.Races().Leaver; name != "" {
		w.printf("race: the members of %s have left separately", name)
	}
	if len(w.table.groups)+len(w.table.timed)+len(w.table.leaving)+len(groupcontrol.Groups(&w.controls)) == 0 {
		w.printf("no state")
	}
}

// carryOut prints effects, and applies them as the coordinator does.
func (w *world) carryOut(effects []Effect) {
	for _, e := range effects {
		req := w.keptOut[e.Ticket]
		delete(w.keptOut, e.Ticket)
		switch e.Kind {
		case Dispatch:
			w.printf("dispatch %s of %s", wire.Key(req.Body.Key()), w.nameOf(req.Sender))
			w.dispatch(req)
		case Reject:
			w.printf("reject %s with %s", w.nameOf(req.Sender), e.Code)
		case Drop:
			w.printf("drop the %s of %s", map[bool]string{true: "join", false: "leave"}[req.leaver() == ""], w.nameOf(req.Sender))
		case Record:
			_, note, hasNote := strings.Cut(e.Event.Cause, "; ")
			if !hasNote && e.Event.Member != "" {
				note = e.Event.Cause
			}
			w.printf("%s", strings.TrimSuffix(fmt.Sprintf("timeline: %s %s: %s", e.Event.ClientID, e.Event.Kind, note), ": "))
		case Unattended:
			w.printf("unattended")
		case BeginEntry:
			w.printf("begin entry, expecting %d", e.Size)
		case EndEntry:
			w.printf("end entry")
		case EndExpectation:
			w.printf("end expectation")
			w.setExpectation(0)
		}
	}
}
