package web

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

func TestOtherSitesAreRejected(t *testing.T) {
	t.Parallel()
	b := start(t)
	for _, header := range []string{
		"Host: site.invalid", "Host: localhost.site.invalid", "Host: 127.0.0.1.site.invalid",
		"Origin: http://site.invalid", "Origin: null", "Origin: http://127.0.0.1:1", "Sec-Fetch-Site: cross-site", "Sec-Fetch-Site: same-site",
	} {
		b.send(403, "GET", "topics", "", header)
		b.send(403, "POST", "topics", `{"name":"t"}`, header)
	}
	for _, contentType := range []string{"", "text/plain", "application/x-www-form-urlencoded", "text/plain; application/json"} {
		b.send(415, "POST", "topics", `{"name":"t"}`, "Content-Type: "+contentType)
	}
	b.send(413, "POST", "topics", `{"name":"t"}`+strings.Repeat(" ", 8<<20))
	require.Equal(t, "[]", b.get("topics", "topics"))

	b.send(200, "GET", "/", "", "Sec-Fetch-Site: cross-site") // a link to the page
	b.send(200, "GET", "topics", "", "Host: [::1]:80")
	b.send(200, "POST", "topics", `{"name":"t"}`, "Host: localhost:1", "Origin: http://localhost:1", "Content-Type: application/json; charset=utf-8")
}

func requireToken(t *testing.T, b *broker) {
	t.Helper()
	require.NotEmpty(t, b.token)
	for path, item := range specification.Paths.Map() {
		for method, operation := range item.Operations() {
			if operation.Security == nil {
				b.send(401, method, strings.NewReplacer("{", "", "}", "").Replace(path), "", "Authorization: ")
			}
		}
	}
	b.send(401, "GET", "topics", "", "Authorization: Bearer x"+b.token)
	b.send(403, "GET", "topics", "", "Origin: http://site.invalid")
	b.send(200, "GET", "topics", "", "Host: kafka:9780")
	b.send(200, "GET", "/healthz", "", "Authorization: ")
}

func TestTokenBeyondLoopback(t *testing.T) {
	t.Parallel()
	requireToken(t, launch(t, "-http", ":0"))
}

func TestOwnTokenIsNotPrinted(t *testing.T) {
	t.Setenv("FAKEKAFKA_HTTP_TOKEN", "from-env")
	for token, b := range map[string]*broker{"from-env": start(t), "from-flag": start(t, "-http-token", "from-flag")} {
		require.Equal(t, b.url, b.pageURL)
		b.token = token
		requireToken(t, b)
	}
}

func TestHTTPFlag(t *testing.T) {
	t.Parallel()
	first, second := launch(t), launch(t) // the default port is taken for the second
	for _, b := range []*broker{first, second, launch(t, "-http", "0")} {
		require.Regexp(t, `^http://127\.0\.0\.1:\d+$`, b.pageURL)
		require.Equal(t, b.bootstrap, b.get("cluster", "brokers.0"))
	}
	require.Empty(t, launch(t, "-http", "off").url)

	for addr, message := range map[string]string{second.url: "bind", "no": "or off"} {
		out, err := exec.Command(binary.Path(t), "-listen", "127.0.0.1:0", "-http", addr).CombinedOutput()
		require.Error(t, err)
		require.Contains(t, string(out), message)
		require.NotContains(t, string(out), "ready on")
	}
}

func TestTokenWhenTheBrokerRequiresAuthentication(t *testing.T) {
	t.Parallel()
	requireToken(t, start(t, "-user", "alice:secret"))
}
