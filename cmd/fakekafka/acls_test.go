package main

import (
	"io"
	"net/http"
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

func TestRequiredACLsOutliveAReset(t *testing.T) {
	t.Parallel()
	c := start(t, "-listen", "127.0.0.1:0", "-http", "0", "-http-token", "t", "-topic", "a:1", "-topic", "b:1", "-required-acls", "ANONYMOUS")
	addr, url := c.ready(t), ""
	for line := ""; !strings.Contains(line, "Ctrl-C"); {
		var err error
		line, err = c.stdout.ReadString('\n')
		require.NoError(t, err)
		if rest, ok := strings.CutPrefix(strings.TrimSpace(line), "web page and HTTP API: "); ok {
			url = rest
		}
	}
	for _, topics := range [][]string{{"a"}, {"a", "b"}} {
		topicErrors(t, addr, topics...)
		request, err := http.NewRequest("POST", url+"/api/v1/reset", nil)
		require.NoError(t, err)
		request.Header = http.Header{"Content-Type": {"application/json"}, "Authorization": {"Bearer t"}}
		response, err := http.DefaultClient.Do(request)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		require.Equal(t, http.StatusNoContent, response.StatusCode)
	}
	code, rest := c.finish()
	require.Zero(t, code)
	require.Equal(t, 1, strings.Count(rest, "--topic a"), rest)
	require.Contains(t, rest, "--topic b")
	require.NotContains(t, c.stderr.String(), "has needed an ACL")
}
