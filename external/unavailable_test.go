package external_test

import (
	"bufio"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/internal/core"
)

func TestProxyRespondsWith503AndForwardsNothing(t *testing.T) {
	const head = "POST /events HTTP/1.1\r\nHost: api\r\n"
	for name, parts := range map[string][]string{
		"no body":     {head + "\r\n"},
		"large body":  {head, "Content-Length: 8000000\r\n\r\n", strings.Repeat("x", 8_000_000)},
		"chunks":      {head + "Transfer-Encoding: chunked\r\n\r\n", "1\r\nx\r\n", "0\r\n\r\n"},
		"expectation": {head + "Expect: 100-continue\r\nContent-Length: 5\r\n\r\n"},
		"bad header":  {head + "no colon\r\n\r\n"},
	} {
		t.Run(name, func(t *testing.T) {
			h := start(t)
			client, server := connect(t, h)
			h.inject("db POST /events", func(func() error) error { return core.ErrUnavailable })
			for _, part := range parts {
				send(t, client, part)
			}
			resp, err := http.ReadResponse(bufio.NewReader(client), nil)
			require.NoError(t, err)
			require.Equal(t, http.StatusServiceUnavailable, resp.StatusCode)
			require.True(t, resp.Close)
			requireErrorPage(t, resp)
			forwarded, err := io.ReadAll(server)
			require.NoError(t, err)
			require.Empty(t, forwarded)
		})
	}
}

func requireErrorPage(t *testing.T, resp *http.Response) {
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	require.NoError(t, err)
	require.Equal(t, "text/html", resp.Header.Get("Content-Type"))
	if resp.Request != nil && resp.Request.Method == http.MethodHead {
		require.Empty(t, body)
		return
	}
	require.True(t, strings.HasPrefix(string(body), "<html>"), "%q", body)
	require.Len(t, body, int(resp.ContentLength))
}

func TestRoundTripperRespondsWithAnErrorPage(t *testing.T) {
	for _, method := range []string{http.MethodPost, http.MethodHead} {
		h := start(t)
		h.inject("api "+method+" /events", func(func() error) error { return core.ErrUnavailable })
		req, err := http.NewRequestWithContext(t.Context(), method, "http://api.invalid/events", nil)
		require.NoError(t, err)
		resp, err := external.RoundTripper(h.p, "api", unreachable{}).RoundTrip(req)
		require.NoError(t, err)
		require.Equal(t, http.StatusServiceUnavailable, resp.StatusCode)
		requireErrorPage(t, resp)
	}
}

type unreachable struct{}

func (unreachable) RoundTrip(*http.Request) (*http.Response, error) { return nil, io.ErrClosedPipe }
