// Package memguard keeps a process within its memory limit. It tells the brokers of the process
// when to reject writes, so that running out of memory is an error and not a kill.
//
// A guard measures what the process uses, not the size of the logs, because groups, topics and
// requests take memory too. It sets nothing global. Only the command has one: the library's
// brokers call a nil guard, which allows everything.
//
// A request that adds state or has a large body asks the guard first.
package memguard

import (
	"errors"
	"fmt"
	"log/slog"
	"math"
	"runtime"
	"runtime/metrics"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// The thresholds are percentages of the limit.
const (
	stepShare    = 3  // is allocated between two measurements
	recordShare  = 40 // for records, leaves room for all other state
	warnShare    = 55 // from here, the guard warns and holders drop what has expired
	fullShare    = 70 // from here, writes are rejected; the rest is for requests and for garbage
	ceilingShare = 95 // for requests and compaction
)

const (
	// recheckInterval is how long writes are rejected without a new measurement.
	recheckInterval = time.Second
	// reserveTimeout is how long a request waits for others to release their memory.
	reserveTimeout = 2 * time.Second
	// logInterval limits the log. Close to a threshold, the states alternate.
	logInterval = 30 * time.Second
)

// Options configures a Guard.
type Options struct {
	Limit  int64  // what the process may use
	Source string // describes the limit, as in "the container's memory limit of 300 MiB"
	Raise  string // says how to get more, as in "raise the limit"
	Hard   HardLimit
	Log    *slog.Logger
	// InUse replaces the runtime's measurement. Tests use it.
	InUse func(collect bool) int64
}

// Holder is a cluster whose records take memory. Its methods must not call the guard, other than
// Count, Freed and RoomToWork.
type Holder interface {
	// DropExpired frees the records that are deleted, past their retention or due for compaction.
	DropExpired()
	// AddTopicSizes adds the bytes of each topic to sizes.
	AddTopicSizes(sizes map[string]int64)
}

// Guard watches the memory of a process. It is safe for concurrent use, and takes its lock only
// when a measurement is due or the memory is full.
type Guard struct {
	o      Options
	credit atomic.Int64 // bytes that may be allocated before the next measurement
	full   atomic.Bool
	// ceiling is the memory in use up to which requests are served. See ceilingAbove.
	ceiling atomic.Int64
	freed   atomic.Bool // memory may have been freed since the last measurement

	mu               sync.Mutex
	holders          []Holder
	measured         time.Time
	failure          error // set while full is
	warned           bool
	loggedFull       time.Time
	announceRecovery bool

	tasks tasks
}

// ErrFull is in each error that a guard returns.
var ErrFull = errors.New("fakekafka is out of memory")

// New returns a guard without holders.
func New(o Options) *Guard {
	if o.InUse == nil {
		o.InUse = inUse
	}
	g := &Guard{o: o}
	g.ceiling.Store(g.share(ceilingShare))
	return g
}

// inUse returns the memory that the runtime cannot return to the system. Unless collect is set,
// that includes garbage.
func inUse(collect bool) int64 {
	if collect {
		runtime.GC()
	}
	s := []metrics.Sample{
		{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}, {Name: "/memory/classes/heap/free:bytes"},
	}
	metrics.Read(s)
	return int64(s[0].Value.Uint64() - s[1].Value.Uint64() - s[2].Value.Uint64())
}

// Options returns those of New.
func (g *Guard) Options() Options { return g.o }

func (g *Guard) share(percent int64) int64 { return g.o.Limit / 100 * percent }

// usedUpTo returns the memory in use. It collects garbage only if that could bring the result below
// the threshold.
func (g *Guard) usedUpTo(threshold int64) int64 {
	if used := g.o.InUse(false); used < threshold {
		return used
	}
	return g.o.InUse(true)
}

// Add registers a holder until Remove. Its stored records may have filled the memory.
func (g *Guard) Add(h Holder) {
	if g == nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.holders = append(g.holders, h)
	if used := g.usedUpTo(g.Capacity()); used >= g.Capacity() {
		g.ceiling.Store(g.ceilingAbove(used))
		g.measure()
	}
}

// Remove forgets a holder whose cluster has closed.
func (g *Guard) Remove(h Holder) {
	if g != nil {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.holders = slices.DeleteFunc(g.holders, func(each Holder) bool { return each == h })
		g.Freed()
	}
}

// Capacity returns the memory in use from which writes are rejected, or 0 for a nil guard.
func (g *Guard) Capacity() int64 {
	if g == nil {
		return 0
	}
	return g.share(fullShare)
}

// RecordCapacity returns how many bytes of records are certain to fit before writes are rejected.
// A larger -max-memory may never drop a record.
func (g *Guard) RecordCapacity() int64 {
	const withoutRecords = 16 << 20 // about what an empty broker and a few clients take
	// A batch may keep a request frame that is larger by an eighth.
	return max((g.Capacity()-withoutRecords)/9*8, 1<<20)
}

// SafeMaxMemory returns a value of -max-memory that also leaves room for all other state.
func (g *Guard) SafeMaxMemory() int64 {
	return min(max(g.share(recordShare), 1<<20), g.RecordCapacity())
}

// RoomToWork returns how much memory a task may take for a short time.
func (g *Guard) RoomToWork() int64 {
	if g == nil {
		return math.MaxInt64
	}
	return g.ceiling.Load() - g.usedUpTo(g.share(warnShare))
}

// Count notes that n bytes were allocated.
func (g *Guard) Count(n int) {
	if g != nil {
		g.credit.Add(-int64(n))
	}
}

// Freed notes that records were deleted, or may now expire. The next write is then accepted if it
// fits.
func (g *Guard) Freed() {
	if g != nil {
		g.freed.Store(true)
	}
}

// CheckWrite returns an error if there is no room for more records. The caller must hold no lock
// that a holder needs.
func (g *Guard) CheckWrite() error {
	if g == nil || (g.credit.Load() > 0 && !g.full.Load()) {
		return nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	mayHaveRoom := g.failure != nil && (g.freed.Load() || time.Since(g.measured) >= recheckInterval)
	if g.credit.Load() <= 0 || mayHaveRoom {
		g.measure()
	}
	return g.failure
}

// Recheck measures again if the memory is full, because time alone can make room. The caller must
// hold no lock that a holder needs.
func (g *Guard) Recheck() {
	if g != nil && g.full.Load() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.measure()
	}
}

// measure updates the state, and logs its changes. The caller holds g.mu.
func (g *Guard) measure() {
	g.freed.Store(false)
	used := g.usedUpTo(g.share(warnShare))
	if used >= g.share(warnShare) {
		for _, h := range g.holders {
			h.DropExpired()
		}
		if g.freed.Swap(false) {
			used = g.o.InUse(true)
		}
	}
	threshold := g.share(fullShare)
	if g.failure != nil {
		threshold -= g.share(stepShare) // or the end of the rejected requests alone would look like room
	}
	if used >= threshold {
		g.becomeFull(used)
	} else {
		g.haveRoom(used)
	}
	g.full.Store(g.failure != nil)
	g.ceiling.Store(min(g.ceiling.Load(), g.ceilingAbove(used)))
	g.credit.Store(g.share(stepShare))
	g.measured = time.Now()
}

func (g *Guard) becomeFull(used int64) {
	wasFull := g.failure != nil
	// Clients receive this text. It names no topic, because their ACLs may hide some, and it never
	// changes, so that a log can omit its repetitions.
	g.failure = g.explain(fmt.Errorf("%w: it rejects writes from %s, and needs the rest to keep running", ErrFull, textfmt.Bytes(g.Capacity())))
	if !wasFull && time.Since(g.loggedFull) >= logInterval {
		g.log(slog.LevelError, "out of memory; writes are rejected until there is room", used)
		g.loggedFull, g.announceRecovery, g.warned = time.Now(), true, true
	}
}

func (g *Guard) haveRoom(used int64) {
	g.failure = nil
	if g.announceRecovery {
		g.o.Log.Info("there is room in memory again; writes are accepted", "used", textfmt.Bytes(used))
		g.announceRecovery = false
	}
	if used >= g.share(warnShare) && !g.warned {
		g.log(slog.LevelWarn, "memory is running low; writes will be rejected from "+textfmt.Bytes(g.Capacity()), used)
		g.warned = true
	} else if used < g.share(warnShare)/2 {
		g.warned = false
	}
}

// Reserve is called before n bytes are allocated for a request. It returns an error if the process
// could be killed for that.
func (g *Guard) Reserve(n int) error {
	if g == nil || g.credit.Add(-int64(n)) > 0 {
		return nil
	}
	for start := time.Now(); !g.tryReserve(int64(n)); time.Sleep(reserveTimeout / 20) {
		if time.Since(start) >= reserveTimeout {
			return g.explain(fmt.Errorf("%w: a request needs %s", ErrFull, textfmt.Bytes(int64(n))))
		}
	}
	return nil
}

func (g *Guard) tryReserve(n int64) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	threshold := g.ceiling.Load() - n
	return g.usedUpTo(threshold) < threshold
}
