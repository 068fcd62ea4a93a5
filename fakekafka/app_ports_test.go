package fakekafka_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/run/memnet"
	"github.com/fakekafka/fakekafka/internal/run/sockets"
)

func canListen(addr string) bool {
	l, err := net.Listen("tcp", addr)
	if err == nil {
		l.Close()
	}
	return err == nil
}

func TestCrashedFunctionKeepsItsPorts(t *testing.T) {
	k, release := fakekafka.Start(t, fakekafka.Brokers(3)), make(chan struct{})
	app := k.Go("worker", func(context.Context, *fakekafka.Process) error { <-release; return nil })
	addrs := app.Process().Addrs()
	dialBroker(t, k, "worker", addrs[0]).Do(kmsg.NewPtrApiVersionsRequest())
	require.NoError(t, k.Broker(3).Stop())
	app.Crash()
	k.Close()
	for _, addr := range addrs {
		require.False(t, canListen(addr), addr)
		nc, err := net.Dial("tcp", addr)
		if sockets.Linux {
			require.ErrorIs(t, err, syscall.ECONNREFUSED)
		} else if err == nil {
			require.NoError(t, nc.SetDeadline(time.Now().Add(time.Minute)))
			_, err = nc.Read(make([]byte, 1))
			require.NotErrorIs(t, err, os.ErrDeadlineExceeded)
			nc.Close()
		}
	}
	close(release)
	for _, addr := range addrs {
		require.Eventually(t, func() bool { return canListen(addr) }, time.Minute, time.Millisecond)
	}
}

func TestStoppedFunctionKeepsNoPort(t *testing.T) {
	app := fakekafka.Start(t).Go("worker", idleApp)
	require.NoError(t, app.Stop())
	require.Eventually(t, func() bool { return canListen(app.Process().Bootstrap()) }, time.Minute, time.Millisecond)
}

func TestRestartAvoidsTheAddressThatListenFuncOffersAgain(t *testing.T) {
	network, offers := memnet.New(), []string{"host:1", "host:2", "host:2", "host:3"}
	app := fakekafka.Start(t, fakekafka.ListenFunc(func(_, _ string) (net.Listener, error) {
		addr := offers[0]
		offers = offers[1:]
		return network.Listen(addr)
	})).Go("worker", idleApp)
	app.Restart()
	require.Equal(t, "host:3", app.Process().Bootstrap())
}

func TestListenFuncWithOnePortOnManyHosts(t *testing.T) {
	network, calls := memnet.New(), 0
	k := fakekafka.Start(t, fakekafka.ListenFunc(func(_, _ string) (net.Listener, error) {
		calls++
		return network.Listen(fmt.Sprintf("host%d:9092", calls))
	}))
	app := k.Go("worker", idleApp)
	app.Restart()
	require.Equal(t, "host3:9092", app.Process().Bootstrap())
	app.Stop()
	k.Broker(1).RestartAtNewAddress()
	require.Equal(t, "host4:9092", k.Bootstrap())
}

func TestRestartAvoidsAWildcardThatCoversTheOldAddress(t *testing.T) {
	network, offers := memnet.New(), []string{"host:1", "127.0.0.1:2", "0.0.0.0:2", "0.0.0.0:3", "127.0.0.1:3", "127.0.0.1:4"}
	app := fakekafka.Start(t, fakekafka.ListenFunc(func(_, _ string) (net.Listener, error) {
		addr := offers[0]
		offers = offers[1:]
		return network.Listen(addr)
	})).Go("worker", idleApp)
	app.Restart()
	app.Restart()
	require.Equal(t, "127.0.0.1:4", app.Process().Bootstrap())
}
