package eventloop

import (
	"context"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// watchers holds the conditions of Await. The control loop checks them after every change, so
// nothing polls.
type watchers struct {
	count    atomic.Int32 // lets Notify return cheaply when there are no watchers
	notified atomic.Bool
	list     []*watcher // owned by the loop
}

type watcher struct {
	check func() bool
	met   chan struct{}
}

// Await waits until check returns true. check runs on the control loop, once at the start and then
// after every change. Await returns the context's error or ErrClosed if it gives up.
func (l *loop) Await(ctx context.Context, check func() bool) error {
	w := &watcher{check: check, met: make(chan struct{})}
	ok := l.Do(func() {
		l.watchers.count.Add(1) // before the check, so that Notify cannot miss a change right after it
		if check() {
			l.watchers.pass(w)
			return
		}
		l.watchers.list = append(l.watchers.list, w)
	})
	if !ok {
		return ErrClosed
	}
	if concurrent.Closed(w.met) { // a condition that is already true wins over a canceled context
		return nil
	}
	select {
	case <-w.met:
		return nil
	case <-ctx.Done():
		l.Do(func() { l.watchers.drop(w) })
		if concurrent.Closed(w.met) { // it was met just before the watcher was dropped
			return nil
		}
		return ctx.Err()
	case <-l.done:
		return ErrClosed
	}
}

func (ws *watchers) pass(w *watcher) {
	ws.count.Add(-1)
	close(w.met)
}

func (ws *watchers) drop(w *watcher) {
	for i, other := range ws.list {
		if other == w {
			ws.list = append(ws.list[:i], ws.list[i+1:]...)
			ws.count.Add(-1)
			return
		}
	}
}

// check evaluates the conditions. It runs on the loop, at the end of each turn.
func (ws *watchers) check() {
	ws.notified.Store(false)
	kept := ws.list[:0]
	for _, w := range ws.list {
		if w.check() {
			ws.pass(w)
		} else {
			kept = append(kept, w)
		}
	}
	clear(ws.list[len(kept):])
	ws.list = kept
}

// Notify makes the loop check the conditions of Await after a change outside the loop, such as an
// append or a fetch. It costs one atomic read if there are no watchers.
func (l *loop) Notify() {
	if l.watchers.count.Load() > 0 && !l.watchers.notified.Swap(true) {
		l.Post(func() {})
	}
}
