package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/offsetstore"
	"github.com/fakekafka/fakekafka/groups/internal/subscription"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// classicClient simulates a consumer that uses the classic protocol.
type classicClient struct {
	r           *classicSim
	name        string
	instance    *string
	software    string
	cooperative bool
	session     time.Duration

	running       bool
	state         classicClientState
	incarnation   int // grows with each stop and rejoin, which cancels earlier callbacks
	member        string
	gen           int32
	owned         map[offsetstore.TopicPartition]bool
	ownedGen      int32 // the generation that assigned owned
	ledGeneration int32
	assign        []kmsg.SyncGroupRequestGroupAssignment

	offlineUntil, lossyUntil time.Time
}

// classicClientState is a client's position in the protocol.
type classicClientState uint8

const (
	simOff classicClientState = iota
	simJoining
	simSyncing
	simStable
)

// simCall tracks one request and its response.
type simCall struct {
	c           *classicClient
	incarnation int
	ticket      Ticket
	responded   bool
	done        bool
	onReply     func(kmsg.Response)
}

func (call *simCall) deliver(resp kmsg.Response) {
	if call.done || call.incarnation != call.c.incarnation || !call.c.running || call.c.r.err != nil {
		return
	}
	call.done = true
	call.onReply(resp)
	call.c.r.check()
}

// send sends a request. It calls onTimeout if no response arrives within limit.
func (c *classicClient) send(req kmsg.Request, limit time.Duration, onReply func(kmsg.Response), onTimeout func()) *simCall {
	r := c.r
	call := &simCall{c: c, incarnation: c.incarnation, onReply: onReply}
	if r.lost(c) {
		r.tracef("%s of %s is lost", kmsg.NameForKey(req.Key()), c.name)
	} else {
		r.after(r.latency(c), func() { r.arrive(call, req) })
	}
	r.after(limit, func() {
		if !call.done && call.incarnation == c.incarnation && c.running {
			call.done = true
			onTimeout()
		}
	})
	return call
}

func (r *classicSim) arrive(call *simCall, req kmsg.Request) {
	if r.err != nil {
		return
	}
	r.ticket++
	call.ticket = r.ticket
	r.tickets[r.ticket] = call
	r.effects(r.shard.Handle(r.now, Command{Ticket: r.ticket, Client: Client{ID: call.c.name, Host: "/127.0.0.1", Software: call.c.software}, Request: req}))
	r.effects(r.shard.Flush(r.now))
	r.check()
}

func (c *classicClient) startUp() {
	c.running = true
	c.member, c.gen, c.ledGeneration = "", -1, 0
	c.dropPartitions()
	c.join()
}

// shutDown ends the process, with or without a LeaveGroup.
func (c *classicClient) shutDown(leave bool) {
	if !c.running {
		return
	}
	if leave && c.member != "" && c.instance == nil {
		req := kmsg.NewPtrLeaveGroupRequest()
		req.Version, req.Group = 5, simGroup
		m := kmsg.NewLeaveGroupRequestMember()
		m.MemberID = c.member
		req.Members = append(req.Members, m)
		c.send(req, time.Minute, func(kmsg.Response) {}, func() {})
	}
	c.running, c.state = false, simOff
	c.incarnation++
	c.dropPartitions()
}

// dropPartitions makes the client stop consuming all partitions.
func (c *classicClient) dropPartitions() {
	c.owned, c.ownedGen = map[offsetstore.TopicPartition]bool{}, -1
}

func (c *classicClient) restart(memberID string) {
	c.dropPartitions()
	c.member = memberID
	c.join()
}

func (c *classicClient) retry(again func()) {
	incarnation := c.incarnation
	c.r.after(100*time.Millisecond, func() {
		if c.running && c.incarnation == incarnation {
			again()
		}
	})
}

// join starts a rejoin. An eager member first revokes all of its partitions.
func (c *classicClient) join() {
	c.incarnation++
	c.state = simJoining
	if !c.cooperative {
		c.dropPartitions()
	}
	c.sendJoin()
}

