package clienttests

import (
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// propertiesCase is a cluster whose ACLs admit only the principal that the properties must log in as.
type propertiesCase struct {
	k        *fakekafka.Cluster
	protocol string
}

func propertiesCases(t *testing.T) map[string]propertiesCase {
	alice := fakekafka.User("alice", `s"e cr\et`)
	start := func(protocol, principal string, opts ...fakekafka.Option) propertiesCase {
		opts = append(opts, fakekafka.Topic("orders", 1), fakekafka.WaitLimit(time.Minute), fakekafka.ACLs(), fakekafka.SuperUsers("User:"+principal))
		return propertiesCase{fakekafka.Start(t, opts...), protocol}
	}
	return map[string]propertiesCase{
		"KIP-848":       start("consumer", "ANONYMOUS"),
		"mutual TLS":    start("classic", "CN=client", fakekafka.MutualTLS()),
		"PLAIN and TLS": start("classic", "alice", alice, fakekafka.TLS(nil)),
		"SCRAM":         start("classic", "alice", alice, fakekafka.Config("sasl.enabled.mechanisms", "SCRAM-SHA-512")),
		"OAUTHBEARER":   start("classic", "client", fakekafka.OAuthBearer(nil)),
	}
}

func (c propertiesCase) consumer() map[string]string {
	return map[string]string{"group.id": "billing", "group.protocol": c.protocol, "auto.offset.reset": "earliest"}
}

func TestPropertiesJava(t *testing.T) {
	t.Parallel()
	_, path := compiled(t, "RoundTrip")
	args := []string{"-XX:TieredStopAtLevel=1", "-Xmx256m", "-cp", path, "RoundTrip", "orders"}
	cases := propertiesCases(t)
	for _, c := range cases {
		for key, value := range c.k.ClientConfig("worker").Java(c.consumer()) {
			args = append(args, key+"="+value)
		}
		args = append(args, "--")
	}
	out, err := exec.CommandContext(t.Context(), "java", args...).CombinedOutput()
	require.NoError(t, err, "%s", out)
	for _, c := range cases {
		c.k.Group("billing").RequireCommitted(t, "orders", 0, 1)
	}
}
