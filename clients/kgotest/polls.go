package kgotest

import (
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kgo"
)

// pollReporter tells the cluster which records a group member has returned from a poll.
type pollReporter struct {
	report func(group, topic string, partition int32, offset int64)
	// group is empty if the options are used outside a group, or by clients of different groups.
	// The hook for a record does not say which client polled it.
	group atomic.Pointer[string]
}

func (p *pollReporter) OnNewClient(cl *kgo.Client) {
	group, _ := cl.OptValue(kgo.ConsumerGroup).(string)
	if !p.group.CompareAndSwap(nil, &group) && *p.group.Load() != group {
		p.group.Store(new(string))
	}
}

func (p *pollReporter) OnFetchRecordUnbuffered(r *kgo.Record, polled bool) {
	if group := *p.group.Load(); polled && group != "" {
		p.report(group, r.Topic, r.Partition, r.Offset)
	}
}
