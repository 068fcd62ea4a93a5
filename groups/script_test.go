package groups

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
)

// TestScripts runs the scripts in testdata. The expected output of a command is its trace: records,
// responses, events and the next deadline. Run the test with -rewrite to regenerate the traces, and
// review the diff. After each command, a replay of the log must equal the live shard.
func TestScripts(t *testing.T) {
	t.Parallel()
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		if filepath.Ext(path) == ".txt" {
			runScript(t, path)
		}
	})
}

func runScript(t *testing.T, path string) {
	t.Parallel()
	w := newScript()
	datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
		run, ok := scriptCommands[d.Cmd]
		if !ok {
			d.Fatalf(t, "unknown command: %s", d.Cmd)
		}
		w.t, w.d = t, d
		err := run(w)
		w.checkReplay()
		if err != nil {
			return "error: " + err.Error() + "\n"
		}
		return w.trace()
	})
}

// scriptCommands holds the commands of scripts. The first argument of a request is the client ID.
// The script remembers the member ID and generation of each client. Each request is a turn of its
// own, unless it has the flag same-turn.
var scriptCommands = map[string]func(*script) error{
	// config [initial-delay=3s] [delay-set] [prompt] [max-size=2] [min-session=6s] [retention=168h]
	// [metadata-max=4096] [batch-max=4000]
	"config": (*script).config,
	// topic foo [partitions=3] [anew] creates or grows a topic. With anew, it replaces the topic with
	// one of the same name. Without partitions, it deletes the topic.
	"topic": (*script).topic,
	// join c1 [group=g] [protocol=range] [protocols=(range,sticky)] [no-protocols] [topics=(foo)]
	// [owned=(foo-0)|none] [metadata=text] [type=consumer] [version=9] [member=id] [instance=i]
	// [session=10s] [rebalance=60s] [reason=text]
	//
	// The metadata is a subscription to the topics by default, and may have escapes such as \x00.
	// protocols=(range:foo,sticky:foo+bar) sets the topics of each protocol. After MEMBER_ID_REQUIRED,
	// the script must join again.
	"join": (*script).join,
	// sync c1 [group=g] [assign=(c1:foo-0, c2:foo-1+foo-2, c3:!bytes)] [generation=1] [member=id]
	// [instance=i] [version=5] [protocol=range] [type=consumer] [null=type|protocol]
	"sync": (*script).sync,
	// heartbeat c1 [group=g] [generation=1] [member=id] [instance=i] [version=4]
	"heartbeat": (*script).heartbeat,
	// leave c1 [group=g] [member=id] [instance=i] [version=5] [reason=text]
	// leave c1 members=(c1,c2@instance) removes several members in one request.
	"leave": (*script).leave,
	// commit c1 [group=g] foo-0=42 [generation=1] [member=id] [instance=i] [anonymous] [version=9]
	// [epoch=3] [metadata=text] [retention=1m] [grouped] [no-partitions=(bar)]
	//
	// anonymous omits the member and the generation. grouped puts adjacent partitions of a topic into
	// one entry.
	"commit": (*script).commit,
	// txn-commit c1 [group=g] producer=7 [producer-epoch=3] foo-0=42 [anonymous] [epoch=3]
	// [metadata=text] [grouped] [no-partitions=(bar)] [verify=48]
	//
	// verify is the error code that the transaction coordinator returns.
	"txn-commit": (*script).txnCommit,
	// end-txn producer=7 commit|abort
	"end-txn": (*script).endTxn,
	// fetch c1 [group=g] [foo-0 foo-1] [stable] [version=9] [as-member [generation=2] [member=id]]
	// [no-topics] [grouped] [and=(h,i)]
	//
	// Without partitions, it fetches all offsets. With no-topics, it sends an empty list.
	"fetch": (*script).fetch,
	// delete-offsets c1 [group=g] foo-0 [grouped] [no-partitions=(bar)]
	"delete-offsets": (*script).deleteOffsets,
	// describe g [h] [operations] [version=6]; list [states=(Empty)] [types=(classic)]; delete g
	"describe": (*script).describe,
	"list":     (*script).list,
	"delete":   (*script).delete,
	// advance 3s moves the clock, and fires each timer at its deadline.
	"advance": (*script).advance,
	// restart replaces the shard with one that replays the log.
	"restart": (*script).restart,
	// unlogged g [h] names the groups whose state Kafka, too, cannot restore from its log. Until the
	// next unlogged, only restart compares them with a replay.
	"unlogged": (*script).setUnlogged,
	// evict c1, fence c1, rebalance [group=g]
	"evict":     (*script).evict,
	"fence":     (*script).fence,
	"rebalance": (*script).rebalance,
	// read-only [off] makes the log reject writes.
	"read-only": (*script).readOnly,
	// timers prints the running timers, and the members that each waits for.
	"timers": (*script).timers,
	// hold JoinBarrier, release JoinBarrier
	"hold":    (*script).hold,
	"release": (*script).release,
	// expect 3 [limit=10s]
	"expect": (*script).expect,
	// lookup [group=g] reports a FindCoordinator request.
	"lookup": (*script).lookup,
	// state [g]
	"state": (*script).state,
}

// These are the defaults for requests. A trace omits them.
const (
	scriptHost      = "/127.0.0.1"
	scriptSession   = 10 * time.Second
	scriptRebalance = time.Minute
)

