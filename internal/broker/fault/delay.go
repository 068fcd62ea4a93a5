package fault

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/internal/concurrent"
)

// delays lets a test end the delays in progress.
type delays struct {
	current concurrent.Pointer[delayPeriod]
	ending  sync.Mutex
	active  atomic.Int32
}

// delayPeriod ends at the next call of EndDelays.
type delayPeriod struct {
	ctx context.Context
	end context.CancelFunc
}

// Delaying reports whether a rule is delaying a request.
func (in *Injector) Delaying() bool { return in.delays.active.Load() > 0 }

// EndDelays lets the requests that rules are delaying continue. The rules stay active.
func (in *Injector) EndDelays() {
	in.delays.ending.Lock()
	defer in.delays.ending.Unlock()
	old := concurrent.Load(&in.delays.current)
	ctx, end := context.WithCancel(context.Background())
	concurrent.Store(&in.delays.current, &delayPeriod{ctx, end})
	if old != nil {
		old.end()
	}
}
