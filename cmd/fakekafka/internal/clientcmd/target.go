package clientcmd

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core"
)

// bootstrapVariable has the addresses that a Kafka client is given.
const bootstrapVariable = "KAFKA_BOOTSTRAP_SERVERS"

const addressAdvice = `pass the URL that it printed after "web page and HTTP API" to -http`

// target holds the flags that select a running fakekafka.
type target struct{ address, token string }

func (t *target) register(fs *flag.FlagSet) {
	fs.Func("http", "`URL`, address or port of the broker's web page and HTTP API (default $"+core.URLVariable+", or the default address)", func(value string) error {
		t.address = value
		_, _, err := parseAddress(value) // an empty value must not select another broker
		return err
	})
	fs.StringVar(&t.token, "http-token", "", "`token` of the HTTP API (default: the one in the URL, or $"+core.TokenVariable+")")
}

// parseAddress accepts a port, HOST:PORT, or the URL of the web page with or without its token.
func parseAddress(text string) (base, token string, err error) {
	text = strings.TrimSpace(text)
	if _, isPort := parseCount(text, 32); isPort {
		text = ":" + text
	}
	if strings.HasPrefix(text, ":") {
		text = "127.0.0.1" + text
	}
	if !strings.Contains(text, "://") {
		text = "http://" + text
	}
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" || u.Scheme != "http" && u.Scheme != "https" {
		return "", "", errors.New("expected a URL such as http://127.0.0.1:9780, HOST:PORT or a port")
	}
	fragment, _ := url.ParseQuery(u.EscapedFragment())
	return u.Scheme + "://" + u.Host + strings.TrimSuffix(u.EscapedPath(), "/"), fragment.Get("token"), nil
}

// connect finds the HTTP API and checks that it belongs to the intended broker.
func (t *target) connect(ctx context.Context, env Env) (*client, error) {
	chosen := cmp.Or(t.address, env.Getenv(core.URLVariable))
	base, token, err := parseAddress(cmp.Or(chosen, env.DefaultAddr))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", core.URLVariable, err)
	}
	c := newClient(base, strings.TrimSpace(cmp.Or(t.token, token, env.Getenv(core.TokenVariable))))
	err = c.call(ctx, http.MethodGet, "cluster?for=page", nil, &c.cluster)
	var dial *net.OpError
	switch status := statusOf(err); {
	case errors.As(err, &dial) && dial.Op == "dial":
		return nil, fmt.Errorf("no fakekafka is running at %s (%w); start one, or if its page is elsewhere, %s", base, dial.Err, addressAdvice)
	case status == http.StatusUnauthorized:
		return nil, fmt.Errorf("the fakekafka at %s needs its HTTP token, and it is missing or wrong; %s, or set -http-token or %s", base, addressAdvice, core.TokenVariable)
	case status == http.StatusForbidden:
		return nil, fmt.Errorf("%s: %w", base, err)
	case err != nil || len(c.cluster.Brokers) == 0:
		return nil, fmt.Errorf("%s does not respond as fakekafka's HTTP API, which is not on the Kafka port; %s", base, addressAdvice)
	}
	if chosen == "" {
		if err := c.checkDefault(ctx, env); err != nil {
			c.http.CloseIdleConnections()
			return nil, err
		}
	}
	return c, nil
}

// cluster is the response of GET cluster.
type cluster struct {
	Brokers           []string `json:"brokers"`
	Addresses         []string `json:"addresses"`
	BoundAddresses    []string `json:"bound_addresses"`
	AutoCreateTopics  bool     `json:"auto_create_topics"`
	DefaultPartitions int32    `json:"default_partitions"`
	StartedAt         string   `json:"started_at"` // changes with each reset
}
