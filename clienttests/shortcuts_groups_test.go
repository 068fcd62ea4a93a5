package clienttests

import (
	"context"
	"fmt"
	"slices"
	"time"

	kafkago "github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	// stepLimit is the timeout for one step. Only a step that hangs reaches it.
	stepLimit = time.Minute
	// stallLimit is the timeout for a call that waits for no timer.
	stallLimit = 8 * time.Second
	// pastFirstHeartbeat is longer than the clients' default interval.
	pastFirstHeartbeat = 3600 * time.Millisecond
)

type startWorker = func(addr, group, topic string) (*worker, error)

func groupScenarios() []scenario {
	franz := func(opts ...kgo.Opt) func(*trial) { return members(franzWorker(opts...)) }
	eager := kgo.Balancers(kgo.RangeBalancer())
	return []scenario{
		{name: "franz-go cooperative", run: franz()},
		{name: "franz-go range", run: franz(eager)},
		{name: "franz-go KIP-848", run: franz(kgo.ServerSideBalancer())},
		{name: "franz-go short request timeout", run: franz(eager, kgo.RequestTimeoutOverhead(2*time.Second))},
		{name: "franz-go fetch.min.bytes", run: franz(eager, kgo.FetchMinBytes(1<<20), kgo.FetchMaxWait(300*time.Millisecond))},
		{name: "franz-go reauthentication", reauth: 5 * time.Second, run: franz(eager, franzLogin())},
		{name: "sarama", run: members(saramaWorker)},
		{name: "kafka-go ConsumerGroup", run: members(kafkaGoWorker)},
		{name: "kafka-go Reader", run: kafkaGoGroupReader},
	}
}

func javaScenarios() []scenario {
	const static = "group.instance.id=pod-1"
	java := func(closing string, settings ...string) func(*trial) {
		return func(tr *trial) {
			started := 0
			members(func(addr, group, topic string) (*worker, error) {
				started++
				own := append([]string{"enable.auto.commit=false"}, settings...)
				if started > 1 { // the second member has to leave when it closes
					own = slices.DeleteFunc(own, func(s string) bool { return s == static })
				}
				m, err := tr.jvm.start(fmt.Sprintf("member-%d-%s", started, addr), addr, group, topic, own...)
				if started == 1 {
					m.close = func() error { return m.do(context.Background(), closing) }
				}
				return m.worker, err
			})(tr)
		}
	}
	login := fmt.Sprintf("sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=%q password=%q;", saslUser, saslPassword)
	return []scenario{
		{name: "Java range", run: java("close")},
		{name: "Java cooperative", run: java("close", "partition.assignment.strategy=org.apache.kafka.clients.consumer.CooperativeStickyAssignor")},
		{name: "Java KIP-848", run: java("close", "group.protocol=consumer")},
		{name: "Java static", run: java("close", static)},
		{name: "Java REMAIN_IN_GROUP", run: java("remain")},
		{name: "Java reauthentication", reauth: 5 * time.Second, run: java("close", "security.protocol=SASL_PLAINTEXT", "sasl.mechanism=PLAIN", login)},
	}
}

// members returns a trial in which one member reads and commits, and a second joins and leaves.
func members(start startWorker) func(*trial) {
	return func(tr *trial) {
		var first, second *worker
		var values []string
		open := map[*worker]bool{}
		defer func() {
			for w := range open { // only after a failure
				go w.close()
			}
		}()
		join := func(name string, w **worker, done func() bool) bool {
			var err error
			if *w, err = start(tr.addr, "billing", "orders"); err == nil {
				open[*w] = true
			}
			return tr.step(name, stepLimit, func(ctx context.Context) error {
				if err != nil {
					return err
				}
				return await(ctx, "the assignment", done, *w)
			})
		}
		leave := func(name string, w *worker) bool {
			delete(open, w)
			return tr.step(name, stepLimit, func(context.Context) error { return w.close() })
		}
		read := func(name string) bool {
			return tr.step(name, stepLimit, func(ctx context.Context) error {
				for p := range int32(trialPartitions) {
					value := fmt.Sprint(name, p)
					values = append(values, value)
					if err := tr.produce(ctx, p, value); err != nil {
						return err
					}
				}
				return await(ctx, "the records", func() bool {
					return !slices.ContainsFunc(values, func(v string) bool { return first.received(v) == 0 })
				}, first)
			})
		}
		ownsAll := func() bool { return first.has() == trialPartitions }
		_ = join("join", &first, ownsAll) && read("read") && tr.commit("commit", first) &&
			tr.idle() && read("read after idling") && tr.commit("commit after idling", first) &&
			join("second join", &second, func() bool { return first.has() == 2 && second.has() == 2 }) &&
			leave("second close", second) &&
			tr.step("takeover", stepLimit, func(ctx context.Context) error { return await(ctx, "the takeover", ownsAll, first) }) &&
			read("read after takeover") && tr.idle() && tr.rejoin(first) && leave("close", first) &&
			tr.op("deliveries", stepLimit, func(context.Context) (any, error) {
				var counts []int
				for _, v := range values {
					counts = append(counts, first.received(v)+second.received(v))
				}
				return counts, nil
			})
	}
}

func (tr *trial) idle() bool {
	return tr.step("idle", stepLimit, func(context.Context) error { time.Sleep(pastFirstHeartbeat); return nil })
}

func (tr *trial) commit(name string, w *worker) bool {
	var commit func(context.Context) error
	w.change(func() { commit = w.commit })
	return commit == nil || tr.step(name, stallLimit, commit)
}

// rejoin has the only member start a rebalance, and waits for its new assignment.
func (tr *trial) rejoin(w *worker) bool {
	assignments := func() int {
		w.mu.Lock()
		defer w.mu.Unlock()
		return w.assignments
	}
	return w.rejoin == nil || tr.step("own rejoin", stepLimit, func(ctx context.Context) error {
		before := assignments()
		if err := w.rejoin(ctx); err != nil {
			return err
		}
		return await(ctx, "a new assignment", func() bool { return assignments() > before }, w)
	})
}

// kafkaGoGroupReader also reads through a Conn with the same client ID, as a test of a worker does.
func kafkaGoGroupReader(tr *trial) {
	r := kafkago.NewReader(kafkago.ReaderConfig{Brokers: []string{tr.addr}, GroupID: "billing", Topic: "orders"})
	defer r.Close()
	var m kafkago.Message
	_ = tr.op("read", stepLimit, func(ctx context.Context) (_ any, err error) {
		if err = tr.produce(ctx, 0, "first"); err == nil {
			m, err = r.FetchMessage(ctx)
		}
		return string(m.Value), err
	}) && tr.idle() &&
		tr.step("commit", stallLimit, func(ctx context.Context) error { return r.CommitMessages(ctx, m) }) &&
		tr.withConn("Conn beside it", func(conn *kafkago.Conn) (any, error) {
			_, last, err := conn.ReadOffsets()
			if err == nil {
				_, err = conn.Seek(last, kafkago.SeekAbsolute)
			}
			if err != nil {
				return nil, err
			}
			return tr.lateRecord(readMessage(conn))
		}) &&
		tr.step("close", stepLimit, func(context.Context) error { return r.Close() })
}
