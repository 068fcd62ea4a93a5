package schemaregistry_test

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/schemaregistry"
	"github.com/fakekafka/fakekafka/web"
)

// Linux gives a Go listener one of about 7,000 ports at random, so it would repeat some of these.
func TestNoAddressIsUsedTwice(t *testing.T) {
	used := map[string]bool{}
	for range 150 {
		k := fakekafka.Start(t)
		p := k.Go("worker", func(ctx context.Context, _ *fakekafka.Process) error { <-ctx.Done(); return nil }).Process()
		proxy, err := external.Proxy(p, "db", k.Bootstrap())
		require.NoError(t, err)
		page, err := web.Listen(k, "127.0.0.1:0")
		require.NoError(t, err)
		registry, err := schemaregistry.New(k)
		require.NoError(t, err)
		for _, addr := range []string{k.Bootstrap(), p.Bootstrap(), proxy, page.URL(), registry.URL()} {
			addr = strings.TrimPrefix(addr, "http://")
			require.False(t, used[addr], addr)
			used[addr] = true
		}
		page.Close()
		k.Close()
	}
}
