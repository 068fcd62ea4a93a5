package fakekafka_test

import (
	"context"
	"net"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// Clients back off only after an error that they recognize as that of a dial.
func TestDialContextFailsAsADialDoes(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		app := k.Go("worker", idleApp)
		p := app.Process()
		refused := func(addr string) string {
			_, err := p.DialContext(t.Context(), "tcp", addr)
			require.IsType(t, &net.OpError{}, err)
			require.Equal(t, "dial", err.(*net.OpError).Op)
			require.ErrorIs(t, err, syscall.ECONNREFUSED)
			return err.Error()
		}
		require.Contains(t, refused("127.0.0.1:1"), "the in-memory network has only the brokers")
		k.Broker(1).Stop()
		require.NotContains(t, refused(p.Bootstrap()), "has only the brokers")
		k.Broker(1).Start()
		app.Crash()
		require.Contains(t, refused(k.Bootstrap()), `fakekafka: incarnation 1 of process "worker" has ended`)
	})
}

func TestDialsAfterTheEndAreRefusedAtOnce(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		dialOften := func(p *fk.Process) {
			began := time.Now()
			for range 1000 {
				_, err := p.DialContext(t.Context(), "tcp", p.Bootstrap())
				if !assert.IsType(t, &net.OpError{}, err) || !assert.ErrorIs(t, err, syscall.ECONNREFUSED) {
					return
				}
			}
			assert.Zero(t, time.Since(began))
		}
		app := k.Go("worker", func(ctx context.Context, p *fk.Process) error {
			<-ctx.Done()
			dialOften(p)
			return nil
		})
		app.Crash()
		dialOften(app.Process())
	})
}
