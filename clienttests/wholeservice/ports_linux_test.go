//go:build long

package wholeservice

import (
	"context"
	"net"
	"sync"
	"syscall"
	"testing"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/assert"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

func init() {
	runs = append(runs,
		run{name: "keeps the ports of a leftover client", only: "Backlog", change: checkPorts(true)},
		run{name: "frees the ports without a leftover client", only: "Backlog", change: checkPorts(false)},
	)
}

// checkPorts checks after Run whether another server can listen at the addresses of the instances.
func checkPorts(leavesClient bool) func(*testing.T, *servicetest.Service) {
	return func(t *testing.T, s *servicetest.Service) {
		var addresses sync.Map
		withFunction(func(ctx context.Context, p *fakekafka.Process) error {
			addresses.Store(p.Bootstrap(), true)
			if leavesClient { // the default transport refreshes its metadata until the program ends
				client := kafka.Client{Addr: kafka.TCP(p.Bootstrap())}
				if _, err := client.Metadata(ctx, &kafka.MetadataRequest{}); err != nil {
					return err
				}
			}
			return relay{}.run(ctx, p)
		})(t, s)
		t.Cleanup(func() {
			count := 0
			for address := range addresses.Range {
				count++
				l, err := net.Listen("tcp", address.(string))
				if err == nil {
					_ = l.Close()
				}
				if leavesClient {
					assert.ErrorIs(t, err, syscall.EADDRINUSE)
				} else {
					assert.NoError(t, err)
				}
			}
			assert.Equal(t, 2, count, "the instances of the probe and of Backlog")
		})
	}
}
