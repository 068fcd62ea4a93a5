package stepname

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

// respOf returns an array or a push of bulk strings.
func respOf(kind string, words ...string) string {
	text := fmt.Sprintf("%s%d\r\n", kind, len(words))
	for _, word := range words {
		text += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
	}
	return text
}

func TestConversationWaitsForTheLastByteOfEachResponse(t *testing.T) {
	const (
		get, head  = "GET / HTTP/1.1\r\n\r\n", "HEAD / HTTP/1.1\r\n\r\n"
		ok         = "HTTP/1.1 200 OK\r\n"
		ping       = "*1\r\n$4\r\nPING\r\n"
		invalidate = ">2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\nk\r\n"
		startup    = "\x00\x00\x00\x09\x00\x03\x00\x00\x00"
		sync       = "S\x00\x00\x00\x04"
		ready      = "Z\x00\x00\x00\x05I"
	)
	for name, exchanges := range map[string][][2]string{
		"HTTP": {
			{get, ok + "Content-Length: 2\r\n\r\nhi"},
			{head, ok + "Content-Length: 2\r\n\r\n"},
			{get, ok + "Transfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\n\r\n"},
			{get, "HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n"},
		},
		"Redis": {
			{ping + ping, "+PONG\r\n:1\r\n"},
			{ping, "*3\r\n$4\r\n\r\n\x00\n\r\n$-1\r\n*0\r\n"},
			{ping, "|1\r\n+ttl\r\n:3\r\n%1\r\n+key\r\n$0\r\n\r\n"},
		},
		"Redis with pushes": {
			{ping, invalidate + "+PONG\r\n"},
			{ping + ping, "+PONG\r\n|1\r\n+a\r\n*1\r\n:1\r\n" + invalidate + "*1\r\n$7\r\nmessage\r\n"},
			{respOf("*", "SUBSCRIBE", "a", "b"), respOf(">", "subscribe", "a", "1") + respOf(">", "message", "a", "x") + respOf(">", "subscribe", "b", "2")},
			{respOf("*", "PSUBSCRIBE", "a", "b"), "-NOPERM\r\n"},
			{respOf("*", "UNSUBSCRIBE") + ping, respOf(">", "unsubscribe", "a", "1") + respOf(">", "unsubscribe", "b", "0") + "+PONG\r\n"},
		},
		"Redis with messages in RESP 2": {
			{respOf("*", "LRANGE", "l", "0", "1"), respOf("*", "message", "x")},
			{respOf("*", "subscribe", "a", "b"), respOf("*", "subscribe", "a", "1") + respOf("*", "subscribe", "b", "2")},
			{ping, respOf("*", "message", "a", "x") + respOf("*", "pong", "")},
		},
		"PostgreSQL": {
			{startup, "R\x00\x00\x00\x08\x00\x00\x00\x00" + ready},
			{"Q\x00\x00\x00\x05\x00", "N\x00\x00\x00\x0a" + ready + ready}, // the first is a notice's text
			{sync + sync, ready + ready},
		},
	} {
		var c Conversation
		for _, e := range exchanges {
			c.Request([]byte(e[0]))
			for i := range len(e[1]) {
				isWaiting, _ := c.Waiting()
				require.True(t, isWaiting, "%s after %q", name, e[1][:i])
				c.Response([]byte{e[1][i]})
			}
			isWaiting, isKnown := c.Waiting()
			require.True(t, isKnown && !isWaiting, "%s after %q", name, e[1])
		}
	}
}

func TestConversationInAnUnknownProtocolWaitsForTheFirstByte(t *testing.T) {
	for request, response := range map[string]string{
		"\x16\x03\x01":           "\x16",
		"GET / HTTP/1.1\r\n\r\n": "HTTP/1.1 101 Switching Protocols\r\n",
	} {
		var c Conversation
		c.Request([]byte(request))
		isWaiting, _ := c.Waiting()
		require.True(t, isWaiting)
		c.Response([]byte(response))
		isWaiting, isKnown := c.Waiting()
		require.False(t, isWaiting || isKnown)
	}
}

func FuzzConversation(f *testing.F) {
	f.Add("*1\r\n$4\r\nPING\r\n", "%4611686018427387903\r\n\r\n$1\r\n")
	f.Add(respOf("*", "SUBSCRIBE", "a"), ">1\r\n$0\r\n\r\n"+respOf(">", "subscribe"))
	f.Add("GET / HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\nx")
	f.Add("\x00\x00\x00\x09\x00\x03\x00\x00\x00", "Z\x00\x00\x00\x00Z")
	f.Fuzz(func(t *testing.T, request, response string) {
		var c Conversation
		c.Request([]byte(request))
		c.Response([]byte(response))
		require.LessOrEqual(t, len(c.responses.piece), maxHead)
	})
}
