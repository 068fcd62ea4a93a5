package cmdline

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
)

func TestCutSecret(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ flag, public, secret string }{
		{"user", "SCRAM-SHA-256=alice:", "a:b=c"},
		{"oauth-token", "alice:", "t"},
		{"schema-registry-user", "alice:", "p"},
		{"http-token", "", "a:b"},
		{"config", "ssl.key.password=", "a=b"},
		{"config", "listener.name.a.plain.sasl.jaas.config=", `Module required user_alice="p";`},
		{"config", "ssl.key.password=", ""},
		{"config", "num.partitions=3", ""},
		{"topic", "orders:3", ""},
	} {
		public, secret := Given{Name: c.flag, Value: c.public + c.secret}.CutSecret()
		require.Equal(t, [2]string{c.public, c.secret}, [2]string{public, secret})
	}
}

func TestSecretsIncludeThePasswordsOfALoginModule(t *testing.T) {
	t.Parallel()
	f := Flags{Given: []Given{{Name: "config", Value: `listener.name.a.plain.sasl.jaas.config=Module required password="own" user_alice="horse";`}}}
	require.Equal(t, "alice [hidden] [hidden]", f.Secrets(clusterspec.Spec{}).Hide("alice horse own"))
}
