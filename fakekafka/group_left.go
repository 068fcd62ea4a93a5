package fakekafka

import (
	"errors"
	"fmt"
	"testing"

	"github.com/fakekafka/fakekafka/internal/text/display"
)

// RequireLeft fails the test unless a name has had members in the group, has none now, and the latest
// ones have asked to leave. Call it after [App.Stop]. Unlike a wait for a smaller group, it fails for
// a service that never leaves, even if its session has expired meanwhile.
//
// The name is as in [Group.Member]. Its latest members are the one that joined last, and those that
// were in the group at that time. Those of an earlier incarnation of a process do not count.
//
// A static member normally does not leave, and neither does Kafka Streams in a classic group. The
// failure says so. Java's static member leaves if it closes with LEAVE_GROUP, and librdkafka's after
// Unsubscribe. The failure also names the signal if that has ended a child at its stop.
//
// In a search of package explore, the check applies only to the runs without faults, because a fault
// can remove a member or keep its leave from arriving.
func (g *Group) RequireLeft(tb testing.TB, name string) {
	tb.Helper()
	g.k.skipIfReal(tb)
	if g.k.hasFaults() {
		return
	}
	if name == "" {
		fatalIfError(tb, g.wrapError(errors.New("wanted a member without a name to have left: pass the name of a process or a client ID")))
	}
	g.k.drain(tb) // some clients close without waiting for the response to their leave
	got, hints := g.k.diagnose().Group(g.id).NotLeft(name, g.k.Name(name))
	if got == "" {
		return
	}
	fatalIfError(tb, g.wrapError(fmt.Errorf("wanted %s to have left; got: %s", display.Name(name), got), hints...))
}
