package fakekafka

import (
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/internal/core"
)

// MaxFetchWait caps how long a consumer's fetch waits for records before it returns empty. Zero
// removes the cap, so that a fetch waits as long as the client asks, as on Kafka.
//
// Many clients finish their current fetch before they rebalance or close, which takes up to 10 s at
// their default settings. The default cap is 50 ms. To save CPU it rises to 200 ms on a connection
// that has fetched no record for about 2 s. There is no default cap under [KafkaTimings] or in a
// synctest bubble.
//
// The default cap applies only to a connection that is known to fetch again, such as a group
// member's. A cap that is set here applies to all, so a call that sends a single fetch, such as
// kafka-go's Conn.ReadMessage, times out early. A fetch that asks for more than one byte
// (fetch.min.bytes) is never capped.
//
//go:noinline
func MaxFetchWait(d time.Duration) Option {
	return embeddedOnly("MaxFetchWait", core.Option(func(o *core.Options) error {
		if d != 0 && d < time.Millisecond {
			return fmt.Errorf("MaxFetchWait(%s): must be at least 1ms, or 0 for no cap", d)
		}
		o.Broker.MaxFetchWait, o.FetchWaitSet = d, true
		return nil
	}))
}
