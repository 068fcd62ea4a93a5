package traffic

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/search/decode"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// maxFetches bounds the fetches that are kept for a service that keeps fetching the same input.
const maxFetches = 100_000

// Requests records how the instances fetch the input and write their results.
type Requests struct {
	k        *fakekafka.Cluster
	group    string
	contract verdict.Contract

	mu        sync.Mutex
	settings  Settings
	positions map[report.Reader]report.Position // a fetch session omits the partitions whose position is unchanged
	fetches   []report.Fetch
	writers   map[verdict.Place]string

	lastFetches  map[string]time.Time          // by instance
	isFetched    map[string]bool               // by topic
	otherCommits map[string]report.OtherCommit // by topic

	// These have the topics that are not in the contract.
	isRead   map[string]bool
	weakAcks map[string]int16
}

// Settings has what the requests show of the clients' configuration.
type Settings struct {
	MinBytes         int // of the latest fetch
	MaxWait          time.Duration
	AsksForCommitted bool
	Library          *clientprofile.Library // of the consumer; nil unless it is certain
	IsKafkaGo        bool

	HasWritten bool   // to the output or to a dead-letter topic
	WeakTopic  string // one of those to which it has written without acks=all, or ""
	WeakAcks   int16
}

// AddWrites adds the writes on another cluster.
func (s *Settings) AddWrites(other Settings) {
	s.HasWritten = s.HasWritten || other.HasWritten
	if s.WeakTopic == "" {
		s.WeakTopic, s.WeakAcks = other.WeakTopic, other.WeakAcks
	}
}

func watch(k *fakekafka.Cluster, group string, c verdict.Contract) *Requests {
	r := &Requests{
		k: k, group: group, contract: c, positions: map[report.Reader]report.Position{}, writers: map[verdict.Place]string{},
		isRead: map[string]bool{}, weakAcks: map[string]int16{},
		lastFetches: map[string]time.Time{}, isFetched: map[string]bool{}, otherCommits: map[string]report.OtherCommit{},
	}
	k.On(fakekafka.OffsetCommit).Optional().Observe(r.committed)
	k.On(fakekafka.TxnOffsetCommit).Optional().Observe(r.committed)
	k.On(fakekafka.Fetch).Optional().Observe(r.fetched)
	k.On(fakekafka.Produce).Optional().Observe(r.produced)
	return r
}

// Settings returns the settings that the requests so far have shown.
func (r *Requests) Settings() Settings {
	library := core.Of(r.k).Embedded().Journal.Clients.Library(r.group, "a")
	r.mu.Lock()
	defer r.mu.Unlock()
	r.settings.Library = library
	r.settings.IsKafkaGo = library != nil && library.Name == "kafka-go"
	return r.settings
}

// Fetches reports whether instance a has asked for the records of a partition of the input.
func (r *Requests) Fetches(partition int32) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, ok := r.positions[report.Reader{Client: "a", Partition: partition}]
	return ok
}

func (r *Requests) isResultTopic(topic string) bool {
	return topic == r.contract.Out || slices.Contains(r.contract.DeadLetters, topic)
}

func (r *Requests) snapshot() ([]report.Fetch, map[verdict.Place]string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.fetches), maps.Clone(r.writers)
}

func (r *Requests) fetched(c *fakekafka.Call) {
	req, now := c.Request.(*kmsg.FetchRequest), r.k.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	if slices.ContainsFunc(req.Topics, func(t kmsg.FetchRequestTopic) bool { return t.Topic == r.contract.In }) {
		r.settings.MinBytes, r.settings.MaxWait = int(req.MinBytes), time.Duration(req.MaxWaitMillis)*time.Millisecond
		r.settings.AsksForCommitted = req.IsolationLevel == 1
	}
	r.lastFetches[c.Client] = now
	for _, p := range decode.FetchPositions(req) {
		r.isFetched[p.Topic] = true
		if p.Topic == r.contract.In {
			r.positions[report.Reader{Client: c.Client, Partition: p.Index}] = report.Position{At: now, Offset: p.Offset}
		} else if !r.isResultTopic(p.Topic) {
			r.isRead[p.Topic] = true
		}
	}
	for _, f := range decode.Fetches(c.Response) {
		if f.Topic != r.contract.In {
			continue
		}
		reader := report.Reader{Client: c.Client, Partition: f.Index}
		first := r.positions[reader].Offset
		r.positions[reader] = report.Position{At: now, Offset: first, Code: wire.Code(f.Code)}
		if last, ok := f.LastOffset(); ok && len(r.fetches) < maxFetches {
			r.fetches = append(r.fetches, report.Fetch{At: now, By: c.Client, Partition: f.Index, First: first, Last: last})
		}
	}
}

func (r *Requests) produced(c *fakekafka.Call) {
	r.mu.Lock()
	defer r.mu.Unlock()
	req := c.Request.(*kmsg.ProduceRequest)
	for _, t := range req.Topics {
		if !r.isResultTopic(t.Topic) {
			if req.Acks >= 0 {
				r.weakAcks[t.Topic] = req.Acks
			}
			continue
		}
		r.settings.HasWritten = true
		if req.Acks >= 0 && r.settings.WeakTopic == "" {
			r.settings.WeakTopic, r.settings.WeakAcks = t.Topic, req.Acks
		}
	}
	for _, w := range decode.Writes(c.Response) {
		if w.Topic == r.contract.Out && w.Code == 0 {
			r.writers[verdict.Place{Partition: w.Index, Offset: w.BaseOffset}] = c.Client
		}
	}
}
