package authn

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestParseCredentials(t *testing.T) {
	for written, want := range map[string]string{`p]w`: `p]w`, `[x]y9`: `[x]y9`, `ab"`: `ab"`, `"a"b"`: `a"b`, `"a,b"`: `a,b`, `a=b`: `a=b`} {
		got := ParseCredentials("SCRAM-SHA-256=[password="+written+",name=ann]", "")
		require.Equal(t, []Account{{"SCRAM-SHA-256", "ann", want}}, got)
	}
	require.Equal(t, []Account{{"SCRAM-SHA-256", "bob", "1"}, {"SCRAM-SHA-512", "bob", "2"}},
		ParseCredentials("SCRAM-SHA-256=[iterations=8192,password=1],SCRAM-SHA-512=[password=2],producer_byte_rate=9", "bob"))
	for _, list := range []string{"", "PLAIN=[password=1]", "SCRAM-SHA-256=[password=p,w]", "SCRAM-SHA-256=[password=p,iterations=1]"} {
		require.Nil(t, ParseCredentials(list, "bob"), list)
	}
}
