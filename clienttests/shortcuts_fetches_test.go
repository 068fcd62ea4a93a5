package clienttests

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/IBM/sarama"
	kafkago "github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// fetchWait is how long the calls that send a single fetch ask the broker to wait.
const fetchWait = 30 * time.Second

// lateRecord produces a record to partition 0 after every fetch cap has passed, while read waits.
func (tr *trial) lateRecord(read func() (any, error)) (any, error) {
	produced := make(chan error, 1)
	time.AfterFunc(500*time.Millisecond, func() { produced <- tr.produce(context.Background(), 0, "late") })
	result, err := read()
	return result, errors.Join(err, <-produced)
}

func (tr *trial) withConn(name string, fn func(*kafkago.Conn) (any, error)) bool {
	return tr.op(name, stepLimit, func(ctx context.Context) (any, error) {
		conn, err := kafkago.DialLeader(ctx, "tcp", tr.addr, "orders", 0)
		if err != nil {
			return nil, err
		}
		defer conn.Close()
		if err := conn.SetDeadline(time.Now().Add(fetchWait)); err != nil {
			return nil, err
		}
		return fn(conn)
	})
}

func readMessage(conn *kafkago.Conn) func() (any, error) {
	return func() (any, error) {
		m, err := conn.ReadMessage(1 << 20)
		return string(m.Value), err
	}
}

func singleFetchScenarios() []scenario {
	single := func(name string, fetch func(context.Context, *trial) (any, error)) scenario {
		return scenario{name: name, run: func(tr *trial) {
			tr.op("fetch", stepLimit, func(ctx context.Context) (any, error) { return fetch(ctx, tr) })
		}}
	}
	return []scenario{
		{name: "kafka-go Conn", run: kafkaGoConn},
		single("kafka-go Client.Fetch", kafkaGoClientFetch),
		single("sarama Broker.Fetch", saramaBrokerFetch),
		single("franz-go Request", franzRequest),
		single("franz-go without a group", franzDirect),
	}
}

func kafkaGoConn(tr *trial) {
	atEnd := func(name string, read func(*kafkago.Conn) (any, error)) bool {
		return tr.withConn(name, func(conn *kafkago.Conn) (any, error) {
			if _, err := conn.Seek(0, kafkago.SeekEnd); err != nil {
				return nil, err
			}
			return read(conn)
		})
	}
	_ = atEnd("ReadMessage twice", func(conn *kafkago.Conn) (any, error) {
		if _, err := tr.lateRecord(readMessage(conn)); err != nil {
			return nil, err
		}
		return tr.lateRecord(readMessage(conn))
	}) && atEnd("Read", func(conn *kafkago.Conn) (any, error) {
		return tr.lateRecord(func() (any, error) { return conn.Read(make([]byte, 100)) })
	}) && atEnd("ReadBatch", func(conn *kafkago.Conn) (any, error) {
		return tr.lateRecord(func() (any, error) {
			batch := conn.ReadBatch(1, 1<<20)
			m, err := batch.ReadMessage()
			return string(m.Value), errors.Join(err, batch.Close())
		})
	}) && atEnd("ReadMessage after an empty fetch", func(conn *kafkago.Conn) (any, error) {
		empty := conn.ReadBatchWith(kafkago.ReadBatchConfig{MinBytes: 1, MaxBytes: 1 << 20, MaxWait: 100 * time.Millisecond})
		if err := empty.Close(); err != nil {
			return nil, err
		}
		return tr.lateRecord(readMessage(conn))
	})
}

func kafkaGoClientFetch(ctx context.Context, tr *trial) (any, error) {
	transport := &kafkago.Transport{}
	defer transport.CloseIdleConnections()
	client := kafkago.Client{Addr: kafkago.TCP(tr.addr), Transport: transport}
	return tr.lateRecord(func() (any, error) {
		resp, err := client.Fetch(ctx, &kafkago.FetchRequest{Topic: "orders", MinBytes: 1, MaxBytes: 1 << 20, MaxWait: fetchWait})
		if err != nil {
			return nil, err
		}
		r, err := resp.Records.ReadRecord()
		if err != nil {
			return nil, err
		}
		value, err := io.ReadAll(r.Value)
		return string(value), err
	})
}

func saramaBrokerFetch(_ context.Context, tr *trial) (any, error) {
	broker := sarama.NewBroker(tr.addr)
	if err := broker.Open(sarama.NewConfig()); err != nil {
		return nil, err
	}
	defer broker.Close()
	req := &sarama.FetchRequest{Version: 11, MinBytes: 1, MaxBytes: 1 << 20, MaxWaitTime: int32(fetchWait.Milliseconds())}
	req.AddBlock("orders", 0, 0, 1<<20, -1)
	return tr.lateRecord(func() (any, error) {
		resp, err := broker.Fetch(req)
		if err != nil {
			return nil, err
		}
		return resp.GetBlock("orders", 0).HighWaterMarkOffset, nil
	})
}

func franzRequest(ctx context.Context, tr *trial) (any, error) {
	cl, err := kgo.NewClient(kgo.SeedBrokers(tr.addr))
	if err != nil {
		return nil, err
	}
	defer cl.Close()
	metadata, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, cl)
	if err != nil {
		return nil, err
	}
	partition, req := kmsg.NewFetchRequestTopicPartition(), kmsg.NewPtrFetchRequest()
	partition.PartitionMaxBytes = 1 << 20
	req.MinBytes, req.MaxWaitMillis = 1, int32(fetchWait.Milliseconds())
	req.Topics = []kmsg.FetchRequestTopic{{TopicID: metadata.Topics[0].TopicID, Partitions: []kmsg.FetchRequestTopicPartition{partition}}}
	return tr.lateRecord(func() (any, error) {
		resp, err := req.RequestWith(ctx, cl.Broker(1))
		if err != nil {
			return nil, err
		}
		return resp.Topics[0].Partitions[0].HighWatermark, nil
	})
}

func franzDirect(ctx context.Context, tr *trial) (any, error) {
	cl, err := kgo.NewClient(kgo.SeedBrokers(tr.addr), kgo.ConsumeTopics("orders"))
	if err != nil {
		return nil, err
	}
	defer cl.Close()
	return tr.lateRecord(func() (any, error) {
		fetches := cl.PollFetches(ctx)
		return fetches.NumRecords(), fetches.Err()
	})
}
