package groups

import "time"

// This file chooses the heartbeat intervals that Config.Prompt sets in place of Kafka's 5 s.

const (
	// promptInterval is the interval of a member that has reached its target assignment.
	promptInterval = 100 * time.Millisecond
	// settlingInterval is the interval of a member that waits for others, or has short timers.
	settlingInterval = 10 * time.Millisecond
	// librdkafkaInterval is the shortest interval that is safe for librdkafka, for two reasons. It
	// uses the interval as the request's timeout. It also looks up a partition's start offset 100 ms
	// after the assignment, and a revocation at that moment makes it read records twice.
	librdkafkaInterval = 200 * time.Millisecond
	// latenciesPerInterval keeps a slow response well within the interval. After the interval,
	// librdkafka abandons the request and Java polls in a busy loop.
	latenciesPerInterval = 4
)

// dictatedInterval returns the heartbeat interval for the response to a consumer group's member.
func (s *Shard) dictatedInterval(group string, m *consumerMember, c Client) time.Duration {
	configured, set := s.heartbeatInterval(group)
	if set || !s.cfg.Prompt {
		return configured
	}
	g := s.groups[group].consumer
	interval := shortestInterval(g, c)
	if g.settled(m) && g.groupEpoch == g.assignmentEpoch && !s.isResolving(g) {
		interval = settledInterval(g, c)
	}
	return allowForLatency(interval, configured, c)
}

// shortestInterval grows with the group, because heartbeats alone would keep a large one busy.
func shortestInterval(g *consumerGroup, c Client) time.Duration {
	if isLibrdkafka(c.Software) {
		return librdkafkaInterval
	}
	return min(max(settlingInterval, time.Duration(len(g.members))*time.Millisecond), promptInterval)
}

// settledInterval returns the interval of a member that has reached its target assignment.
func settledInterval(g *consumerGroup, c Client) time.Duration {
	if c.ShortTimers {
		return shortestInterval(g, c)
	}
	return max(promptInterval, shortestInterval(g, c))
}

// allowForLatency lengthens an interval for a slow connection, up to the configured one.
func allowForLatency(interval, configured time.Duration, c Client) time.Duration {
	return max(interval, min(latenciesPerInterval*min(c.Latency, configured), configured))
}
