package groups

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/internal/streams"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// rosterTopics is a cluster with the topics "in" and "log". Its value is their partition count.
type rosterTopics int32

func (n rosterTopics) Topic(name string) (Topic, bool) {
	return Topic{Name: name, ID: [16]byte{name[0]}, Partitions: int32(n)}, true
}

func (n rosterTopics) TopicByID(id [16]byte) (Topic, bool) {
	return n.Topic(map[byte]string{'i': "in", 'l': "log"}[id[0]])
}
func (rosterTopics) TopicNames() []string { return []string{"in", "log"} }
func (n rosterTopics) Version() int64     { return int64(n) }
func (rosterTopics) LastCreated() int64   { return 0 }

func (rosterTopics) DeletedSince(int64) ([]string, bool) { return nil, false }
func (rosterTopics) ChangedSince(int64) ([]string, bool) { return nil, false }

// rosterSim drives the members of a share or streams group through random events.
type rosterSim struct {
	t       *testing.T
	rng     *rand.Rand
	share   bool
	cfg     Config
	topics  rosterTopics
	shard   *Shard
	now     time.Time
	log     []Record
	clients []rosterClient
}

// rosterClient is a member's own view. It keeps running a revoked task until a later heartbeat.
type rosterClient struct {
	epoch             int32
	received, running streams.Tasks
}

func TestShareAndStreamsSimulation(t *testing.T) {
	for seed := range uint64(60) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			s := &rosterSim{
				t: t, rng: rand.New(rand.NewPCG(seed, 0)), share: seed%3 == 0, cfg: DefaultConfig(), topics: 2,
				now: grouptest.Start, clients: make([]rosterClient, 5),
			}
			s.cfg.Prompt, s.cfg.Streams.Standbys = seed%2 == 0, s.rng.IntN(3)
			s.load()
			for range 300 {
				s.step(s.rng.IntN(len(s.clients)))
				s.requireSingleOwners()
			}
			s.converge()
		})
	}
}

func (s *rosterSim) apply(fx Effects) Effects {
	for _, b := range fx.Batches {
		s.log = append(s.log, b.Records...)
	}
	for i := range s.clients {
		if !s.shard.HasMember("g", fmt.Sprint(i)) { // a removed member can no longer commit
			s.clients[i] = rosterClient{}
		}
	}
	return fx
}

func (s *rosterSim) step(i int) {
	switch n := s.rng.IntN(40); n {
	case 0:
		s.clients[i] = rosterClient{epoch: membership.LeaveEpoch}
		s.heartbeat(i, true)
	case 1:
		fx, _ := s.shard.Evict(s.now, "g", fmt.Sprint(i), "test")
		s.apply(fx)
	case 2:
		_, _ = s.shard.Fence(s.now, "g", fmt.Sprint(i))
	case 3:
		s.topics++
		s.apply(s.shard.MetadataChanged(s.now, s.topics))
	case 4:
		before := s.snapshot()
		s.load()
		require.Equal(s.t, before, s.snapshot())
	case 5, 6, 7:
		s.tick(time.Duration(s.rng.IntN(15)) * time.Second)
	default:
		s.heartbeat(i, n%2 == 0)
	}
}

func (s *rosterSim) tick(d time.Duration) {
	s.now = s.now.Add(d)
	s.apply(s.shard.Tick(s.now))
}

// load replays the log into a new shard, sometimes after compacting it.
func (s *rosterSim) load() {
	latest, compact := map[string]int{}, s.rng.IntN(2) == 0
	for i, r := range s.log {
		latest[string(r.Key)] = i
	}
	s.shard = NewShard(s.cfg, Deps{Metadata: s.topics})
	for i, r := range s.log {
		if !compact || latest[string(r.Key)] == i {
			s.shard.Replay(int64(i), r, -1)
		}
	}
	s.apply(s.shard.Loaded(s.now))
}

