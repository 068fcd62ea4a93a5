//go:build long

package designs

import (
	"math/rand/v2"
	"time"
)

// A design describes a service. Without a Loss, it finishes each input before it commits it.
type design struct {
	Client, Strategy               string
	Commit                         commitMode
	Brokers, Partitions, Consumers int
	Work, Interval, Session        time.Duration // of a record, of the commit timer, of a member
	IsStatic                       bool

	Result         resultKind
	HasDeadLetters bool
	Letter         letterForm
	HasRetryTopic  bool
	Batch, Workers int
	Linger         time.Duration // how long a batch waits for more records
	ExitsAtError   bool          // otherwise it retries
	WritesBatches  bool          // each worker writes its share of a batch in one call
	UsesHTTP       bool          // the store is behind an HTTP API
	TracksOffsets  bool          // it has its own timer for commits; only with franz-go

	RelayStart, RelayPause, Lease time.Duration // of the outbox

	Loss loss // or another bug

	RunsAll bool // its test sets Strict and Churn
}

const franzGo, ibmSarama, kafkaGo = "franz-go", "sarama", "kafka-go"

type commitMode string

const (
	onTimer   commitMode = "timer"
	afterEach commitMode = "each"
	blocking  commitMode = "blocking" // after each batch, which blocks rebalances
)

type resultKind string

const (
	inStore       resultKind = "store"
	inTopic       resultKind = "topic"
	viaOutbox     resultKind = "outbox"
	inTransaction resultKind = "transaction"
)

type loss string

const (
	commitsFirst  loss = "commits before it handles"
	commitsBuffer loss = "commits the end of a batch, which is still buffered"
	ignoresError  loss = "ignores an error"
	dropsAtStop   loss = "drops work at a stop"
	dropsAtRevoke loss = "drops work at a revocation"
	checksFirst   loss = "checks only the first result of each write"
	checksLast    loss = "checks only the last result of each write"

	// These follow public reports. See reportedBugs.
	marksFirst       loss = "marks records for the commit timer before it handles them"
	pollsBacklog     loss = "blocks a rebalance until it has finished its whole backlog"
	givesUpAtRevoke  loss = "skips a failing record when its partition is revoked"
	retriesOldCommit loss = "retries a failed commit after a later one"
	flushesOldCommit loss = "repeats a failed commit at a stop"
	keepsRevoked     loss = "keeps committing the offsets of revoked partitions"
	needsJSONError   loss = "skips a record if the body of an HTTP error is not JSON"
)

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// drawCorrect returns the design of a seed.
func drawCorrect(seed int) design {
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	d := design{
		Client:     pick(r, franzGo, ibmSarama, kafkaGo),
		Strategy:   pick(r, "range", "roundrobin"),
		Commit:     pick(r, onTimer, afterEach),
		Brokers:    pick(r, 1, 1, 3),
		Partitions: pick(r, 1, 2, 4, 4, 12),
		Consumers:  pick(r, 1, 1, 1, 2, 3),
		Work:       pick(r, 0, 5*time.Millisecond, 100*time.Millisecond),
		Interval:   pick(r, 200*time.Millisecond, time.Second, 5*time.Second),
		Session:    pick(r, 10*time.Second, 30*time.Second, 45*time.Second),
		IsStatic:   pick(r, false, false, false, true),

		Result:         pick(r, inStore, inStore, inTopic, inTopic, viaOutbox),
		HasDeadLetters: pick(r, false, false, true),
		HasRetryTopic:  pick(r, false, false, false, true),
		Batch:          pick(r, 1, 5, 20),
		Workers:        pick(r, 1, 1, 4),
		Linger:         pick(r, 10*time.Millisecond, 200*time.Millisecond),
		ExitsAtError:   pick(r, false, true),
	}
	switch d.Client {
	case franzGo:
		d.Commit = pick(r, onTimer, afterEach, blocking)
		d.Strategy = pick(r, "range", "cooperative", "kip848")
		d.Result = pick(r, d.Result, d.Result, inTransaction)
	case ibmSarama:
		d.Strategy = pick(r, "range", "roundrobin", "sticky")
	case kafkaGo:
		d.IsStatic = false
	}
	switch d.Result {
	case viaOutbox:
		d.RelayStart = pick(r, 0, 0, 3*time.Second)
		d.RelayPause = pick(r, 250*time.Millisecond, time.Second)
		d.Lease = pick(r, 0, 5*time.Second)
	case inTransaction:
		d.Commit = afterEach
	}
	return d
}

// drawBatcher returns a correct design that writes batches. It is a draw of its own, so that the seeds
// of drawCorrect and drawLossy keep their designs.
func drawBatcher(seed int) design {
	r := rand.New(rand.NewPCG(uint64(seed), 2))
	for {
		if d := drawCorrect(int(r.Int32())); d.Client == franzGo && d.Result == inTopic {
			d.WritesBatches = true
			return d
		}
	}
}

// drawLossy returns the design of a seed with a bug.
func drawLossy(seed int) design {
	d := drawCorrect(seed)
	losses := []loss{ignoresError, dropsAtStop}
	if d.Result != inTransaction { // a transaction commits the offsets together with the results
		losses = append(losses, commitsFirst, commitsBuffer)
	}
	if d.Result != inTransaction && d.Client != kafkaGo { // a Reader reports no revocation
		losses = append(losses, dropsAtRevoke)
	}
	return d.with(pick(rand.New(rand.NewPCG(uint64(seed), 1)), losses...))
}

// with adds a bug, and the settings that it needs.
func (d design) with(bug loss) design {
	d.Loss = bug
	switch bug {
	case commitsFirst:
		d.Commit = afterEach
	case commitsBuffer:
		d.Commit, d.Batch = afterEach, max(d.Batch, 5)
	case dropsAtStop:
		d.Batch, d.Workers = max(d.Batch, 5), 1
	case dropsAtRevoke:
		d.Batch, d.Workers, d.Partitions = max(d.Batch, 5), 1, max(d.Partitions, 4)
		if d.Client == franzGo {
			d.Commit = blocking
		}
	case checksFirst, checksLast:
		d.Batch, d.Workers = 20, 4
		// Several brokers would race to respond, and several members to write first.
		d.Brokers, d.Consumers = 1, 1
	}
	return d
}
