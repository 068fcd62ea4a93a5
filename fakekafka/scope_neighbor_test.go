package fakekafka_test

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

func TestCallIsTheSameBesideANeighbor(t *testing.T) {
	t.Parallel()
	var calls []scopeCall
	withSharedCluster(t, func(t *testing.T, shared *fk.Cluster) { calls = newResident(t, shared).calls() })
	for _, call := range calls {
		t.Run(call.name, func(t *testing.T) {
			t.Parallel()
			require.Equal(t, transcript(t, call, func(*testing.T, *fk.Cluster) {}), transcript(t, call, disturb))
		})
	}
}

// withSharedCluster runs a test on two brokers, of which the first has all coordinators.
func withSharedCluster(t *testing.T, test func(*testing.T, *fk.Cluster)) {
	synctest.Test(t, func(t *testing.T) {
		shared := fk.Start(t, fk.InMemoryNetwork(), fk.Seed(1), fk.ManualClock(startTime), fk.ACLs(),
			fk.Config("allow.everyone.if.no.acl.found", "true"), fk.Config("group.consumer.heartbeat.interval.ms", "15000"),
			fk.Config("offsets.topic.num.partitions", "1"), fk.Config("transaction.state.log.num.partitions", "1"))
		setUp := dialRaw(t, shared, "set-up")
		setUp.Do(findGroup("g"))
		setUp.transaction("x")
		_, err := shared.AddBroker()
		require.NoError(t, err)
		test(t, shared)
	})
}

// randomID matches the IDs of members, which come from the random numbers of the whole cluster.
var randomID = regexp.MustCompile(`[\w-]{8}…|\b[\w-]{22}\b|"[\w-]{22}"`)

// transcript makes a call in a new scope, and returns all that the scope's test could observe.
func transcript(t *testing.T, call scopeCall, neighbor func(*testing.T, *fk.Cluster)) string {
	var b strings.Builder
	withSharedCluster(t, func(t *testing.T, shared *fk.Cluster) {
		s := newResident(t, shared)
		described := s.On(fk.DescribeConfigs).Optional().Observe(func(*fk.Call) {})
		began := time.Now().Add(5 * time.Second) // the neighbor takes less
		neighbor(t, shared)
		time.Sleep(time.Until(began))
		served := s.describeAllTopics()
		fmt.Fprintln(&b, served, call.run(s), time.Since(began))
		fmt.Fprintln(&b, "rules:", s.rule.Count(), described.Count(), "paused:", s.PausedClients())
		fmt.Fprintln(&b, s.Timeline(), s.Diagnoses())
		for _, r := range s.Requests(fk.AnyAPI).List() {
			fmt.Fprintln(&b, r.API, r.Client, r.Group)
		}
		fmt.Fprintln(&b, s.end(), s.failures.Logs(), time.Since(began))
	})
	return randomID.ReplaceAllString(b.String(), "ID")
}

// describeAllTopics names the topics of all scopes in a request of the resident's process, as an
// admin client may. It reports whether the request has succeeded.
func (s *resident) describeAllTopics() bool {
	req := versioned(kmsg.NewPtrDescribeConfigsRequest(), 4)
	for _, topic := range s.shared.Topics() {
		req.Resources = append(req.Resources, kmsg.DescribeConfigsRequestResource{
			ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic.Name, ConfigNames: []string{"retention.ms"},
		})
	}
	resp, err := s.client.Try(req)
	return err == nil && resp.(*kmsg.DescribeConfigsResponse).Resources[0].ErrorCode == 0
}

// disturb runs a test that uses every control and ends, and one that leaves requests blocked.
func disturb(t *testing.T, shared *fk.Cluster) {
	ended := newResident(t, shared)
	ended.useEveryControl()
	ended.end()

	s := newResident(t, shared)
	s.makeMistakes()
	s.blockEverything()
}

// lastCalls would keep the other calls of their handles from having an effect.
var lastCalls = []string{"ScriptedMember.Leave", "TopicHandle.Delete", "Process.Crash", "Process.Expire", "App.Crash"}

func (s *resident) useEveryControl() {
	var last []scopeCall
	for _, call := range s.calls() {
		switch {
		case call.isCheck():
		case slices.Contains(lastCalls, call.name):
			last = append(last, call)
		default:
			call.run(s)
		}
	}
	for _, call := range last {
		call.run(s)
	}
}