func (s *rosterSim) snapshot() State {
	state, _ := s.shard.State("g")
	for i := range state.Members {
		state.Members[i].LastHeartbeat, state.Members[i].SessionDeadline = time.Time{}, time.Time{}
	}
	return state
}

func (s *rosterSim) heartbeat(i int, revoke bool) {
	c, id := &s.clients[i], fmt.Sprint(i)
	send := func(req kmsg.Request) kmsg.Response {
		return s.apply(s.shard.Handle(s.now, Command{Ticket: 1, Client: Client{ID: id}, Request: req})).Replies[0].Response
	}
	if s.share {
		resp := send(&kmsg.ShareGroupHeartbeatRequest{GroupID: "g", MemberID: id, MemberEpoch: c.epoch, SubscribedTopicNames: []string{"in"}})
		c.epoch = max(0, resp.(*kmsg.ShareGroupHeartbeatResponse).MemberEpoch)
		return
	}
	if revoke {
		c.running = c.received
	}
	req := &kmsg.StreamsGroupHeartbeatRequest{
		Group: "g", MemberID: id, MemberEpoch: c.epoch, RebalanceTimeoutMillis: 20_000, ProcessID: kmsg.StringPtr(fmt.Sprint(i / 2)),
		ActiveTasks: c.running[streams.Active].Wire(), StandbyTasks: c.running[streams.Standby].Wire(), WarmupTasks: []kmsg.TaskIDs{},
	}
	if c.epoch == membership.JoinEpoch {
		req.Topology = &records.Topology{Subtopologies: []records.Subtopology{
			{SubtopologyID: "0", SourceTopics: []string{"in"}, StateChangelogTopics: []kmsg.TopicInfo{{Topic: "log"}}},
		}}
	}
	resp := send(req).(*kmsg.StreamsGroupHeartbeatResponse)
	if c.epoch = resp.MemberEpoch; c.epoch <= 0 {
		*c = rosterClient{}
	} else if resp.ActiveTasks != nil {
		c.received = streams.Tasks{streams.FromWire(resp.ActiveTasks), streams.FromWire(resp.StandbyTasks)}
		c.running = streams.Tasks{
			streams.FromWire(slices.Concat(req.ActiveTasks, resp.ActiveTasks)), streams.FromWire(slices.Concat(req.StandbyTasks, resp.StandbyTasks)),
		}
	}
}

// requireSingleOwners fails if a task is active twice, or runs twice in one process. It returns the
// number of active tasks.
func (s *rosterSim) requireSingleOwners() int {
	active, inProcess := map[streams.Task]bool{}, map[[2]int]bool{}
	for i, c := range s.clients {
		for role, set := range c.running {
			for task := range set {
				key := [2]int{i / 2, int(task.Partition)}
				if inProcess[key] || role == streams.Active && active[task] {
					s.t.Fatalf("task %v runs twice: %+v", task, s.clients)
				}
				if inProcess[key] = true; role == streams.Active {
					active[task] = true
				}
			}
		}
	}
	return len(active)
}

func (s *rosterSim) converge() {
	for range 12 {
		for i := range s.clients {
			s.heartbeat(i, true)
		}
		s.tick(2 * time.Second)
	}
	state, owned := s.snapshot(), map[int32]bool{}
	require.Equal(s.t, "Stable", state.State)
	require.Len(s.t, state.Members, len(s.clients))
	for _, m := range state.Members {
		require.Equal(s.t, "Stable", m.State)
		for _, p := range m.Owned["in"] {
			owned[p] = true
		}
	}
	require.Len(s.t, owned, int(s.topics))
	if !s.share {
		require.Equal(s.t, int(s.topics), s.requireSingleOwners())
	}
	s.tick(time.Minute)
	s.apply(s.shard.Handle(s.now, Command{Request: &kmsg.DeleteGroupsRequest{Groups: []string{"g"}}}))
	s.load()
	require.Empty(s.t, s.shard.GroupIDs())
}
