//go:build long

package oracle

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/IBM/sarama"
)

// sarama has neither KIP-848 nor regex subscriptions.
var saramaLibrary = library{
	start: startSarama,
	offers: map[protocol][][]string{
		eager:       {{"range"}, {"roundrobin", "range"}, {"sticky", "range"}},
		cooperative: {{"cooperative-sticky"}},
	},
	static: true, resubscribes: true, transactions: true, overlaps: true, forgetsToLead: true, pauses: true, racks: true,
	leasesReplica: true,
}

var saramaStrategies = map[string]func() sarama.BalanceStrategy{
	"range": sarama.NewBalanceStrategyRange, "roundrobin": sarama.NewBalanceStrategyRoundRobin,
	"sticky": sarama.NewBalanceStrategySticky,
}

type saramaClient struct {
	clientConfig
	client sarama.Client
	member sarama.ConsumerGroup
	stop   context.CancelFunc
	done   chan struct{}

	mu         sync.Mutex // guards these fields, and clientConfig's topics and missing
	session    sarama.ConsumerGroupSession
	endSession context.CancelFunc
}

func startSarama(c clientConfig) (client, error) {
	conf := sarama.NewConfig()
	conf.ClientID, conf.Version = c.clientID, sarama.V3_6_0_0
	conf.Net.Proxy.Enable, conf.Net.Proxy.Dialer = true, saramaDialer(c)
	conf.Net.ReadTimeout = sessionTimeout
	conf.Metadata.Retry.Backoff = backoff
	if c.rack == "" { // see library.leasesReplica
		conf.Metadata.RefreshFrequency = metadataAge
	}
	// Every request waits for the fetch on the same connection.
	conf.Consumer.MaxWaitTime, conf.Consumer.Retry.Backoff = 15*time.Millisecond, backoff
	conf.Consumer.Offsets.AutoCommit.Enable = false
	conf.RackID, conf.Consumer.Fetch.Default = c.rack, fetchLimit
	if !c.latest {
		conf.Consumer.Offsets.Initial = sarama.OffsetOldest
	}
	if c.readCommitted {
		conf.Consumer.IsolationLevel = sarama.ReadCommitted
	}
	g := &conf.Consumer.Group
	g.InstanceId, g.Session.Timeout, g.Heartbeat.Interval = c.instanceID, sessionTimeout, heartbeat
	g.Rebalance.Timeout, g.Rebalance.Retry.Backoff, g.Rebalance.GroupStrategies = sessionTimeout, backoff, nil
	for _, name := range c.assignors {
		var s sarama.BalanceStrategy
		if c.protocol == cooperative {
			s = saramaCooperative{sarama.NewBalanceStrategyCooperativeSticky().(cooperativeStrategy), c.events}
		} else {
			s = saramaEager{saramaStrategies[name](), c.overlap}
		}
		g.Rebalance.GroupStrategies = append(g.Rebalance.GroupStrategies, s)
	}
	cl, err := sarama.NewClient([]string{c.addr}, conf)
	if err != nil {
		return nil, err
	}
	group, err := sarama.NewConsumerGroupFromClient(c.group, cl)
	if err != nil {
		return nil, errors.Join(err, cl.Close())
	}
	ctx, stop := context.WithCancel(c.ctx)
	s := &saramaClient{clientConfig: c, client: cl, member: group, stop: stop, done: make(chan struct{}), endSession: func() {}}
	go func() {
		defer close(s.done)
		for ctx.Err() == nil {
			s.consume(ctx, group)
		}
		c.events.failed(errors.Join(group.Close(), cl.Close()))
	}()
	return s, nil
}

// consume runs one session. It leaves out missing topics, for which Consume fails.
func (s *saramaClient) consume(ctx context.Context, group sarama.ConsumerGroup) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s.mu.Lock()
	s.endSession = cancel
	topics := without(s.topics, s.missing...)
	s.mu.Unlock()
	err := group.Consume(ctx, topics, s)
	s.events.holdsOnly(nil)
	if err != nil {
		s.events.failed(err)
		time.Sleep(backoff)
	}
}