// makeMistakes causes what diagnoses report.
func (s *resident) makeMistakes() {
	s.describeAllTopics()
	s.Topic("secret").Create(1)
	acls := []fk.ACL{fk.Allow("ANONYMOUS", fk.OpDescribeConfigs, fk.OnTopic("secret"))}
	for i := range 20 { // more than the timeline lists
		acls = append(acls, fk.Allow(fmt.Sprint("user-", i), fk.OpWrite, fk.OnTopic("secret")))
	}
	s.CreateACLs(acls...)
	s.Topic("small").Create(1, fk.Replicas(2))
	s.Topic("small").MoveLeader(0, 1)
	s.Topic("small").SetConfig("max.message.bytes", "1")
	for _, c := range []*raw{s.client, s.plain} {
		c.Do(produceTo(s.t, s.Name("secret"), 0))
		c.Do(produceTo(s.t, s.Name("small"), 0))
		c.Do(metadataOf(s.Name("missing")))
	}
	s.client.Do(&kmsg.OffsetFetchRequest{Version: 2, Group: "scope1-g"}) // the group of the other test
	s.Join("idle", fk.Member{Topics: []string{"missing"}})
}

// blockingHooks has a rule for each kind of hook, which calls block.
var blockingHooks = map[string]func(rule *fk.FaultRule, block func(*fk.Call)){
	"Before":  func(r *fk.FaultRule, block func(*fk.Call)) { r.Before(block) },
	"Edit":    func(r *fk.FaultRule, block func(*fk.Call)) { r.Edit(block) },
	"Observe": func(r *fk.FaultRule, block func(*fk.Call)) { r.Observe(block) },
	"Rewrite": func(r *fk.FaultRule, block func(*fk.Call)) { r.Rewrite(block) },
	"When": func(r *fk.FaultRule, block func(*fk.Call)) {
		r.When(func(c *fk.Call) bool { block(c); return true }).Observe(func(*fk.Call) {})
	},
	"Reply": func(r *fk.FaultRule, block func(*fk.Call)) {
		r.Reply(func(c *fk.Call) kmsg.Response { block(c); return nil })
	},
	"Handle": func(r *fk.FaultRule, block func(*fk.Call)) {
		r.Handle(func(c *fk.Call) (kmsg.Response, bool) { block(c); return nil, false })
	},
}

// blockEverything leaves a request blocked by each kind of hook, hold and pause.
func (s *resident) blockEverything() {
	block := func(*fk.Call) { <-s.t.Context().Done() }
	produceTwice := func(client string) *raw {
		c := dialRaw(s.t, s.shared, client)
		_, err := c.Write(bytes.Repeat(rawclient.Encode(client, produceTo(s.t, s.Name("r"), 0), 1), 2))
		require.NoError(s.t, err)
		synctest.Wait()
		return c
	}
	rule := func(client string) *fk.FaultRule { return s.On(fk.Produce).From(client).Optional() }
	for name, addHook := range blockingHooks {
		addHook(rule(name), block)
		produceTwice(name)
	}
	produceTwice("Before").Close()
	s.DropConnections("Edit")
	produceTwice("Edit")
	freed := rule("freed").Hold()
	rule("freed").Before(block)
	produceTwice("freed")
	freed.Release()
	rule("Hold").Hold()
	rule("HoldReply").HoldReply()
	rule("Delay").Delay(time.Hour)
	rule("LoseReply").LoseReply()
	rule("FailReply").FailReply(fk.RequestTimedOut)
	s.Broker(1).Isolate(s.Name("isolated"))
	for _, client := range []string{"Hold", "HoldReply", "Delay", "LoseReply", "FailReply", s.Name("isolated")} {
		produceTwice(client)
	}
	member := fk.Member{Protocol: fk.Consumer, Topics: []string{"r"}}
	s.Group("lockstep").Lockstep()
	s.Join("lockstep", member)
	s.Group("expected").ExpectMembers(2)
	s.Join("expected", member)
	for _, step := range []fk.Step{fk.Join, fk.Assign} {
		s.Group(string(step)).Hold(step)
		s.Join(string(step), member)
	}
	s.Group("g").Member(tenantClient).Pause()
	s.client.Send(s.heartbeat(1))

	s.On(fk.AnyAPI).Group("hooked").Optional().Before(block)
	s.On(fk.AnyAPI).Optional().Drop()
	go s.Join("hooked", member) // it waits for the hook
	synctest.Wait()
	require.Empty(s.t, s.failures.Errors())
}
