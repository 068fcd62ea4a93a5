package transport

import (
	"context"
	"fmt"

	"golang.org/x/sync/semaphore"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
)

// budget bounds the memory of requests that are decoded at the same time. A decoded request can be
// many times larger than its frame, and a thousand connections may each send one.
type budget struct {
	limit int
	sem   *semaphore.Weighted
}

// smallCost is the size up to which requests bypass the budget and its lock.
const smallCost = 64 << 10

func newBudget(limit int) *budget { return &budget{limit, semaphore.NewWeighted(int64(limit))} }

// acquire waits for n bytes. It fails at once if n exceeds the whole budget.
func (b *budget) acquire(ctx context.Context, n int) error {
	switch {
	case n <= smallCost:
		return nil
	case n > b.limit:
		return fmt.Errorf("it would take %d bytes of memory, the limit is %d", n, b.limit)
	case b.sem.Acquire(ctx, int64(n)) != nil:
		return eventloop.ErrClosed
	}
	return nil
}

// release returns the n bytes of a successful acquire.
func (b *budget) release(n int) {
	if n > smallCost {
		b.sem.Release(int64(n))
	}
}
