package clienttests

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/IBM/sarama"
	kafkago "github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

// regexRefresh is how often a worker with a regex subscription looks for new topics.
const regexRefresh = time.Second

// worker is a member that runs in the background with its library's default settings.
type worker struct {
	mu          sync.Mutex
	owned       int            // the number of partitions, according to its callbacks
	assignments int            // the number of assignment callbacks; franz-go only
	seen        map[string]int // how often each value was received
	calls       []string       // its callbacks and errors, in order
	moved       chan struct{}  // signals a change; capacity 1
	close       func() error   // leaves the group
	// commit commits what it has received, and rejoin starts a rebalance. Either may be nil.
	commit, rejoin func(context.Context) error
	// extend adds or removes the topic whose name ends in "-more". It may be nil.
	extend func(add bool) error
	// unsubscribe gives up all partitions and leaves, while the worker keeps polling. It may be nil.
	unsubscribe func() error
}

func newWorker() *worker { return &worker{seen: map[string]int{}, moved: make(chan struct{}, 1)} }

func (w *worker) change(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
	select {
	case w.moved <- struct{}{}:
	default:
	}
}

// onReceive is called with each record's value, before the worker can commit it.
var onReceive = func([]byte) {}

func (w *worker) receive(value []byte) {
	onReceive(value)
	w.change(func() { w.seen[string(value)]++ })
}

// called records a callback with n partitions. It requires w.mu.
func (w *worker) called(callback string, n int) {
	w.calls = append(w.calls, fmt.Sprint(callback, " ", n))
}

// reportError records an error that the client gave to the application.
func (w *worker) reportError(err error) {
	w.change(func() { w.calls = append(w.calls, "error: "+err.Error()) })
}

func count(partitions map[string][]int32) (n int) {
	for _, list := range partitions {
		n += len(list)
	}
	return n
}

// topics returns the subscription that worker.extend asks for.
func topics(topic string, extended bool) []string {
	if extended {
		return []string{topic, topic + "-more"}
	}
	return []string{topic}
}

func (w *worker) has() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.owned
}

func (w *worker) received(value string) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.seen[value]
}

// franzWorker returns a function that starts a franz-go member. The member commits its polled
// records when a partition is revoked, as an application does to avoid duplicates.
func franzWorker(opts ...kgo.Opt) func(addr, group, topic string) (*worker, error) {
	return func(addr, group, topic string) (*worker, error) {
		w := newWorker()
		gone := func(callback string, partitions map[string][]int32) {
			w.change(func() { w.owned -= count(partitions); w.called(callback, count(partitions)) })
		}
		opts := opts
		if topic[0] == '^' {
			opts = append(slices.Clip(opts), kgo.ConsumeRegex(), kgo.MetadataMinAge(regexRefresh), kgo.MetadataMaxAge(regexRefresh))
		}
		cl, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(addr), kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic),
			kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
			kgo.OnPartitionsAssigned(func(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
				w.change(func() { w.owned += count(partitions); w.assignments++; w.called("assigned", count(partitions)) })
			}),
			kgo.OnPartitionsRevoked(func(ctx context.Context, cl *kgo.Client, partitions map[string][]int32) {
				_ = cl.CommitUncommittedOffsets(ctx)
				gone("revoked", partitions)
			}),
			kgo.OnPartitionsLost(func(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
				gone("lost", partitions)
			})}, opts...)...)
		if err != nil {
			return nil, err
		}
		ctx, cancel := context.WithCancel(context.Background())
		done := make(chan struct{})
		go func() {
			defer close(done)
			for ctx.Err() == nil {
				fetches := cl.PollFetches(ctx)
				fetches.EachRecord(func(r *kgo.Record) { w.receive(r.Value) })
				if err := fetches.Err(); err != nil && ctx.Err() == nil {
					w.reportError(err)
				}
			}
		}()
		w.close = func() error {
			cancel()
			<-done
			cl.Close()
			return nil
		}
		w.commit = cl.CommitUncommittedOffsets
		w.extend = func(add bool) error {
			if add {
				cl.AddConsumeTopics(topic + "-more")
			} else {
				cl.PurgeTopicsFromConsuming(topic + "-more")
			}
			return nil
		}
		if serverSide, _ := cl.OptValue(kgo.ServerSideBalancer).(bool); !serverSide {
			w.rejoin = func(context.Context) error { cl.ForceRebalance(); return nil }
		}
		return w, nil
	}
}

