package fakekafka_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// clienttests follows this advice with kafka-go itself.
func TestFailureNamesTheBatchTimeout(t *testing.T) {
	file := newFailureFile(t)
	for name, c := range map[string]struct {
		apiVersions, produce int16
		writes               int
		gap, idle            time.Duration
		shown                bool
	}{
		"default":         {0, 8, 4, time.Second, 0, true},
		"few-writes":      {0, 8, 3, time.Second, 0, false},
		"faster":          {0, 8, 4, 900 * time.Millisecond, 0, false},
		"slower":          {0, 8, 4, 2 * time.Second, 0, false},
		"ended":           {0, 8, 4, time.Second, 2 * time.Second, false},
		"other-handshake": {2, 8, 4, time.Second, 0, false},
		"other-produce":   {0, 7, 4, time.Second, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			file.run(t, func(t *testing.T, k *fk.Cluster, f *failures) {
				r := dialRaw(t, k, "shop")
				r.Do(&kmsg.ApiVersionsRequest{Version: c.apiVersions})
				for range c.writes {
					time.Sleep(c.gap)
					req := produceTo(t, "orders", 0)
					req.Version = c.produce
					r.Do(req)
				}
				time.Sleep(c.idle)
				wait := func(ctx context.Context) error { return k.Topic("orders").Has(ctx, fk.AtLeastOnce(fk.V("last"))) }
				if c.shown {
					f.timeout(name, "if the application has the default BatchTimeout, set a lower one", wait)
				} else {
					require.NotContains(t, timeoutMessage(t, wait), "BatchTimeout")
				}
			}, fk.Topic("orders", 1))
		})
	}
}
