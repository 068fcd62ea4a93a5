package shortcut

import (
	"time"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
)

// Arrivals implements InitialDelayFromLastArrival. At the end of each delay, Kafka checks whether
// a member joined during it, and if so waits for another whole delay. Here the delay restarts at
// each arrival. A member that joins within one delay of the previous one still shares the first
// generation, and the group continues up to one delay earlier.
//
// A client that is about to join also restarts the delay, because clients that start at the same
// instant get the CPU one after another.
type Arrivals struct {
	end      time.Time // Kafka's own limit for the initial delay
	hintsEnd time.Time // after this, only a join restarts the delay
}

// maxHintDelays is how many initial delays a group may wait for clients that have not joined yet.
const maxHintDelays = 10

// Begin starts the timer of the initial delay.
func (a *Arrivals) Begin(ctx *effects.Context, timer *effects.Timer, rebalanceTimeout time.Duration) {
	d := ctx.Config.InitialRebalanceDelay
	*a = Arrivals{end: ctx.Now.Add(max(rebalanceTimeout, d)), hintsEnd: ctx.Now.Add(maxHintDelays * d)}
	ctx.Start(timer, d)
}

// Joined restarts the delay for a new member.
func (a *Arrivals) Joined(ctx *effects.Context, timer *effects.Timer) { extend(ctx, timer, a.end) }

// AboutToJoin restarts the delay for a client that has looked up the coordinator or was given a
// member ID.
func (a *Arrivals) AboutToJoin(ctx *effects.Context, timer *effects.Timer) {
	extend(ctx, timer, a.hintsEnd)
}

func extend(ctx *effects.Context, timer *effects.Timer, limit time.Time) {
	at := ctx.Now.Add(ctx.Config.InitialRebalanceDelay)
	if at.After(limit) {
		at = limit
	}
	if at.After(timer.At()) {
		ctx.Start(timer, at.Sub(ctx.Now))
	}
}
