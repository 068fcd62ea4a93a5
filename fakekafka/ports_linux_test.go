//go:build !nonlinux

package fakekafka_test

import (
	"net"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/testkit/porttest"
)

func TestStoppedBrokerKeepsItsPorts(t *testing.T) {
	for _, stop := range []func(*fk.BrokerHandle) error{(*fk.BrokerHandle).Stop, (*fk.BrokerHandle).Kill} {
		k := fk.Start(t)
		before := k.Go("before", idleApp).Process()
		stop(k.Broker(1))
		addrs := []string{k.Bootstrap(), before.Bootstrap(), k.Go("meanwhile", idleApp).Process().Bootstrap()}
		requireKept := func(want bool) {
			for _, addr := range addrs {
				require.Equal(t, want, porttest.Kept(t, addr), addr)
			}
		}
		requireKept(true)
		_, err := net.Dial("tcp", k.Bootstrap())
		require.ErrorIs(t, err, syscall.ECONNREFUSED)

		k.Broker(1).Start()
		requireKept(false)
		stop(k.Broker(1))
		requireKept(true)
		k.Close()
		requireKept(false)
	}
}

func TestKeptPortYieldsToAListenerThatAsksForIt(t *testing.T) {
	k, err := fk.New()
	require.NoError(t, err)
	defer k.Close()
	require.NoError(t, k.Broker(1).Stop())
	other := fk.Start(t, fk.Listen(k.Bootstrap()))
	require.ErrorContains(t, k.Broker(1).Start(), "another program has this port")
	other.Close()
	require.True(t, porttest.Kept(t, k.Bootstrap()), "after a start that failed")
	require.NoError(t, k.Broker(1).Start())
}

func TestStoppedBrokerFreesAPortThatTheUserChose(t *testing.T) {
	first := fk.Start(t)
	first.Broker(1).Stop()
	k := fk.Start(t, fk.Listen(first.Bootstrap()))
	first.Close()
	k.Broker(1).Stop()
	require.False(t, porttest.Kept(t, k.Bootstrap()))
}

func TestSuccessorKeepsAPortThatItsPredecessorChose(t *testing.T) {
	first := fk.Start(t)
	successor, err := core.Of(first).Successor()
	require.NoError(t, err)
	first.Broker(1).Stop()
	k := fk.Start(t, successor)
	first.Close()
	k.Broker(1).Stop()
	require.True(t, porttest.Kept(t, first.Bootstrap()))
}

func TestFormerPortsOfBrokersAreKept(t *testing.T) {
	k := fk.Start(t, fk.Brokers(3))
	former := k.Addrs()[1:]
	k.Broker(2).RestartAtNewAddress()
	k.Broker(3).Remove()
	for _, addr := range former {
		require.True(t, porttest.Kept(t, addr), addr)
	}
}

// A test may count descriptors to check that its service leaks none.
func TestEndedProcessKeepsNoDescriptor(t *testing.T) {
	k := fk.Start(t, fk.Brokers(2))
	app := k.Go("worker", idleApp)
	k.Broker(2).Stop()
	app.Stop()
	for _, addr := range app.Process().Addrs() {
		require.False(t, porttest.Kept(t, addr), addr)
	}
}
