package adaptertest

import (
	"context"
	"testing"
	"time"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// start allows for a busy machine. No test here depends on a wait that times out.
func start(t *testing.T, opts ...fk.Option) *fk.Cluster {
	t.Helper()
	return fk.Start(t, append(opts, fk.Topic("orders", 1), fk.WaitLimit(time.Minute))...)
}

func parallel(t *testing.T, name string, test func(t *testing.T)) {
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		test(t)
	})
}

// TestSecurity connects with each kind of listener. ACLs admit only the expected principal.
func (cl Client) TestSecurity(t *testing.T) {
	alice, bob := fk.User("alice", `s"e,c=r\et`), fk.User("bob", "other")
	only := func(mechanism string) fk.Option { return fk.Config("sasl.enabled.mechanisms", mechanism) }
	for name, tc := range map[string]struct {
		cluster         []fk.Option
		user, principal string
	}{
		"TLS":                {[]fk.Option{fk.TLS(nil)}, "", "ANONYMOUS"},
		"mutual TLS":         {[]fk.Option{fk.MutualTLS(), fk.InMemoryNetwork()}, "", "CN=client"},
		"named certificate":  {[]fk.Option{fk.MutualTLS()}, "carol", "CN=carol"},
		"PLAIN":              {[]fk.Option{alice}, "", "alice"},
		"named user and TLS": {[]fk.Option{alice, bob, fk.TLS(nil)}, "bob", "bob"},
		"SCRAM-SHA-256":      {[]fk.Option{alice, only("SCRAM-SHA-256")}, "", "alice"},
		"SCRAM-SHA-512":      {[]fk.Option{alice, only("SCRAM-SHA-512"), fk.InMemoryNetwork()}, "", "alice"},
		"OAUTHBEARER":        {[]fk.Option{fk.OAuthBearer(nil)}, "carol", "carol"},
	} {
		parallel(t, name, func(t *testing.T) {
			k := start(t, append(tc.cluster, fk.ACLs(), fk.SuperUsers("User:"+tc.principal))...)
			var opts []fk.ClientOption
			if tc.user != "" {
				opts = append(opts, fk.AsUser(tc.user))
			}
			cl.RoundTrip(t, k, opts...)
		})
	}
}

// TestTargets connects to scopes, processes and a cluster with a data directory.
func (cl Client) TestTargets(t *testing.T) {
	parallel(t, "scopes", func(t *testing.T) {
		k := start(t, fk.User("alice", "secret"))
		for _, name := range []string{"first", "second"} {
			parallel(t, name, func(t *testing.T) { cl.RoundTrip(t, k.Scope(t, fk.Topic("orders", 1))) })
		}
	})
	parallel(t, "process", func(t *testing.T) {
		cl.restartProcess(t, start(t, fk.TLS(nil), fk.User("alice", "secret")))
	})
	parallel(t, "process in a scope in memory", func(t *testing.T) {
		cl.restartProcess(t, start(t, fk.InMemoryNetwork()).Scope(t, fk.Topic("orders", 1)))
	})
	parallel(t, "data directory", func(t *testing.T) {
		dir := t.TempDir()
		for want := range int64(2) {
			k := start(t, fk.DataDir(dir))
			cl.RoundTrip(t, k)
			k.Group("billing").RequireCommitted(t, "orders", 0, want+1)
			k.Close()
		}
	})
}

func (cl Client) restartProcess(t *testing.T, k *fk.Cluster) {
	app := k.Go("app", func(ctx context.Context, p *fk.Process) error {
		c := To(k, "worker")
		c.Target = p
		return cl.Consume(ctx, c, func(string) {})
	})
	for n := range int64(2) {
		Must(t, app.Restart())
		k.Topic("orders").Produce(fk.V("order"))
		k.Group("billing").AwaitCommitted(t, "orders", 0, n+1)
		k.Group("billing").RequireOwner(t, "orders", 0, "app")
	}
}

// TestSlowBroker checks that short timers do not become timeouts.
func (cl Client) TestSlowBroker(t *testing.T) {
	k := start(t)
	k.On(fk.Fetch).Delay(30 * time.Millisecond)
	k.On(fk.Heartbeat).Delay(30 * time.Millisecond)
	cl.Join(t, To(k, "worker"))
	k.Topic("orders").Produce(fk.V("order"))
	k.Group("billing").AwaitCommitted(t, "orders", 0, 1)
	k.Requests(fk.Heartbeat).AwaitCount(t, 2)
}
