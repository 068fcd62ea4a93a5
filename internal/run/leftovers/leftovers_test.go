package leftovers

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/run/goroutines"
)

// The tests in clienttests/wholeservice have clients that stay alive.

func TestOldestPortsAreReleasedAtTheLimit(t *testing.T) {
	k := keeper{limit: 7}
	var released []int
	for i := range 4 {
		k.keep(instance{goroutines.NewLabel(), 3, func() { released = append(released, i) }})
	}
	require.Equal(t, []int{0, 1}, released)
}

func TestPortsWithoutAClientAreReleased(t *testing.T) {
	k, released := keeper{limit: maxPorts}, 0
	for range sweepEvery {
		k.keep(instance{goroutines.NewLabel(), 1, func() { released++ }})
	}
	require.Equal(t, sweepEvery, released)
	require.Zero(t, k.ports)
}
