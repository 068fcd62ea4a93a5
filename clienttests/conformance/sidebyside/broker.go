package main

import (
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// baseConfigs are the configs that apache-kafka/start.sh gives Kafka, plus an assignment interval
// of 0 for consumer groups.
var baseConfigs = map[string]string{
	"offsets.topic.num.partitions":          "4",
	"transaction.state.log.num.partitions":  "4",
	"group.initial.rebalance.delay.ms":      "0",
	"group.consumer.assignment.interval.ms": "0",
}

// startOurs starts the fakekafka to compare. It does not report requests that it does not serve. It
// closes their connections, which counts as an ordinary difference.
func startOurs(more map[string]string, extra ...fakekafka.Option) (*fakekafka.Cluster, error) {
	opts := append([]fakekafka.Option{fakekafka.KafkaTimings()}, extra...)
	for _, list := range []map[string]string{baseConfigs, more} {
		for name, value := range list {
			opts = append(opts, fakekafka.Config(name, value))
		}
	}
	return fakekafka.New(opts...)
}

// outcome is how a request ended.
type outcome struct {
	status string // one of the constants below
	frame  []byte // of a response, without its size
}

const (
	responded  = "an answer"
	closed     = "connection closed"
	noResponse = "no answer"
)

// conn is a connection with at most one request in flight.
type conn struct {
	tcp      net.Conn
	outcomes chan outcome // buffered, so that an abandoned reader can exit
}

func dial(addr string) (*conn, error) {
	tcp, err := net.DialTimeout("tcp", addr, 5*time.Second)
	if err != nil {
		return nil, err
	}
	return &conn{tcp: tcp}, nil
}

// send writes a frame. Call await for its outcome.
func (c *conn) send(frame []byte) {
	c.outcomes = make(chan outcome, 1)
	go func(to chan<- outcome) {
		if _, err := c.tcp.Write(frame); err != nil {
			to <- outcome{status: closed}
			return
		}
		to <- c.read()
	}(c.outcomes)
}

func (c *conn) read() outcome {
	switch frame, err := rawclient.ReadFrame(c.tcp, nil); {
	case err == nil:
		return outcome{responded, frame}
	case errors.Is(err, net.ErrClosed):
		return outcome{status: noResponse}
	}
	return outcome{status: closed}
}

// await waits up to d for the outcome. If it returns noResponse, it may be called again.
func (c *conn) await(d time.Duration) outcome {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case o := <-c.outcomes:
		return o
	case <-t.C:
		return outcome{status: noResponse}
	}
}

// call sends a request that is not compared, and returns its response.
func (c *conn) call(q kmsg.Request) (kmsg.Response, error) {
	c.send(frameOf(q))
	response, err := decode(q, c.await(responseTimeout).frame)
	if err != nil {
		return nil, fmt.Errorf("%s: %s: %w", c.tcp.RemoteAddr(), kmsg.NameForKey(q.Key()), err)
	}
	return response, nil
}

func (c *conn) close() { c.tcp.Close() }
