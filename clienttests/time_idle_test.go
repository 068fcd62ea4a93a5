package clienttests

import (
	"context"
	"io"
	"net"
	"testing"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// In real time, kafka-go's Transport closes an idle connection after 30 s, long before the broker.
// It does not notice a close by the broker, so the next request would fail.
func TestKafkaGoTransportSeesNoErrorAfterSkip(t *testing.T) {
	t.Parallel()
	for _, clientID := range []string{"", "billing"} {
		k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
		writerPool, adminPool := &kafka.Transport{ClientID: clientID}, &kafka.Transport{ClientID: clientID}
		defer writerPool.CloseIdleConnections()
		defer adminPool.CloseIdleConnections()
		addr := kafka.TCP(k.Bootstrap())
		w := &kafka.Writer{Addr: addr, Topic: "orders", BatchSize: 1, RequiredAcks: kafka.RequireAll, MaxAttempts: 1, Transport: writerPool}
		defer w.Close()
		admin := &kafka.Client{Addr: addr, Transport: adminPool}
		for range 3 {
			require.NoError(t, w.WriteMessages(t.Context(), kafka.Message{Value: []byte("x")}))
			offsets, err := admin.ListOffsets(t.Context(), &kafka.ListOffsetsRequest{
				Topics: map[string][]kafka.OffsetRequest{"orders": {kafka.LastOffsetOf(0)}},
			})
			require.NoError(t, err)
			require.NoError(t, offsets.Topics["orders"][0].Error)
			require.NoError(t, k.FastForward(time.Hour))
		}
	}
}

// If the broker's limit is the shorter one, it closes the connection in real time too. The test reads
// the sockets itself. A second write would not show the close if the Transport had yet to return the
// connection to its pool, because it would dial another.
func TestSkipClosesKafkaGoTransportWithShortIdleLimit(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.Config("connections.max.idle.ms", "29000"))
	dialed := make(chan net.Conn, 8)
	pool := &kafka.Transport{MetadataTTL: 1000 * time.Hour} // a refresh in flight would keep the client active
	pool.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		nc, err := new(net.Dialer).DialContext(ctx, network, address)
		dialed <- nc
		return nc, err
	}
	defer pool.CloseIdleConnections()
	w := &kafka.Writer{Addr: kafka.TCP(k.Bootstrap()), Topic: "orders", BatchSize: 1, RequiredAcks: kafka.RequireAll, MaxAttempts: 1, Transport: pool}
	defer w.Close()
	require.NoError(t, w.WriteMessages(t.Context(), kafka.Message{Value: []byte("x")}))
	require.NoError(t, k.FastForward(time.Hour))
	require.Len(t, dialed, 2, "one for metadata and one for the write")
	for range 2 {
		nc := <-dialed
		require.NoError(t, nc.SetReadDeadline(time.Now().Add(time.Minute)))
		_, err := nc.Read(make([]byte, 1))
		require.ErrorIs(t, err, io.EOF)
	}
}

// kafka-go's Conn has no idle timeout.
func TestSkipClosesIdleKafkaGoConn(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	nc, err := net.Dial("tcp", k.Bootstrap())
	require.NoError(t, err)
	defer nc.Close()
	conn := kafka.NewConn(nc, "orders", 0)
	_, err = conn.ReadPartitions("orders")
	require.NoError(t, err)
	_, err = conn.WriteMessages(kafka.Message{Value: []byte("x")})
	require.NoError(t, err)
	_, err = conn.ReadLastOffset()
	require.NoError(t, err)

	require.NoError(t, k.FastForward(time.Hour))
	require.NoError(t, nc.SetReadDeadline(time.Now().Add(time.Minute)))
	_, err = nc.Read(make([]byte, 1))
	require.ErrorIs(t, err, io.EOF)
}
