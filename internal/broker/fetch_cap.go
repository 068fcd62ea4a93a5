package broker

import (
	"context"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/fetchcap"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// UseDefaultFetchCap sets MaxFetchWait and IdleFetchWait to the values that users get by default.
func (o *Options) UseDefaultFetchCap() {
	o.MaxFetchWait, o.IdleFetchWait = 50*time.Millisecond, 200*time.Millisecond
}

// newDormancy returns nil unless the default cap applies with the build tag faketime. Each event of
// the timeline other than a commit, such as a rebalance, ends the dormancy.
func (c *Cluster) newDormancy() *fetchcap.Dormancy {
	if !faketime.Enabled || c.options.IdleFetchWait == 0 {
		return nil
	}
	d := new(fetchcap.Dormancy)
	c.Journal.OnChange = d.End
	return d
}

// RestoreFetchCapAt ends the dormancy of all clients when a process is told to stop through ctx.
func (c *Cluster) RestoreFetchCapAt(ctx context.Context) {
	if d := c.Data.Dormancy; d != nil {
		context.AfterFunc(ctx, d.End)
	}
}
