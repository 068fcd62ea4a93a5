package faketime

import (
	"context"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// WithRealTimeout is like context.WithTimeout, but counts real time with the tag too.
func WithRealTimeout(d time.Duration) (context.Context, context.CancelFunc) {
	if !Enabled || d <= 0 {
		return context.WithTimeout(context.Background(), d)
	}
	parent := expiring{context.Background(), make(chan struct{})}
	stop := AfterReal(d, func() { close(parent.expired) })
	ctx, cancel := context.WithCancel(parent)
	return ctx, func() {
		stop()
		cancel()
	}
}

// expiring passes DeadlineExceeded to the contexts below it, which a cancellation cannot do.
type expiring struct {
	context.Context
	expired chan struct{}
}

func (c expiring) Done() <-chan struct{} { return c.expired }

func (c expiring) Err() error {
	if concurrent.Closed(c.expired) {
		return context.DeadlineExceeded
	}
	return nil
}