func (c *classicClient) sendJoin() {
	req := kmsg.NewPtrJoinGroupRequest()
	req.Version, req.Group, req.MemberID, req.InstanceID, req.ProtocolType = 9, simGroup, c.member, c.instance, "consumer"
	req.SessionTimeoutMillis = int32(c.session.Milliseconds())
	req.RebalanceTimeoutMillis = 10_000
	sub := assignors.Subscription{Topics: []string{"bar", "foo"}, Generation: c.ownedGen}
	if c.cooperative {
		for _, tp := range sortedOwned(c.owned) {
			sub.Owned = append(sub.Owned, assignors.TopicPartition{Topic: tp.Topic, Partition: tp.Partition})
		}
		sub.UserData = assignors.EncodeCooperativeUserData(c.ownedGen)
	}
	metadata, err := assignors.EncodeSubscription(sub, 3)
	if err != nil {
		c.r.fail("%v", err)
		return
	}
	p := kmsg.NewJoinGroupRequestProtocol()
	p.Name, p.Metadata = c.r.settings.assignor, metadata
	req.Protocols = append(req.Protocols, p)
	c.send(req, 15*time.Second, func(resp kmsg.Response) { c.joined(resp.(*kmsg.JoinGroupResponse)) }, c.join)
}

func sortedOwned(owned map[offsetstore.TopicPartition]bool) []offsetstore.TopicPartition {
	keys := make([]offsetstore.TopicPartition, 0, len(owned))
	for tp := range owned {
		keys = append(keys, tp)
	}
	slices.SortFunc(keys, func(a, b offsetstore.TopicPartition) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return keys
}

func (c *classicClient) joined(resp *kmsg.JoinGroupResponse) {
	switch resp.ErrorCode {
	case errcode.None:
		c.gen, c.member = resp.Generation, resp.MemberID
		c.assign = nil
		if resp.LeaderID == resp.MemberID && !resp.SkipAssignment {
			c.assign = c.computeAssignment(resp)
		}
		c.state = simSyncing
		c.sync(*resp.Protocol)
	case errcode.MemberIDRequired:
		c.member = resp.MemberID
		c.sendJoin()
	case errcode.UnknownMemberID:
		c.restart("")
	case errcode.FencedInstanceID:
		// Each instance ID has one client, so only its own crashed predecessor can cause this.
		c.restart("")
	case errcode.NotCoordinator, errcode.CoordinatorNotAvailable, errcode.CoordinatorLoadInProgress, errcode.RebalanceInProgress:
		c.retry(c.join)
	default:
		c.r.fail("%s: JoinGroup returned %s", c.name, code(resp.ErrorCode))
	}
}

// computeAssignment runs the leader's assignor.
func (c *classicClient) computeAssignment(resp *kmsg.JoinGroupResponse) []kmsg.SyncGroupRequestGroupAssignment {
	assignor, err := assignors.Named(*resp.Protocol)
	if err != nil {
		c.r.fail("%v", err)
		return nil
	}
	g := assignors.Group{Topics: map[string]assignors.Topic{}, LedGeneration: c.ledGeneration}
	for _, name := range c.r.meta.TopicNames() {
		t, _ := c.r.meta.Topic(name)
		g.Topics[name] = assignors.Topic{Partitions: t.Partitions}
	}
	for _, m := range resp.Members {
		sub, err := assignors.DecodeSubscription(m.ProtocolMetadata)
		if err != nil {
			c.r.fail("the leader cannot decode the metadata of %s: %v", m.MemberID, err)
			return nil
		}
		g.Members = append(g.Members, assignors.Member{ID: m.MemberID, InstanceID: m.InstanceID, Subscription: sub})
	}
	out, err := assignor.Assign(g)
	if err != nil {
		c.r.fail("%v", err)
		return nil
	}
	c.ledGeneration = max(c.ledGeneration, resp.Generation)
	var list []kmsg.SyncGroupRequestGroupAssignment
	for _, m := range resp.Members {
		a := kmsg.NewSyncGroupRequestGroupAssignment()
		a.MemberID = m.MemberID
		a.MemberAssignment, _ = assignors.EncodeAssignment(assignors.Assignment{Partitions: out[m.MemberID]}, 3)
		list = append(list, a)
	}
	return list
}

func (c *classicClient) sync(protocol string) {
	req := kmsg.NewPtrSyncGroupRequest()
	req.Version, req.Group, req.MemberID, req.InstanceID, req.Generation = 5, simGroup, c.member, c.instance, c.gen
	req.ProtocolType, req.Protocol = kmsg.StringPtr("consumer"), &protocol
	req.GroupAssignment = c.assign
	again := func() { c.sync(protocol) }
	c.send(req, 5*time.Second, func(resp kmsg.Response) { c.synced(resp.(*kmsg.SyncGroupResponse), again) }, again)
}

func (c *classicClient) synced(resp *kmsg.SyncGroupResponse, again func()) {
	switch resp.ErrorCode {
	case errcode.None:
		assigned, ok := subscription.AssignedPartitions(resp.MemberAssignment)
		if !ok {
			c.r.fail("%s cannot decode its assignment", c.name)
			return
		}
		before := c.owned
		c.owned, c.ownedGen = map[offsetstore.TopicPartition]bool{}, c.gen
		for topic, partitions := range assigned {
			for _, p := range partitions {
				c.owned[offsetstore.TopicPartition{Topic: topic, Partition: p}] = true
			}
		}
		c.r.tracef("%s owns %s in generation %d", c.name, showPartitions(assigned), c.gen)
		for tp := range before {
			if !c.owned[tp] {
				c.join() // KIP-429: a member that has revoked partitions rejoins at once
				return
			}
		}
		c.state = simStable
		c.heartbeat()
	case errcode.UnknownMemberID, errcode.FencedInstanceID:
		c.restart("")
	case errcode.IllegalGeneration:
		c.restart(c.member)
	case errcode.RebalanceInProgress:
		c.join()
	case errcode.NotCoordinator, errcode.CoordinatorNotAvailable, errcode.CoordinatorLoadInProgress:
		c.retry(again)
	default:
		c.r.fail("%s: SyncGroup returned %s", c.name, code(resp.ErrorCode))
	}
}

// heartbeat schedules the next heartbeat.
func (c *classicClient) heartbeat() {
	incarnation := c.incarnation
	c.r.after(time.Second, func() {
		if !c.running || c.incarnation != incarnation {
			return
		}
		req := kmsg.NewPtrHeartbeatRequest()
		req.Version, req.Group, req.MemberID, req.InstanceID, req.Generation = 4, simGroup, c.member, c.instance, c.gen
		c.send(req, 10*time.Second, func(resp kmsg.Response) {
			switch errorCode := resp.(*kmsg.HeartbeatResponse).ErrorCode; errorCode {
			case errcode.None, errcode.NotCoordinator:
				c.heartbeat()
			case errcode.RebalanceInProgress:
				c.join()
			case errcode.UnknownMemberID, errcode.FencedInstanceID:
				c.restart("")
			case errcode.IllegalGeneration:
				c.restart(c.member)
			default:
				c.r.fail("%s: Heartbeat returned %s", c.name, code(errorCode))
			}
		}, c.heartbeat)
	})
}

func (c *classicClient) commit() {
	if !c.running || c.state != simStable {
		return
	}
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group, req.MemberID, req.InstanceID, req.Generation = 9, simGroup, c.member, c.instance, c.gen
	for _, tp := range sortedOwned(c.owned) {
		t := kmsg.NewOffsetCommitRequestTopic()
		t.Topic = tp.Topic
		p := kmsg.NewOffsetCommitRequestTopicPartition()
		p.Partition, p.Offset = tp.Partition, int64(c.r.rng.IntN(1000))
		t.Partitions = append(t.Partitions, p)
		req.Topics = append(req.Topics, t)
	}
	c.send(req, 10*time.Second, func(kmsg.Response) {}, func() {})
}

// txnCommit commits in a transaction. The producer ID is the client's index.
func (c *classicClient) txnCommit() {
	if !c.running || c.state != simStable {
		return
	}
	req := kmsg.NewPtrTxnOffsetCommitRequest()
	req.Version, req.Group, req.MemberID, req.InstanceID, req.Generation = 3, simGroup, c.member, c.instance, c.gen
	req.ProducerID = int64(slices.Index(c.r.clients, c))
	for _, tp := range sortedOwned(c.owned) {
		t := kmsg.NewTxnOffsetCommitRequestTopic()
		t.Topic = tp.Topic
		p := kmsg.NewTxnOffsetCommitRequestTopicPartition()
		p.Partition, p.Offset = tp.Partition, int64(c.r.rng.IntN(1000))
		t.Partitions = append(t.Partitions, p)
		req.Topics = append(req.Topics, t)
	}
	c.send(req, 10*time.Second, func(kmsg.Response) {}, func() {})
}
