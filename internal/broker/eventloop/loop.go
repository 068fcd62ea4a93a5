package eventloop

import (
	"fmt"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// loop is the control loop: the one goroutine on which groups and cluster metadata change. The
// order in which it runs functions is the total order of events. Those functions must not block on
// a socket, on a lock that is held during I/O, or on the loop itself. A turn runs all queued
// functions and then FinishTurn.
type loop struct {
	clock    *clock
	watchers watchers

	mu     sync.Mutex
	queue  []func()
	closed bool

	wake chan struct{} // capacity 1; signaled when the queue has work
	done chan struct{} // closed when the goroutine has ended

	// inCallback is true while the loop waits in AwaitCallback for user code, such as a custom
	// assignor. That code may call Inspect, which then sends its function to inspections.
	inspections chan func()
	inCallback  atomic.Bool
	// afterClose serializes the calls of Inspect after the loop has ended. The state no longer
	// changes, but they may come from several goroutines.
	afterClose sync.Mutex

	// failed receives the panics of functions that run on the loop. The loop continues.
	failed func(*Panic)
	// endTurn runs after each batch of queued functions and after each tick.
	endTurn func(now time.Time)
	// deadline returns when tick must next run, if at all.
	deadline func() (time.Time, bool)
	tick     func(now time.Time)
}

// maxTicks limits the consecutive ticks, so that timers that restart each other cannot starve the
// queue.
const maxTicks = 1000

func New(c *clock) *loop {
	return &loop{clock: c, wake: make(chan struct{}, 1), done: make(chan struct{}), inspections: make(chan func())}
}

// Post queues fn. It returns false if the loop is closed, in which case fn never runs.
func (l *loop) Post(fn func()) bool {
	l.mu.Lock()
	if l.closed {
		l.mu.Unlock()
		return false
	}
	l.queue = append(l.queue, fn)
	l.mu.Unlock()
	Signal(l.wake)
	return true
}

// Do runs fn on the loop, waits for it, and reports whether it ran. It must not be called on the
// loop. If fn panics, Do panics in the caller.
func (l *loop) Do(fn func()) bool {
	ran := make(chan struct{})
	var failed *Panic
	if !l.Post(func() { failed = Catch(fn); close(ran) }) {
		return false
	}
	select {
	case <-ran:
	case <-l.done:
		// The loop drains its queue before it ends, so fn may still have run.
		if !concurrent.Closed(ran) {
			return false
		}
	}
	if failed != nil {
		panic(failed)
	}
	return true
}

// Inspect runs fn, which must change nothing, on the loop and waits for it. Unlike Do, it also
// works after the loop has ended, when fn sees the final state, and from a callback that the loop
// is waiting for.
func (l *loop) Inspect(fn func()) {
	var once sync.Once
	var failed *Panic
	ran := make(chan struct{})
	run := func() { once.Do(func() { failed = Catch(fn); close(ran) }) }
	if l.Post(run) {
		var inspections chan<- func()
		if l.inCallback.Load() && InCallback() {
			inspections = l.inspections
		}
		select {
		case <-ran:
		case inspections <- run:
			<-ran
		case <-l.done:
		}
	} else {
		<-l.done
	}
	if !concurrent.Closed(ran) {
		l.afterClose.Lock()
		run()
		l.afterClose.Unlock()
	}
	if failed != nil {
		panic(failed)
	}
}

// AwaitCallback starts user code and blocks the loop until it returns, serving only that code's
// Inspect calls. It returns the function that the code returned. After timeout it returns nil and
// true. If the code panics or the cluster closes, it returns nil and false. It runs on the loop.
func (l *loop) AwaitCallback(start func() (result <-chan func()), timeout time.Duration, closing <-chan struct{}) (take func(), ok bool) {
	l.inCallback.Store(true) // before the code starts, so that its first Inspect sees it
	defer l.inCallback.Store(false)
	result := start()
	late := time.NewTimer(timeout)
	defer late.Stop()
	for {
		select {
		case take, ok = <-result:
			return take, ok
		case inspect := <-l.inspections:
			inspect()
		case <-late.C:
			return nil, true
		case <-closing:
			return nil, false
		}
	}
}

// Panic is a recovered panic and its stack.
type Panic struct {
	Value any
	stack []byte
}

func (p *Panic) Error() string { return fmt.Sprintf("%v\n%s", p.Value, p.stack) }

// Catch runs fn and returns its panic, or nil.
func Catch(fn func()) (p *Panic) {
	defer func() {
		if v := recover(); v != nil {
			p = &Panic{v, debug.Stack()}
		}
	}()
	fn()
	return nil
}

// guarded runs fn and reports whether it returned. It passes a panic to l.failed.
func (l *loop) guarded(fn func(time.Time), now time.Time) bool {
	p := Catch(func() { fn(now) })
	if p != nil {
		l.failed(p)
	}
	return p == nil
}

// failureBackoff is the real time between a tick that panicked and the next one. The deadline may
// still be in the past, so retrying at once would spin and fill the log.
const failureBackoff = time.Second

// Close makes the loop end after the functions that are already queued. It does not wait.
func (l *loop) Close() {
	l.mu.Lock()
	l.closed = true
	l.mu.Unlock()
	Signal(l.wake)
}

// Run is the loop's goroutine.
func (l *loop) Run() { asLoop(l.run) }

func (l *loop) run() {
	defer close(l.done)
	var timer *time.Timer
	var batch []func()
	for {
		l.mu.Lock()
		batch, l.queue = l.queue, batch[:0]
		closed := l.closed
		l.mu.Unlock()
		for i, fn := range batch {
			if p := Catch(fn); p != nil {
				l.failed(p)
			}
			batch[i] = nil
		}
		now := l.clock.Now()
		if len(batch) > 0 {
			l.guarded(l.FinishTurn, now)
		}
		if closed { // the queue stays empty now, and Close's signal may already be consumed, so do not wait
			if timer != nil {
				timer.Stop()
			}
			return
		}
		// All due timers fire before the next queued function, so that under a manual clock the
		// order does not depend on goroutine scheduling.
		at, ok := l.deadline()
		tickOK := true
		for n := 0; ok && !at.After(now) && n < maxTicks && tickOK; n++ {
			tickOK = l.guarded(l.tick, now)
			l.guarded(l.FinishTurn, now)
			at, ok = l.deadline()
		}
		if !tickOK {
			at, ok = now.Add(failureBackoff), true
		}
		if ok && !at.After(now) {
			continue
		}
		var due <-chan time.Time
		if ok && !l.clock.manual {
			if timer == nil {
				timer = time.NewTimer(at.Sub(now))
			} else {
				timer.Reset(at.Sub(now))
			}
			due = timer.C
		}
		select {
		case <-l.wake:
		case <-due:
		}
	}
}

// Call runs fn on the control loop and returns its result.
func Call[T any](l *loop, fn func() T) (T, error) {
	var v T
	if !l.Do(func() { v = fn() }) {
		return v, ErrClosed
	}
	return v, nil
}

// SetHooks installs the functions that the loop calls after each turn, to find its next deadline,
// and when that deadline has passed. It must be called before the loop runs.
func (l *loop) SetHooks(endTurn func(time.Time), deadline func() (time.Time, bool), tick func(time.Time)) {
	l.endTurn, l.deadline, l.tick = endTurn, deadline, tick
}

// Due reports whether any timer is due. It runs on the loop.
func (l *loop) Due(now time.Time) bool {
	at, ok := l.deadline()
	return ok && !at.After(now)
}

// FinishTurn completes pending work and checks the conditions of Await. It runs on the loop.
func (l *loop) FinishTurn(now time.Time) {
	l.endTurn(now)
	l.watchers.check()
}