// kafkaGoWorker uses a ConsumerGroup, which exposes the member's assignment. It reads each
// partition as a Reader does.
func kafkaGoWorker(addr, group, topic string) (*worker, error) {
	w := newWorker()
	cg, err := kafkago.NewConsumerGroup(kafkago.ConsumerGroupConfig{ID: group, Brokers: []string{addr}, Topics: []string{topic}, StartOffset: kafkago.FirstOffset})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			gen, err := cg.Next(ctx)
			if err != nil {
				if ctx.Err() == nil && !errors.Is(err, kafkago.ErrGroupClosed) {
					w.reportError(err) // it also reports a rebalance during a join
				}
				continue
			}
			w.change(func() { w.owned = len(gen.Assignments[topic]); w.called("assigned", w.owned) })
			for _, a := range gen.Assignments[topic] {
				gen.Start(func(ctx context.Context) { w.readPartition(ctx, addr, topic, gen, a) })
			}
			gen.Start(func(ctx context.Context) {
				<-ctx.Done()
				w.change(func() { w.called("revoked", w.owned); w.owned = 0 })
			})
		}
	}()
	w.close = func() error {
		err := cg.Close()
		cancel()
		<-done
		return err
	}
	return w, nil
}

func (w *worker) readPartition(ctx context.Context, addr, topic string, gen *kafkago.Generation, a kafkago.PartitionAssignment) {
	r := kafkago.NewReader(kafkago.ReaderConfig{Brokers: []string{addr}, Topic: topic, Partition: a.ID, MaxWait: 100 * time.Millisecond})
	defer r.Close()
	if err := r.SetOffset(a.Offset); err != nil {
		return
	}
	next := int64(-1)
	for {
		m, err := r.ReadMessage(ctx)
		if err != nil {
			break
		}
		w.receive(m.Value)
		next = m.Offset + 1
	}
	if next >= 0 {
		_ = gen.CommitOffsets(map[string]map[int]int64{topic: {a.ID: next}})
	}
}

func saramaWorker(addr, group, topic string) (*worker, error) {
	w := newWorker()
	cfg := sarama.NewConfig()
	cfg.Consumer.Offsets.Initial = sarama.OffsetOldest
	cg, err := sarama.NewConsumerGroup([]string{addr}, group, cfg)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			if err := cg.Consume(ctx, []string{topic}, watchingHandler{w, topic}); err != nil && ctx.Err() == nil {
				w.reportError(err)
			}
		}
	}()
	w.close = func() error {
		cancel()
		<-done
		return cg.Close()
	}
	return w, nil
}

type watchingHandler struct {
	w     *worker
	topic string
}

func (h watchingHandler) Setup(s sarama.ConsumerGroupSession) error {
	h.w.change(func() {
		h.w.owned = len(s.Claims()[h.topic])
		h.w.called("assigned", h.w.owned)
		h.w.commit = func(context.Context) error { s.Commit(); return nil }
	})
	return nil
}

func (h watchingHandler) Cleanup(sarama.ConsumerGroupSession) error {
	h.w.change(func() { h.w.called("revoked", h.w.owned); h.w.owned = 0 })
	return nil
}

func (h watchingHandler) ConsumeClaim(s sarama.ConsumerGroupSession, c sarama.ConsumerGroupClaim) error {
	for {
		select {
		case <-s.Context().Done():
			return nil
		case m, ok := <-c.Messages():
			if !ok {
				return nil
			}
			h.w.receive(m.Value)
			s.MarkMessage(m, "")
		}
	}
}

// production holds the results of a background producer. They are final once done is closed.
type production struct {
	done   chan struct{}
	mu     sync.Mutex
	values []string
	err    error
}

// soFar returns the values that have been sent.
func (p *production) soFar() []string {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.values)
}

// produceSteadily sends a record every 10 ms until stop is closed.
func produceSteadily(ctx context.Context, addr, topic string, stop chan struct{}) *production {
	sent := &production{done: make(chan struct{})}
	go func() {
		defer close(sent.done)
		cl, err := kgo.NewClient(kgo.SeedBrokers(addr), kgo.DefaultProduceTopic(topic), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
		if err != nil {
			sent.err = err
			return
		}
		defer cl.Close()
		tick := time.NewTicker(10 * time.Millisecond)
		defer tick.Stop()
		for i := 0; ; i++ {
			v := fmt.Sprint("record-", i)
			if sent.err = cl.ProduceSync(ctx, &kgo.Record{Value: []byte(v)}).FirstErr(); sent.err != nil {
				return
			}
			sent.mu.Lock()
			sent.values = append(sent.values, v)
			sent.mu.Unlock()
			select {
			case <-stop:
				return
			case <-tick.C:
			}
		}
	}()
	return sent
}
