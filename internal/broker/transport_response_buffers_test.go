package broker_test

import (
	"fmt"
	"math/rand/v2"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/run/memnet"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// Connections share a pool of response buffers. Each client must still get its own responses: small
// and large ones, with and without latency, and while other clients disconnect before reading
// theirs.
func TestPooledResponseBuffersDoNotMix(t *testing.T) {
	long.Only(t)
	t.Parallel()
	network := memnet.New()
	for name, o := range map[string]broker.Options{"socket": {}, "memory": {Network: network}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			k := brokertest.Start(t, o)
			dial := func() (net.Conn, error) { return net.Dial("tcp", k.Servers.Addrs()[0]) }
			if o.Network != nil {
				dial = func() (net.Conn, error) { return network.DialContext(t.Context(), k.Servers.Addrs()[0]) }
			}
			var all sync.WaitGroup
			for i := range 12 {
				all.Go(func() {
					nc, err := dial()
					if !assert.NoError(t, err) {
						return
					}
					defer nc.Close()
					r := rand.New(rand.NewPCG(uint64(i), 1))
					for round := range int32(30) {
						if i == 0 && round%10 == 0 {
							_ = k.Servers.SetLatency(1, time.Duration(round/10%2)*time.Millisecond)
						}
						prefix := fmt.Sprintf("client-%d-round-%d-", i, round)
						req := kmsg.NewPtrMetadataRequest()
						req.Version = 9
						for n := range 1 + r.IntN(2)*r.IntN(1000) { // up to 100 KB, which is too large for the pool
							topic := fmt.Sprint(prefix, n, strings.Repeat("x", 80))
							req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &topic})
						}
						_, err := nc.Write(rawclient.Encode("c", req, round))
						if !assert.NoError(t, err) || i > 8 && round > 15 && r.IntN(10) == 0 {
							return // disconnects without reading the response
						}
						if !assert.NoError(t, checkResponse(nc, req, round, prefix)) {
							return
						}
					}
				})
			}
			all.Wait()
			require.NoError(t, k.Servers.SetLatency(1, 0))
		})
	}
}

// checkResponse reads a response and returns an error unless it belongs to the request.
func checkResponse(nc net.Conn, req *kmsg.MetadataRequest, corr int32, prefix string) error {
	frame, err := rawclient.ReadFrame(nc, nil)
	if err != nil {
		return err
	}
	decoded, err := rawclient.Decode(req, corr, frame)
	if err != nil {
		return err
	}
	resp := decoded.(*kmsg.MetadataResponse)
	if len(resp.Topics) != len(req.Topics) {
		return fmt.Errorf("requested %d topics, got %d", len(req.Topics), len(resp.Topics))
	}
	for _, topic := range resp.Topics {
		if !strings.HasPrefix(*topic.Topic, prefix) {
			return fmt.Errorf("the response for %s has topic %s", prefix, *topic.Topic)
		}
	}
	return nil
}