func (s *saramaClient) Setup(session sarama.ConsumerGroupSession) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.session = session
	if s.protocol == eager {
		s.events.assigned(flatten(session.Claims()))
	}
	for _, p := range flatten(session.Claims()) {
		if offset, ok := s.events.storedOffset(p); ok { // one call moves only back, the other only forward
			session.ResetOffset(p.topic, p.index, offset, "")
			session.MarkOffset(p.topic, p.index, offset, "")
		}
	}
	return nil
}

func (s *saramaClient) Cleanup(sarama.ConsumerGroupSession) error {
	s.events.holdsOnly(nil)
	return nil
}

func (s *saramaClient) ConsumeClaim(_ sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		s.events.handle(partition{m.Topic, m.Partition}, m.Offset)
	}
	return nil
}

// commit sends the request itself, because a session's Commit does not report errors.
func (s *saramaClient) commit(_ context.Context, offsets map[partition]int64) error {
	s.mu.Lock()
	session := s.session
	s.mu.Unlock()
	if session == nil {
		return errors.New("no session yet")
	}
	req := &sarama.OffsetCommitRequest{
		Version: 7, ConsumerGroup: s.group, ConsumerID: session.MemberID(), ConsumerGroupGeneration: session.GenerationID(),
	}
	if s.instanceID != "" {
		req.GroupInstanceId = &s.instanceID
	}
	for p, offset := range offsets {
		req.AddBlockWithLeaderEpoch(p.topic, p.index, offset, -1, 0, "")
	}
	coordinator, err := s.client.Coordinator(s.group)
	if err != nil {
		return err
	}
	resp, err := coordinator.CommitOffset(req)
	if err != nil {
		return err
	}
	for p := range offsets {
		if code := resp.Errors[p.topic][p.index]; code != sarama.ErrNoError {
			return code
		}
	}
	return nil
}

func (s *saramaClient) pause()  { s.member.PauseAll() }
func (s *saramaClient) resume() { s.member.ResumeAll() }

func (s *saramaClient) subscribe(topics []string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.topics = topics
	s.endSession()
	return nil
}

func (s *saramaClient) topicChanged(topic string, exists bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.missing = without(s.missing, topic); !exists {
		s.missing = append(s.missing, topic)
	}
	s.endSession()
}

func (s *saramaClient) close() {
	s.stop()
	<-s.done
}

type saramaDialer clientConfig

func (d saramaDialer) Dial(network, addr string) (net.Conn, error) {
	return d.dial(d.ctx, network, addr)
}

type saramaEager struct {
	sarama.BalanceStrategy
	overlap func() bool
}

func (s saramaEager) Plan(members map[string]sarama.ConsumerGroupMemberMetadata, topics map[string][]int32) (sarama.BalanceStrategyPlan, error) {
	plan, err := s.BalanceStrategy.Plan(members, topics)
	for id := range members {
		if err == nil && s.overlap() && !slices.Contains(plan[id]["a"], 0) {
			plan.Add(id, "a", 0)
		}
	}
	return plan, err
}

type cooperativeStrategy interface {
	sarama.SubscriptionUserDataBalanceStrategy
	sarama.OnAssignmentBalanceStrategy
	SupportedProtocols() []sarama.RebalanceProtocol
}

// saramaCooperative reports assignments. A cooperative session calls Setup only for its first one.
type saramaCooperative struct {
	cooperativeStrategy
	events application
}

func (s saramaCooperative) OnAssignment(a *sarama.ConsumerGroupMemberAssignment, generation int32) {
	s.cooperativeStrategy.OnAssignment(a, generation)
	s.events.holdsOnly(flatten(a.Topics))
	s.events.assigned(flatten(a.Topics))
}
