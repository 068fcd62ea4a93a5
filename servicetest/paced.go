package servicetest

import (
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// This file keeps the clock of the build tag faketime from outrunning the servers that the functions of
// a Service use.

// paced calls the function in a field of Service. The clock follows real time during that call, and
// during the cleanups that it registers.
func paced(t testing.TB, k *fakekafka.Cluster, field string, call func(testing.TB)) {
	if !faketime.Enabled {
		call(t)
		return
	}
	defer core.Of(k).AwaitCalls(func() string { return "Service." + field })()
	call(pacedTB{t, k, field})
}

type pacedTB struct {
	testing.TB
	k     *fakekafka.Cluster
	field string
}

func (t pacedTB) Cleanup(fn func()) {
	t.TB.Cleanup(func() {
		defer core.Of(t.k).AwaitCalls(func() string { return "a cleanup of Service." + t.field })()
		fn()
	})
}

// Deadline reports no deadline, like the t of every run. testing.TB does not have this method.
func (pacedTB) Deadline() (time.Time, bool) { return time.Time{}, false }
