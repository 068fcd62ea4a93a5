package coordinator

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
)

func TestMemberNumbersAreReusedAndLimited(t *testing.T) {
	co, owner, present := &Groups{}, &transport.Owner{}, map[string]bool{}
	join := func(owner *transport.Owner, member, client string) int {
		present[member] = true
		co.numbers.add(membership{"g", member}, owner, client, func(_, id string) bool { return present[id] })
		return co.MemberNumber("g", member)
	}
	require.Zero(t, join(owner, "stays", "z"))
	require.Equal(t, 1, join(owner, "first x", "x"))
	require.Equal(t, 2, join(owner, "first y", "y"))
	require.Zero(t, join(&transport.Owner{}, "another incarnation", "y"))
	present["first x"], present["first y"] = false, false
	require.Equal(t, 2, co.MemberNumber("g", "first y"), "timelines show former members")

	for i := range maxNumbered {
		require.Equal(t, 2, join(owner, strconv.Itoa(i), "y"))
		delete(present, strconv.Itoa(i))
	}
	require.Len(t, co.numbers.seats, maxNumbered)
	require.Zero(t, co.MemberNumber("g", "first y"))
	require.Equal(t, 3, co.MemberNumber("g", "stays"))
	require.Equal(t, 1, join(owner, "new", "a client ID that was never used"))
}
