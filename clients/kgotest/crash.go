package kgotest

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// abortDelay is the virtual time in which a crashed client may fail its records by itself. It is
// shorter than the wait of App.Crash.
const abortDelay = 100 * time.Millisecond

// crashAborter fails the records that a client still buffers after its process has ended. franz-go
// may keep them until Close, which a function that waits in ProduceSync never reaches. That
// function's goroutines would then fail the bubble.
type crashAborter struct{ process context.Context }

func (a crashAborter) OnNewClient(cl *kgo.Client) {
	context.AfterFunc(cl.Context(), func() {
		if a.process.Err() != nil && cl.BufferedProduceRecords() > 0 {
			// Unlike a sleeping goroutine, a timer does not fail a bubble that ends before it.
			time.AfterFunc(abortDelay, cl.UnsafeAbortBufferedRecords)
		}
	})
}
