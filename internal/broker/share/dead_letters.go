package share

import (
	"fmt"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/sharepartition"
)

// This file decides where and when the dead letters of KIP-1191 are written. A record is archived
// only after its letter is in the log or has failed for good. A wait that has seen the record
// finished therefore sees the final state of the dead-letter topic.
//
// The methods of partition in this file require p.mu, unless they say otherwise.

const (
	// leaderTimeout is how long Kafka retries a letter whose partition has no leader: it backs off
	// for 2, 4, 8 and 16 seconds.
	leaderTimeout = 30 * time.Second
	// retryInterval is the time between two attempts while the memory is full or the disk fails.
	retryInterval = 5 * time.Second
)

// outbox holds the records of a share-partition that are Archiving.
type outbox struct {
	unsent  []unsent // oldest first
	retryAt time.Time
	// notCreated is the error of the topic's creation, during the attempt that follows it.
	notCreated string
	// deletedBelow is the log start offset to which Kafka would have moved the group's start offset.
	// Records below it get no letter, even if a member still held them.
	deletedBelow int64
	// problem describes the last letters that were delayed or incomplete.
	problem letterProblem
}

// letterProblem is a hint for a failed wait on a dead-letter topic.
type letterProblem struct {
	topic, text string
	isDelay     bool // it ends when the outbox is empty
}

// restart gives the letters all their attempts again, as a new leader does.
func (o *outbox) restart(now time.Time) {
	for i := range o.unsent {
		o.unsent[i].since = now
	}
}

type unsent struct {
	sharepartition.Range
	since    time.Time
	reported bool // the timeline says that it waits
}

// obstacle is a reason why letters cannot be written. The zero value means that there is none.
type obstacle struct {
	reason string
	remedy string // set only for a mistake in the configs
	// timeout is how long a letter waits for the obstacle to disappear before it is dropped.
	timeout time.Duration
	silent  bool // it lasts only until the loop's next turn
}

const noTimeout = time.Duration(1<<63 - 1)

// noteLogStart updates deletedBelow after a fetch. Kafka notices a deletion only if the fetch needs
// one of the deleted offsets.
func (p *partition) noteLogStart(logStart int64) {
	o := &p.outbox
	start, _ := p.state.Window()
	if start < logStart && o.deletedBelow < logStart {
		for r := range p.state.Ranges() {
			if r.Cause == sharepartition.Deleted && r.Last >= o.deletedBelow {
				o.deletedBelow = logStart
			}
		}
	}
	o.deletedBelow = max(o.deletedBelow, start)
}

// enqueueLetters adds the Archiving ranges to the outbox, and reports whether there are any.
func (p *partition) enqueueLetters(changed []sharepartition.Range) bool {
	before := len(p.outbox.unsent)
	for _, r := range changed {
		if r.State == sharepartition.Archiving {
			p.outbox.unsent = append(p.outbox.unsent, unsent{Range: r, since: p.m.Clock.Now()})
		}
	}
	return len(p.outbox.unsent) > before
}

// sendLetters writes or drops the letters of the outbox and archives their records. It schedules
// another attempt for those that must wait. s is nil on the loop.
func (p *partition) sendLetters(s *session) {
	o, now := &p.outbox, p.m.Clock.Now()
	if len(o.unsent) == 0 {
		return
	}
	cfg := concurrent.Load(&p.group.config)
	w := letterWriter{p: p, cfg: cfg, now: now}
	w.dest, w.blocked = p.destination(cfg.letterTopic)
	var waiting []unsent
	for _, u := range o.unsent {
		if deleted := min(u.Last, o.deletedBelow-1); u.First <= deleted {
			w.drop(sharepartition.Range{First: u.First, Last: deleted, Delivery: u.Delivery}, obstacle{reason: "the records were deleted from the log"})
			u.First = deleted + 1
		}
		if u.Len() > 0 {
			waiting = append(waiting, u)
		}
	}
	waiting = w.write(waiting)
	var delayed []sharepartition.Range
	o.unsent = nil
	for _, u := range waiting {
		if now.Sub(u.since) >= w.blocked.timeout {
			w.drop(u.Range, w.blocked)
			continue
		}
		if !u.reported && !w.blocked.silent {
			u.reported, delayed = true, append(delayed, u.Range)
		}
		o.unsent = append(o.unsent, u)
	}
	if len(o.unsent) == 0 && o.problem.isDelay {
		o.problem = letterProblem{}
	}
	var done []sharepartition.Range
	for _, result := range w.results {
		done = append(done, result.ranges...)
	}
	if delayed != nil {
		w.results = append(w.results, letterResult{text: "delayed, because " + w.blocked.reason, ranges: delayed})
	}
	for _, result := range w.results {
		p.post(s, journal.EventDeadLetters, result.String())
		if result.dropped != (obstacle{}) {
			p.recordLoss(cfg.letterTopic, result)
		} else if result.text != w.written() {
			// A delay is the last result, so it is the one that is kept.
			o.problem = letterProblem{topic: cfg.letterTopic, text: result.String(), isDelay: delayed != nil}
		}
	}
	p.apply(func() sharepartition.Update { return p.state.Archive(done) })
	if len(o.unsent) > 0 {
		o.retryAt = now.Add(min(retryInterval, w.blocked.timeout-now.Sub(o.unsent[0].since)))
		p.armTimer()
	}
}

