package groups

import (
	"math"
	"time"
)

// ProtocolConfig holds the broker configs of share groups or streams groups. The comments give
// their Kafka names after "group.share." or "group.streams.". A group's own config takes precedence.
type ProtocolConfig struct {
	SessionTimeout     time.Duration // session.timeout.ms
	HeartbeatInterval  time.Duration // heartbeat.interval.ms
	AssignmentInterval time.Duration // assignment.interval.ms
	MaxSize            int           // max.size
	InitialDelay       time.Duration // initial.rebalance.delay.ms; streams groups only
	Standbys           int           // num.standby.replicas; streams groups only

	// These fields mean that the user set the value, so that Config.Prompt does not shorten it.
	HeartbeatIntervalSet, AssignmentIntervalSet, InitialDelaySet bool
}

func defaultProtocolConfig(maxSize int, initialDelay time.Duration) ProtocolConfig {
	return ProtocolConfig{
		SessionTimeout: 45 * time.Second, HeartbeatInterval: 5 * time.Second, AssignmentInterval: time.Second,
		MaxSize: maxSize, InitialDelay: initialDelay,
	}
}

func (r *roster[M]) config(s *Shard) *ProtocolConfig {
	if r.schema == shareSchema {
		return &s.cfg.Share
	}
	return &s.cfg.Streams
}

// setting returns the group's own value, or else the broker's. If neither was set, Config.Prompt
// selects the prompt value.
func (r *roster[M]) setting(s *Shard, name string, broker time.Duration, set bool, prompt time.Duration) time.Duration {
	d, own := s.groupSetting(r.id, r.schema.protocol+"."+name, broker, 0, math.MaxInt64)
	if s.cfg.Prompt && !own && !set {
		return prompt
	}
	return d
}

func (r *roster[M]) sessionTimeout(s *Shard) time.Duration {
	return r.setting(s, "session.timeout.ms", r.config(s).SessionTimeout, true, 0)
}

// heartbeatMillis returns the interval for a response. With shorten it may be promptInterval.
func (r *roster[M]) heartbeatMillis(s *Shard, client Client, shorten bool) int32 {
	c := r.config(s)
	prompt := allowForLatency(promptInterval, c.HeartbeatInterval, client)
	return int32(r.setting(s, "heartbeat.interval.ms", c.HeartbeatInterval, c.HeartbeatIntervalSet || !shorten, prompt).Milliseconds())
}

func (r *roster[M]) inAssignmentInterval(s *Shard) bool {
	c := r.config(s)
	d := r.setting(s, "assignment.interval.ms", c.AssignmentInterval, c.AssignmentIntervalSet, 0)
	return d > 0 && r.assignedAt != 0 && s.now.UnixMilli() < r.assignedAt+d.Milliseconds()
}