// script is the state of one running script: a shard, its clock, its log and its clients.
type script struct {
	t *testing.T
	d *datadriven.TestData

	cfg Config
	// batchMax is the size of the largest batch that the log accepts.
	batchMax        int
	shard           *Shard
	controls        groupcontrol.Store
	now             time.Time
	start           time.Time
	meta            *grouptest.Metadata
	log             []loggedRecord
	tickets         map[Ticket]*scriptClient
	next            Ticket
	clients         map[string]*scriptClient
	sender          *scriptClient // the sender of the current request
	aliases         []string      // pairs for strings.NewReplacer: member ID, alias
	out             strings.Builder
	printedDeadline time.Time
	unlogged        []string // the groups that checkReplay ignores
	checked         string   // the log length and the live state at the last checkReplay
}

// loggedRecord is a record or a transaction marker in a simulated log.
type loggedRecord struct {
	Record
	producer int64
	marker   bool
	commit   bool
}

type scriptClient struct {
	name       string
	software   string
	latency    time.Duration
	connection uint64
	ids        int
	member     string
	gen        int32
	waiting    []Ticket
}

func newScript() *script {
	w := &script{
		cfg:      DefaultConfig(),
		batchMax: 1 << 20,
		now:      time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC),
		meta:     grouptest.NoTopics(),
		tickets:  map[Ticket]*scriptClient{},
		clients:  map[string]*scriptClient{},
	}
	w.start = w.now
	w.shard = w.newShard(&w.controls)
	w.shard.Loaded(w.now)
	return w
}

func (w *script) newShard(controls *groupcontrol.Store) *Shard {
	return NewShard(w.cfg, Deps{
		Rand: rand.New(rand.NewPCG(1, uint64(len(w.log)))), Metadata: w.meta,
		MaxBatchBytes: func() int { return w.batchMax }, Controls: controls,
	})
}

// trace returns the output of the current command.
func (w *script) trace() string {
	at, ok := w.shard.Deadline()
	if !ok {
		at = time.Time{}
	}
	if !at.Equal(w.printedDeadline) {
		w.printedDeadline = at
		if ok {
			fmt.Fprintf(&w.out, "deadline +%s\n", at.Sub(w.start))
		} else {
			fmt.Fprintf(&w.out, "no deadline\n")
		}
	}
	out := strings.NewReplacer(w.aliases...).Replace(w.out.String())
	w.out.Reset()
	if out == "" {
		return "ok\n"
	}
	return out
}

func (w *script) printf(format string, args ...any) { fmt.Fprintf(&w.out, format+"\n", args...) }

// effects prints the effects of a step, and updates the clients.
func (w *script) effects(fx Effects) {
	var output strings.Builder
	for _, e := range fx.Events {
		if c := w.clients[e.ClientID]; c != nil && (e.Kind == EventJoined || e.Kind == EventMemberIDGiven) {
			w.alias(c, e.Member)
			c.member = e.Member
		}
		if e.Kind == EventReplaced && w.sender != nil { // the event has the client ID of the replaced member
			w.alias(w.sender, e.Member)
		}
	}
	for _, b := range fx.Batches {
		by := ""
		if b.ProducerID >= 0 {
			by = fmt.Sprintf(" (of producer %d%s)", b.ProducerID, showLeaderEpoch(int32(b.ProducerEpoch)))
		}
		for _, r := range b.Records {
			w.log = append(w.log, loggedRecord{Record: r, producer: b.ProducerID})
			fmt.Fprintf(&output, "record%s %s\n", by, w.describeRecord(r))
		}
	}
	for _, r := range fx.Replies {
		c := w.tickets[r.Ticket]
		if c == nil {
			w.d.Fatalf(w.t, "response to unknown ticket %d: %T", r.Ticket, r.Response)
		}
		delete(w.tickets, r.Ticket)
		c.waiting = slices.DeleteFunc(c.waiting, func(t Ticket) bool { return t == r.Ticket })
		fmt.Fprintf(&output, "reply %s %s\n", c.name, w.describeReply(c, r.Response))
	}
	for _, e := range fx.Events {
		fmt.Fprintf(&output, "event %s\n", describeEvent(e))
	}
	w.out.WriteString(output.String())
	w.shard.Recycle(fx)
}

// send passes a client's request to the shard.
func (w *script) send(c *scriptClient, req kmsg.Request) { w.handle(c, w.command(c, req)) }

// command wraps a client's request with the next ticket.
func (w *script) command(c *scriptClient, req kmsg.Request) Command {
	w.next++
	return Command{
		Ticket: w.next, Request: req,
		Client: Client{ID: c.name, Host: scriptHost, Software: c.software, Principal: "User:ANONYMOUS", Connection: c.connection,
			Latency: c.latency},
	}
}

func (w *script) handle(c *scriptClient, cmd Command) {
	w.tickets[cmd.Ticket] = c
	c.waiting = append(c.waiting, cmd.Ticket)
	w.sender = c
	w.effects(w.shard.Handle(w.now, cmd))
	if !w.has("same-turn") {
		w.effects(w.shard.Flush(w.now))
	}
	w.sender = nil
	if w.tickets[cmd.Ticket] != nil {
		w.printf("%s waits", c.name)
	}
}

// alias gives a new member ID a readable name, such as c1.2 for the second ID of client c1.
func (w *script) alias(c *scriptClient, id string) {
	if id == "" || slices.Contains(w.aliases, id) {
		return
	}
	c.ids++
	w.aliases = append(w.aliases, id, fmt.Sprintf("%s.%d", c.name, c.ids))
}

// unalias returns the member ID of an alias such as c1.2. It returns other names unchanged.
func (w *script) unalias(name string) string {
	for i := 1; i < len(w.aliases); i += 2 {
		if w.aliases[i] == name {
			return w.aliases[i-1]
		}
	}
	return name
}
