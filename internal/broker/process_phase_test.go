package broker_test

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/broker/process"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// TestProcessSelections lists which selections include process "a" after a sequence of events. All
// but Starting are for group "g". Process "b" has a sequence of its own.
func TestProcessSelections(t *testing.T) {
	for _, c := range []struct{ a, b, want string }{
		// The first incarnation.
		{a: "", want: "starting newcomer joiner"},
		{a: "connect", want: "starting newcomer joiner"},
		{a: "produce", want: ""},
		{a: "fetch", want: ""},
		{a: "join:g", want: "consumer"},
		{a: "join:h", want: ""},
		{a: "overdue", want: "newcomer"},
		{a: "connect pause", want: "starting"},
		{a: "join:g pause", want: ""},
		{a: "stopping", want: "starting"},
		{a: "announce", want: "starting"},
		{a: "announce end-stop", want: "starting newcomer joiner"},
		{a: "join:g stopping", want: "consumer"},
		{a: "end", want: ""},
		{a: "join:g end", want: ""},
		{a: "scope", want: "starting"},
		{a: "disregard", want: "starting newcomer"},
		{a: "never", want: "starting newcomer"},

		// It may still join if a member has started in the same way.
		{a: "produce", b: "produce join:g", want: "joiner"},
		{a: "produce", b: "join:g produce", want: ""},
		{a: "join:h", b: "join:h join:g", want: "joiner"},
		{a: "join:h", b: "join:g", want: ""},
		{a: "join:h", b: "join:h", want: ""},
		{a: "join:h overdue", b: "join:h join:g", want: ""},

		// Between two incarnations.
		{a: "crash", want: "restarting newcomer joiner"},
		{a: "overdue crash", want: "restarting newcomer"},
		{a: "produce crash", want: "restarting newcomer"},
		{a: "join:g crash", want: "restarting:g newcomer consumer"},
		{a: "join:h crash", want: "restarting:h newcomer"},
		{a: "join:g stopping crash", want: "restarting:g consumer"},

		// A later incarnation.
		{a: "produce restart", want: "restarting newcomer joiner"},
		{a: "join:g restart", want: "restarting:g newcomer former-consumer"},
		{a: "join:g restart produce", want: "restarting:g former-consumer"},
		{a: "join:g restart overdue", want: "newcomer former-consumer"},
		{a: "join:g restart connect pause", want: "restarting:g"},
		{a: "join:g restart join:g", want: "consumer"},
		{a: "join:g restart join:h", want: ""},
		{a: "join:g restart restart", want: "restarting:g newcomer former-consumer"},
		{a: "join:h restart", want: "restarting:h newcomer"},
		{a: "join:g join:h restart join:g", want: "restarting:h consumer"},
		{a: "join:g join:h restart join:h", want: "restarting:g"},
		{a: "join:g join:h restart join:g crash", want: "restarting:g,h newcomer consumer"},
		{a: "join:g join:h restart join:g overdue crash", want: "restarting:g newcomer consumer"},
		{a: "disregard restart", want: "restarting newcomer joiner"},
		{a: "disregard fail", want: "restarting newcomer"},
		{a: "never fail", want: "restarting newcomer joiner"},

		// An instance of the HTTP API.
		{a: "stopped", want: ""},
		{a: "join:g stopped", want: ""},
		{a: "join:g stopped join:g", want: "consumer"},
		{a: "join:g stopped crash", want: "restarting newcomer"},
		{a: "join:g stopped again", want: "restarting:g newcomer former-consumer"},
		{a: "join:g stopped produce again", want: ""},
	} {
		t.Run(c.a+"/"+c.b, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k := fakekafka.Start(t, fakekafka.Topic("t", 1), fakekafka.InMemoryNetwork(),
					core.Set(func(o *core.Options) { o.Broker.ImmediateCoordinators = true }))
				playProcess(t, k, "b", c.b)
				playProcess(t, k, "a", c.a)
				var got []string
				b := core.Of(k).Embedded()
				b.Loop.Inspect(func() { got = selectionsOf(b.Processes, "a") })
				require.Equal(t, c.want, strings.Join(got, " "))
			})
		})
	}
}

