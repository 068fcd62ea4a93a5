package main

import (
	"encoding/binary"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// topicErrors returns the error code that an anonymous client gets for each topic's metadata.
func topicErrors(t *testing.T, addr string, topics ...string) (codes []fakekafka.ErrorCode) {
	nc, err := net.Dial("tcp", addr)
	require.NoError(t, err)
	defer nc.Close()
	req, resp := &kmsg.MetadataRequest{Version: 4}, &kmsg.MetadataResponse{Version: 4}
	for _, name := range topics {
		req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	_, err = nc.Write(kmsg.NewRequestFormatter().AppendRequest(nil, req, 1))
	require.NoError(t, err)
	var size int32
	require.NoError(t, binary.Read(nc, binary.BigEndian, &size))
	frame, err := io.ReadAll(io.LimitReader(nc, int64(size)))
	require.NoError(t, err)
	require.NoError(t, resp.ReadFrom(frame[4:]))
	for _, topic := range resp.Topics {
		codes = append(codes, fakekafka.ErrorCode(topic.ErrorCode))
	}
	return codes
}

func TestACLFlagIsEnforced(t *testing.T) {
	t.Parallel()
	c := start(t, "-listen", "127.0.0.1:0", "-topic", "a:1", "-topic", "b:1", "-super-user", "admin", "-acl", "allow ANONYMOUS read topic a")
	require.Equal(t, []fakekafka.ErrorCode{0, fakekafka.TopicAuthorizationFailed}, topicErrors(t, c.ready(t), "a", "b"))
	c.finish()

	var stderr strings.Builder
	require.Equal(t, 2, run(t.Context(), []string{"-listen", "127.0.0.1:0", "-acl", "allow a consume topic t"}, io.Discard, &stderr))
	require.Contains(t, stderr.String(), `unknown operation "consume"`)
}

func TestRequiredACLsArePrintedOnExit(t *testing.T) {
	t.Parallel()
	c := start(t, "-listen", "127.0.0.1:0", "-topic", "a:1", "-required-acls", "ANONYMOUS")
	require.Equal(t, []fakekafka.ErrorCode{0}, topicErrors(t, c.ready(t), "a"))
	_, rest := c.finish()
	require.Contains(t, rest, "--add --allow-principal User:ANONYMOUS --operation Describe --topic a")
}
