package inject

import (
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

func (in *injector) evict(r *request) bool { return r.client.process.Evict() > 0 }

func (in *injector) rebalance(r *request) bool { return in.succeeded(in.k.Group(r.Group).Rebalance()) }

// zombie resumes the process when another one is about to commit. By then the other has repeated
// the zombie's work, but the test has not yet seen a lag of zero and stopped both.
func (in *injector) zombie(r *request) bool {
	defer in.pause(r.client)()
	in.mu.Lock()
	alone := len(in.rec.latest) == 1
	if in.takeover == nil && !alone {
		in.takeover = make(chan struct{})
	}
	takeover := in.takeover
	in.mu.Unlock()
	r.client.process.Expire()
	if !alone {
		in.sleep(r.client, in.limits.Takeover, takeover)
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.takeover == takeover {
		in.takeover = nil
	}
	in.rec.trace.add(r.Process, "resumed", false)
	return true
}

// resumeZombies ends the pauses if the request commits a partition that has changed hands, and
// gives the zombies a head start.
func (in *injector) resumeZombies(c *fakekafka.Call, cl *client) {
	in.mu.Lock()
	takeover := in.takeover
	// A consumer asks for the offsets of its new partitions. A share consumer needs none.
	if c.API == fakekafka.OffsetFetch || c.API == fakekafka.ShareAcknowledge {
		cl.tookOver = takeover
	}
	resume := takeover != nil && cl.tookOver == takeover && schedule.IsCommit(c.API)
	if resume {
		close(takeover)
		in.takeover = nil
	}
	in.mu.Unlock()
	if resume {
		in.sleep(cl, in.limits.Delay/3, nil)
	}
}
