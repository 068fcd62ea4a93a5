package fakekafka_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestClientConfigRejectsInvalidCalls(t *testing.T) {
	t.Parallel()
	users := []fk.Option{fk.User("alice", "a"), fk.User("bob", "b")}
	for want, tc := range map[string]struct {
		cluster []fk.Option
		id      string
		opt     fk.ClientOption
	}{
		"select one with the option fakekafka.AsUser": {users, "a", nil},
		`there is no user "eve"`:                      {users, "a", fk.AsUser("eve")},
		"the name is empty":                           {users, "a", fk.AsUser("")},
		"neither SASL nor client certificates":        {nil, "a", fk.AsUser("alice")},
		"must have 1 to":                              {nil, "", nil},
		"to 32767 bytes":                              {nil, strings.Repeat("a", 1<<15), nil},
	} {
		failures := faketb.New(t)
		c := fk.Start(failures, tc.cluster...).ClientConfig(tc.id, tc.opt)
		_, err := c.Dial(t.Context(), "tcp", c.Addrs[0])
		require.ErrorContains(t, err, want)
		require.Contains(t, failures.Errors(), want)
		failures.End()
	}
}

func TestClientConfigUsesCurrentPassword(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.User("alice", "old"))
	k.User("alice").SetPassword("new")
	require.Equal(t, "new", k.ClientConfig("a").Password)
}

func TestClientPropertiesReplaceConnectionSettings(t *testing.T) {
	t.Parallel()
	k := fk.Start(t)
	app := map[string]string{
		"bootstrap.servers": "kafka.invalid:9093", "security.protocol": "SASL_SSL", "sasl.mechanism": "GSSAPI",
		"ssl.key.password": "secret", "acks": "1",
	}
	want := map[string]string{"bootstrap.servers": k.Bootstrap(), "client.id": "a", "security.protocol": "PLAINTEXT", "acks": "1"}
	c := k.ClientConfig("a", fk.KeepTimers())
	require.Equal(t, want, c.Librdkafka(app))
	require.Equal(t, want, c.Java(app))
	require.Len(t, app, 5)
}

func TestClientPropertiesOnlyShortenTimers(t *testing.T) {
	t.Parallel()
	c := fk.Start(t).ClientConfig("a")
	app := map[string]string{"group.id": "billing", "auto.commit.interval.ms": "0", "heartbeat.interval.ms": "3s"}
	for _, p := range []map[string]string{c.Librdkafka(app), c.Java(app)} {
		require.Subset(t, p, app)
		for key := range p {
			require.NotRegexp(t, "retr|backoff", key)
		}
	}
	app["heartbeat.interval.ms"] = "1000"
	timers := map[string]string{"heartbeat.interval.ms": "100", "fetch.wait.max.ms": "5"}
	require.Subset(t, c.Librdkafka(app), timers)
}

func TestClientPropertiesKeepAHeartbeatIntervalThatLetsTheSessionExpire(t *testing.T) {
	t.Parallel()
	c := fk.Start(t).ClientConfig("a")
	for _, tc := range []struct{ interval, session, want string }{
		{"45000", "", "45000"},
		{"10000", "10000", "10000"},
		{"44000", "", "100"},
		{"3000", "1000", "100"}, // the test has shortened only the session
		{"10000", "2000", "100"},
		{"6000", "6000", "6000"},
	} {
		app := map[string]string{"group.id": "billing", "heartbeat.interval.ms": tc.interval}
		if tc.session != "" {
			app["session.timeout.ms"] = tc.session
		}
		require.Equal(t, tc.want, c.Librdkafka(app)["heartbeat.interval.ms"], app)
		require.Equal(t, tc.want, c.Java(app)["heartbeat.interval.ms"], app)
	}
}

func TestClientPropertiesCommitEvery100Milliseconds(t *testing.T) {
	t.Parallel()
	c, app := fk.Start(t).ClientConfig("a"), map[string]string{"group.id": "billing"}
	require.Equal(t, "100", c.Librdkafka(app)["auto.commit.interval.ms"])
	require.Equal(t, "100", c.Java(app)["auto.commit.interval.ms"])
}

func TestClientPropertiesKeepBatching(t *testing.T) {
	t.Parallel()
	c := fk.Start(t).ClientConfig("a")
	for _, app := range []map[string]string{nil, {"acks": "1"}, {"linger.ms": "2000"}, {"queue.buffering.max.ms": "2000"}} {
		for _, p := range []map[string]string{c.Librdkafka(app), c.Java(app)} {
			require.Equal(t, app["linger.ms"], p["linger.ms"])
			require.Equal(t, app["queue.buffering.max.ms"], p["queue.buffering.max.ms"])
		}
	}
}

// Java 4.3.1 and librdkafka throw an error for a heartbeat interval with any of these settings.
func TestClientPropertiesOmitARejectedHeartbeatInterval(t *testing.T) {
	t.Parallel()
	c := fk.Start(t).ClientConfig("a")
	for key, value := range map[string]string{
		"share.acknowledgement.mode": "implicit",
		"share.acquire.mode":         "record_limit",
		"group.protocol":             "CONSUMER ", // Java trims the values of a properties file
	} {
		app := map[string]string{"group.id": "billing", key: value}
		require.NotContains(t, c.Java(app), "heartbeat.interval.ms", key)
		require.NotContains(t, c.Librdkafka(app), "heartbeat.interval.ms", key)
	}
	require.Equal(t, "100", c.Java(map[string]string{"group.id": "billing"})["heartbeat.interval.ms"])
}

func TestClientPropertiesKeepTokenForValidator(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.OAuthBearer(func(string, map[string]string) (string, time.Time, error) { return "a", time.Time{}, nil }))
	p := k.ClientConfig("a").Java(map[string]string{"sasl.mechanism": "OAUTHBEARER", "sasl.jaas.config": "own"})
	require.Equal(t, []string{"SASL_PLAINTEXT", "OAUTHBEARER", "own"}, []string{p["security.protocol"], p["sasl.mechanism"], p["sasl.jaas.config"]})
}

func TestClientPropertiesNeedSockets(t *testing.T) {
	t.Parallel()
	failures := faketb.New(t)
	fk.Start(failures, fk.InMemoryNetwork()).ClientConfig("a").Librdkafka(nil)
	require.Contains(t, failures.Errors(), "cannot reach an in-memory network")
	failures.End()
}