// destination returns the partition for the letters, after Kafka's checks of its topic.
func (p *partition) destination(name string) (*metadata.Partition, obstacle) {
	m := p.m
	topic, broker := m.Meta.Load().Topic(name), m.Meta.Values(p.seen.Leader)
	prefix := broker.String("errors.deadletterqueue.topic.name.prefix")
	// A scope adds its own prefix to every name, and production would not have it.
	unscoped := strings.TrimPrefix(name, journal.ScopeOf(p.group.id))
	switch {
	case p.seen.Leader < 0: // that broker writes the letters
		return nil, obstacle{reason: "their source partition has no leader", timeout: noTimeout}
	case name == "":
		return nil, obstacle{reason: "the group no longer has " + config.DeadLetterTopic}
	case !strings.HasPrefix(name, prefix) && !strings.HasPrefix(unscoped, prefix):
		return nil, obstacle{reason: fmt.Sprintf("the topic's name must start with %q (errors.deadletterqueue.topic.name.prefix)", prefix),
			remedy: "set the group's " + config.DeadLetterTopic + " to such a topic"}
	case topic == nil && !broker.Bool("errors.deadletterqueue.auto.create.topics.enable"):
		return nil, obstacle{reason: "the topic does not exist, and errors.deadletterqueue.auto.create.topics.enable is false",
			remedy: "create the topic with " + config.DeadLetterEnable + "=true"}
	case topic == nil && p.outbox.notCreated != "":
		return nil, obstacle{reason: "the topic cannot be created: " + p.outbox.notCreated}
	case topic == nil:
		m.Loop.Post(func() { p.createLetterTopic(name) })
		return nil, obstacle{reason: "the topic is being created", timeout: noTimeout, silent: true}
	case !acceptsLetters(topic):
		return nil, obstacle{reason: "the topic lacks " + config.DeadLetterEnable + "=true", remedy: "set that topic config"}
	}
	dest := topic.Partitions[int(p.source.Index)%len(topic.Partitions)]
	switch state := dest.State.Load(); {
	case state.Leader < 0:
		return nil, obstacle{reason: fmt.Sprintf("%s-%d has no leader", display.Name(name), dest.Index), timeout: leaderTimeout}
	case topic.MinISR.Rejects(state):
		return nil, obstacle{reason: fmt.Sprintf("partition %d has fewer in-sync replicas than min.insync.replicas", dest.Index)}
	}
	if err := m.Meta.Guard.CheckWrite(); err != nil {
		return nil, obstacle{reason: err.Error(), timeout: noTimeout}
	}
	return dest, obstacle{}
}

func acceptsLetters(topic *metadata.Topic) bool {
	return strings.EqualFold(strings.TrimSpace(topic.Configs.Own[config.DeadLetterEnable]), "true")
}

// describeLetters adds the group and the partition to the text of a letterResult.
func (p *partition) describeLetters(result string) string {
	return fmt.Sprintf("dead letters of share group %s for %s-%d %s",
		display.Name(p.group.id), display.Name(p.source.Topic), p.source.Index, result)
}

// createLetterTopic creates a dead-letter topic unless it exists, and sends the letters. It runs on
// the loop, without p.mu.
func (p *partition) createLetterTopic(name string) {
	failure := ""
	if meta := p.m.Meta; !meta.HasTopic(name) {
		enable, timestamps := "true", "CreateTime"
		plan, err := meta.PlanTopic(meta.Load(), metadata.TopicRequest{Name: name, Partitions: -1, Replicas: -1, Configs: []config.Setting{
			{Name: config.DeadLetterEnable, Value: &enable}, {Name: "message.timestamp.type", Value: &timestamps},
		}})
		if err == nil {
			meta.CreateTopics([]*metadata.TopicPlan{plan})
		} else {
			failure = display.Bounded(err.Text)
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.outbox.notCreated = failure
	p.sendLetters(nil)
	p.outbox.notCreated = ""
}