func selectionsOf(reg *process.Registry, name string) (all []string) {
	for _, s := range reg.Starting() {
		if s.Name == name {
			word := map[bool]string{false: "starting", true: "restarting"}[s.Again]
			all = append(all, strings.TrimSuffix(word+":"+strings.Join(s.Groups, ","), ":"))
		}
	}
	if slices.ContainsFunc(reg.Newcomers("g"), func(o *transport.Owner) bool { return o.Name == name }) {
		all = append(all, "newcomer")
	}
	for _, c := range reg.Consumers("g") {
		if c.Name == name {
			all = append(all, map[bool]string{false: "former-consumer", true: "consumer"}[c.HasJoined])
		}
	}
	if slices.ContainsFunc(reg.Joiners("g"), func(j process.Joiner) bool { return j.Name == name }) {
		all = append(all, "joiner")
	}
	return all
}

// playedProcess reports events to the registry as the supervisor does.
type playedProcess struct {
	t               *testing.T
	k               *fakekafka.Cluster
	reg             *process.Registry
	name            string
	supervision     process.Supervision
	link            *process.Link
	ended, stopping atomic.Bool
}

func playProcess(t *testing.T, k *fakekafka.Cluster, name, events string) {
	p := &playedProcess{t: t, k: k, reg: core.Of(k).Embedded().Processes, name: name}
	p.supervision = process.Supervision{Running: func() bool { return !p.ended.Load() }, StartLimit: time.Second}
	if events == "scope" {
		p.supervision.Scope, events = "other.", ""
	}
	p.start()
	for event := range strings.FieldsSeq(events) {
		p.play(event)
		synctest.Wait()
	}
}

func (p *playedProcess) start() {
	link, err := p.reg.Open(p.name, p.name, nil, p.stopping.Load, func() bool { return false })
	require.NoError(p.t, err)
	link.Supervise(p.link, p.supervision)
	p.t.Cleanup(link.Returned)
	p.link = link
}

func (p *playedProcess) send(req kmsg.Request) {
	conn, err := p.k.DialContext(p.t.Context(), "tcp", p.link.Addrs()[0])
	require.NoError(p.t, err)
	rawclient.New(p.t, conn, "client").Do(req)
}

func (p *playedProcess) play(event string) {
	switch verb, group, _ := strings.Cut(event, ":"); verb {
	case "connect":
		p.send(&kmsg.MetadataRequest{})
	case "produce":
		p.send(&kmsg.ProduceRequest{Version: 7, Acks: 1})
	case "fetch":
		p.send(&kmsg.FetchRequest{Version: 4, ReplicaID: -1})
	case "join":
		p.send(&kmsg.ConsumerGroupHeartbeatRequest{
			Version: 1, Group: group, MemberID: p.name, RebalanceTimeoutMillis: 60_000,
			SubscribedTopicNames: []string{"t"}, Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{},
		})
	case "overdue":
		time.Sleep(p.supervision.StartLimit)
	case "pause":
		require.NoError(p.t, p.reg.Faults.Pause(fault.Target{Client: p.name, Shown: p.name, Called: p.name}))
	case "stopping":
		p.stopping.Store(true)
	case "announce": // the supervisor has yet to tell it to stop
		p.link.AnnounceStop()
	case "end-stop":
		p.link.EndStop()
	case "crash":
		p.link.CutOff()
	case "end":
		p.link.CutOff()
		p.ended.Store(true)
	case "restart": // by the test
		p.supervision.Restarts++
		p.play("fail")
	case "fail": // the supervisor restarts it
		p.link.CutOff()
		p.link.Replaced()
		p.start()
	case "disregard":
		var joiners []process.Joiner
		p.reg.Loop.Inspect(func() { joiners = p.reg.Joiners("g") })
		p.reg.Disregard(joiners[0], "g")
	case "never":
		p.link.ExpectNoJoin([]string{"g"})
	case "stopped":
		p.link.Stopped()
	case "again":
		p.link.StartAgain()
	default:
		p.t.Fatalf("unknown event %q", event)
	}
}
