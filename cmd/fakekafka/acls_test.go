package main

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// topicErrors returns the error code that an anonymous client gets for each topic's metadata.
func topicErrors(t *testing.T, addr string, topics ...string) (codes []fakekafka.ErrorCode) {
	client := rawclient.Dial(t, addr, "test")
	defer client.Close()
	req := &kmsg.MetadataRequest{Version: 4}
	for _, name := range topics {
		req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	for _, topic := range client.Do(req).(*kmsg.MetadataResponse).Topics {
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
