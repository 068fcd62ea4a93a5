package fakekafka

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
)

// ManualClock stops the brokers' clock at start; only FastForward moves it. This stops the timers of
// sessions, rebalances, retention and transactions. I/O waits (a fetch's max wait, a delay)
// stay on wall-clock time, so no client hangs. The initial rebalance delay defaults to 0, except
// with [KafkaTimings], where the first rebalance waits for a FastForward of 3 s.
// A record that a client stamps with the wall-clock time ages from its arrival on this clock.
// [TopicHandle.Produce] and topics with LogAppendTime take their timestamps from this clock.
//
// With scripted members and [Seed], the timeline is identical in every run, if the test makes its
// calls from one goroutine. It can vary if the test reaches a timer that uses real time: a rule's
// Delay, a hook that takes over 2 s, or the limit of [Group.ExpectMembers]. In [Group.Lockstep],
// admitted members also wait 2 s of real time for one whose second JoinGroup a fault or a pause
// delays.
//
//go:noinline
func ManualClock(start time.Time) Option {
	return embeddedOnly("ManualClock", core.Option(func(o *core.Options) error {
		if start.IsZero() {
			return errors.New("ManualClock: pass the start time, such as time.Now()")
		}
		if start.Before(time.Unix(0, 0)) || start.After(eventloop.EndOfTime) {
			return fmt.Errorf("ManualClock(%s): the time must be from 1970 to %s",
				start.Format(time.RFC3339), eventloop.EndOfTime.Format(time.DateOnly))
		}
		o.Broker.ManualClock = start
		return nil
	}))
}

// Now returns the brokers' time.
func (k *Cluster) Now() time.Time { return k.core.Backend.Now() }

// FastForward moves the brokers' clock ahead by d without waiting. Timers fire one at a time in
// deadline order, and the effects of each are complete before the next fires.
//
// A member whose client is connected and not paused counts as heartbeating, so only silent members
// expire. FastForward first waits for a member's next heartbeat if it is overdue, or if a rebalance
// is waiting for the member and d exceeds the rest of its session. It waits in wall-clock time, up
// to the session timeout or WaitLimit. If the heartbeat is overdue by then, the member is silent
// too.
//
// A member whose connection the broker has closed, or that has closed it to rejoin, gets up to 6 s
// of wall-clock time to reconnect before it expires. A kafka-go Reader gets 15 s if the broker has
// closed it, and so does franz-go under KIP-848 after Kill. Members that went silent together expire
// in one step, in order of client ID.
//
// A timer that waits for a live client (a rebalance, a revocation) is not passed until that client
// responds; after WaitLimit the error names the client. Time that was skipped until then stays
// skipped, and the error says how much. A timer that ends after d causes no error. If a static member
// is silent in a classic group or in lockstep, the live members finish their part of a rebalance
// before each of the group's timers. In a synctest bubble, all goroutines run until they block before
// each step.
//
// A transaction that begins during the call is not aged by it. Open transactions whose timeout it
// would reach get one second of wall-clock time in all to end, unless their client is paused, held
// or crashed. As in Kafka, one that stays open expires at the coordinator's next check, which runs
// every 10 s (transaction.abort.timed.out.transaction.cleanup.interval.ms). So skip more than its
// timeout plus 10 s, or call [TransactionHandle.Abort]. [Cluster.Timeline] notes a transaction that
// the call leaves open beyond its timeout.
//
// Records that clients write afterwards do not age by the skipped time. Idle connections do age, and
// are closed after connections.max.idle.ms. Group members, consumers, acks=0 producers and clients
// with a request in flight stay connected. So do aiokafka and kafka-go's Writer and Client if the
// limit is over 30 s, after which kafka-go would close an idle connection itself.
//
// A client's new record has the same age whether it is stamped with the client's time or with
// [Cluster.Now]. That age applies to retention, segment rolling, compaction lags, producer ID expiry
// and timestamp validation. To backdate it, start from the client's time. [TopicHandle.Produce] uses
// the brokers' clock, so base [Record.At] on Now.
//
// A client can stay connected and stop heartbeating, as a static librdkafka member does after
// max.poll.interval.ms. The broker learns a classic member's interval from its first three
// heartbeats. If the member stops earlier, its heartbeat is overdue only after more than half of
// the session timeout. If a rebalance is waiting for that member, set WaitLimit above this time, or
// FastForward keeps the member.
func (k *Cluster) FastForward(d time.Duration) error {
	k.helper.Helper()
	call := fmt.Sprintf(k.pick("FastForward(%s)", "cannot fast-forward by %s"), d)
	if to := k.Now().Add(d); to.After(eventloop.EndOfTime) {
		err := fmt.Errorf("that would be in %d; the clock ends at %s",
			to.UTC().Year(), eventloop.EndOfTime.Format(time.DateOnly))
		return k.reportError(call, err)
	}
	var settle func()
	if k.core.Options.Memory != nil {
		settle = bubble.Settle
	}
	from := k.Now()
	err := k.embedded().FastForward(d, k.core.Options.WaitLimit, settle)
	skipped := d
	if err != nil {
		clock := k.embeddedNow().Clock
		skipped = clock.SkippedBefore(k.Now()) - clock.SkippedBefore(from)
		if skipped <= 0 {
			return k.reportError(call, err)
		}
		err = fmt.Errorf("%w; the clock has already moved by %s", err, skipped.Round(time.Millisecond))
	}
	k.skipped.add(from, from.Add(skipped))
	return k.reportError(call, err)
}

// skippedTime records the intervals that FastForward has skipped.
type skippedTime struct {
	mu        sync.Mutex
	intervals [][2]time.Time
}

func (f *skippedTime) add(from, to time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.intervals = append(f.intervals, [2]time.Time{from, to})
}

// between returns how much of the time between from and to was skipped.
func (f *skippedTime) between(from, to time.Time) (skipped time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, s := range f.intervals {
		begin, end := s[0], s[1]
		if begin.Before(from) {
			begin = from
		}
		if end.After(to) {
			end = to
		}
		skipped += max(0, end.Sub(begin))
	}
	return min(skipped, to.Sub(from)) // concurrent calls can overlap
}
