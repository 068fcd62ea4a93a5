package eventloop

import (
	"context"
	"sync/atomic"
)

// watchers are the waits of Await: conditions that are looked at on the control loop after every change, and never by polling.
type watchers struct {
	count    atomic.Int32 // so that who changes something off the loop knows for free that nobody waits
	notified atomic.Bool
	list     []*watcher // owned by the loop
}

type watcher struct {
	check func() bool
	met   chan struct{}
}

// Await returns when check, which runs on the control loop, answers true: at once, or after the change that made it so. The error
// is the context's, or that the cluster is closed.
func (l *loop) Await(ctx context.Context, check func() bool) error {
	w := &watcher{check: check, met: make(chan struct{})}
	ok := l.Do(func() {
		l.watchers.count.Add(1) // before the look: a change off the loop right after it must find that somebody waits
		if check() {
			l.watchers.count.Add(-1)
			close(w.met)
			return
		}
		l.watchers.list = append(l.watchers.list, w)
	})
	if !ok {
		return ErrClosed
	}
	select {
	case <-w.met: // what is true already counts, even if the context has ended
		return nil
	default:
	}
	select {
	case <-w.met:
		return nil
	case <-ctx.Done():
		l.Do(func() { l.watchers.drop(w) })
		select {
		case <-w.met: // in the last moment
			return nil
		default:
			return ctx.Err()
		}
	case <-l.done:
		return ErrClosed
	}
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

// check runs the conditions. On the loop, at the end of each turn.
func (ws *watchers) check() {
	ws.notified.Store(false)
	kept := ws.list[:0]
	for _, w := range ws.list {
		if w.check() {
			close(w.met)
			ws.count.Add(-1)
		} else {
			kept = append(kept, w)
		}
	}
	clear(ws.list[len(kept):])
	ws.list = kept
}

// Notify tells the waits that something changed off the loop: records were appended, a fetch was positioned. It costs one atomic read
// where nobody waits.
func (l *loop) Notify() {
	if l.watchers.count.Load() > 0 && !l.watchers.notified.Swap(true) {
		l.Post(func() {})
	}
}
