package clienttests

import (
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// kafka-go's Writer defaults to acks=0, so it returns once its bytes are in the socket.
func TestAwaitIdleSeesDefaultKafkaGoWrite(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	transport := &kafka.Transport{}
	defer transport.CloseIdleConnections()
	w := &kafka.Writer{Addr: kafka.TCP(k.Bootstrap()), Topic: "orders", BatchSize: 1, Transport: transport}
	defer w.Close()
	for i := range int64(200) {
		require.NoError(t, w.WriteMessages(t.Context(), kafka.Message{Value: []byte("x")}))
		k.AwaitIdle(t)
		require.Equal(t, i+1, k.Topic("orders").EndOffset(0))
		if i == 100 {
			k.FastForward(time.Hour) // must not cost the writer its connection and its next record
		}
	}
}

// The two tests below ask for a fetch wait far beyond WaitLimit, so they pass only if it is capped.

func TestKafkaGoLeavesWithoutWaitingForItsFetch(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: k.Addrs(), GroupID: "billing", Topic: "orders", MaxWait: time.Hour})
	k.Group("billing").AwaitFetching(t)
	closed := make(chan error, 1)
	go func() { closed <- r.Close() }()
	select {
	case err := <-closed:
		require.NoError(t, err)
	case <-time.After(time.Minute):
		t.Fatal("Close is still waiting for the fetch")
	}
}

func TestFranzTakesOverWithoutWaitingForItsFetch(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 4), fakekafka.WaitLimit(time.Minute))
	g := k.Group("billing")
	join := func(id string) *kgo.Client {
		cl, err := kgo.NewClient(kgo.SeedBrokers(k.Bootstrap()), kgo.ClientID(id), kgo.FetchMaxWait(time.Hour),
			kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"))
		require.NoError(t, err)
		t.Cleanup(cl.Close)
		return cl
	}
	join("first")
	second := join("second")
	g.AwaitStable(t, 2)
	g.AwaitFetching(t)
	second.Close()
	g.AwaitStable(t, 1)
	g.AwaitFetching(t)
}

func TestProducersContinueAfterSkippedWeek(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	franz, err := kgo.NewClient(kgo.SeedBrokers(k.Bootstrap()), kgo.ProducerLinger(0))
	require.NoError(t, err)
	defer franz.Close()
	syncProducer, err := sarama.NewSyncProducer(k.Addrs(), nil)
	require.NoError(t, err)
	defer syncProducer.Close()
	transport := &kafka.Transport{}
	defer transport.CloseIdleConnections()
	w := &kafka.Writer{Addr: kafka.TCP(k.Bootstrap()), Topic: "orders", BatchSize: 1, RequiredAcks: kafka.RequireAll, Transport: transport}
	defer w.Close()
	produce := func(value string) {
		require.NoError(t, franz.ProduceSync(t.Context(), &kgo.Record{Topic: "orders", Value: []byte(value)}).FirstErr())
		_, _, err := syncProducer.SendMessage(&sarama.ProducerMessage{Topic: "orders", Value: sarama.StringEncoder(value)})
		require.NoError(t, err)
		require.NoError(t, w.WriteMessages(t.Context(), kafka.Message{Value: []byte(value)}))
	}
	produce("old")
	k.FastForward(8 * 24 * time.Hour)
	produce("fresh")
	k.FastForward(time.Hour)
	fresh := fakekafka.V("fresh")
	k.Topic("orders").RequireRecords(t, fakekafka.InOrder(fresh, fresh, fresh))
}
