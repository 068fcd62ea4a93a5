package ledger

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/groups"
)

// reloadedWorld has a coordinator that found only one member in its log.
type reloadedWorld struct {
	*world
	stored string
}

func (w reloadedWorld) HasMember(_, member string) bool { return member == w.stored }

func TestReloadKeepsOnlyStoredMembers(t *testing.T) {
	for stored, owners := range map[string]int{"a": 1, "other": 0} {
		w := newWorld()
		w.l = New(reloadedWorld{w, stored})
		a := w.join("g", "a", "client")
		w.l.Apply(&groups.Event{Group: "g", Kind: groups.EventLoaded}, Conn{})
		require.Len(t, a.owners[orders0], owners, "stored member: %s", stored)
	}
}
