package listener

import (
	"testing"

	"github.com/stretchr/testify/require"
)

type config = map[string]string

func TestDefaultListenerFollowsOptions(t *testing.T) {
	for want, o := range map[Protocol]Options{Plaintext: {}, SSL: {TLS: true}, SASLPlaintext: {SASL: true}, SASLSSL: {TLS: true, SASL: true}} {
		got, err := Resolve(o)
		require.NoError(t, err)
		require.Equal(t, []Listener{{Name: string(want), Protocol: want, Bind: Addr{"127.0.0.1", 0}}}, got)
	}
}

func TestComposeFileSettings(t *testing.T) {
	got, err := Resolve(Options{Brokers: 3, Config: config{
		"listeners":                      "internal://:29092, QUORUM://:29093,\n PLAINTEXT_HOST://[::1]:9092,",
		"advertised.listeners":           "INTERNAL://kafka:29092,PLAINTEXT_HOST://localhost:19092,QUORUM://kafka:29093",
		"listener.security.protocol.map": "QUORUM:PLAINTEXT, Internal:sasl_ssl,PLAINTEXT_HOST:PLAINTEXT",
		"controller.listener.names":      "quorum",
	}})
	require.NoError(t, err)
	require.Equal(t, []Listener{
		{"INTERNAL", SASLSSL, Addr{"", 29092}, Addr{"kafka", 29092}, 0, ""},
		{"PLAINTEXT_HOST", Plaintext, Addr{"::1", 9092}, Addr{"localhost", 19092}, 0, "INTERNAL"},
	}, got)
	require.Equal(t, "[::1]:9094", got[1].ForBroker(2).Bind.String())
	require.Equal(t, "localhost:19094", got[1].ForBroker(2).Endpoint().String())
}

func TestBrokersSkipThePortsOfOtherListeners(t *testing.T) {
	for listeners, want := range map[string][][]int32{
		"PLAINTEXT://:9092,SSL://:9093":                  {{9092, 9094, 9096}, {9093, 9095, 9097}},
		"PLAINTEXT://:9092,SSL://:9094":                  {{9092, 9095, 9098}, {9094, 9097, 9100}},
		"PLAINTEXT://:9092,SSL://:9095":                  {{9092, 9093, 9094}, {9095, 9096, 9097}},
		"PLAINTEXT://a:9092,SSL://b:9093":                {{9092, 9093, 9094}, {9093, 9094, 9095}},
		"PLAINTEXT://:9093,SSL://:9092,SASL_SSL://:9094": {{9093, 9096, 9099}, {9092, 9095, 9098}, {9094, 9097, 9100}},
	} {
		got, err := Resolve(Options{Brokers: 3, Config: config{"listeners": listeners}})
		require.NoError(t, err)
		for i, l := range got {
			require.Equal(t, want[i], []int32{l.ForBroker(0).Bind.Port, l.ForBroker(1).Bind.Port, l.ForBroker(2).Bind.Port}, listeners)
		}
	}
}

func TestEndpoint(t *testing.T) {
	for advertise, want := range map[string]Endpoint{
		"":        {Addr{"127.0.0.1", 7}, true},
		":8":      {Addr{"127.0.0.1", 8}, true},
		"kafka":   {Addr{"kafka", 7}, false},
		"kafka:8": {Addr{"kafka", 8}, false},
		"::1":     {Addr{"::1", 7}, false},
		"[::1]:8": {Addr{"::1", 8}, false},
	} {
		got, err := Resolve(Options{Listen: ":7", Advertise: advertise, Config: config{"listeners": "PLAINTEXT://overridden:1"}})
		require.NoError(t, err)
		require.Equal(t, want, got[0].Endpoint(), advertise)
	}
}

func TestResolveRejects(t *testing.T) {
	for want, o := range map[string]Options{
		"is not NAME://HOST:PORT":    {Config: config{"listeners": "localhost:9092"}},
		"no listener for clients":    {Config: config{"listeners": "CONTROLLER://:9093"}},
		"has no security protocol":   {Config: config{"listeners": "A://:1"}},
		"not a number from 0":        {Config: config{"listeners": "SSL://:65536"}},
		"need the same port":         {Brokers: 2, Config: config{"listeners": "SSL://:1,PLAINTEXT://a:1"}},
		"is not NAME:PROTOCOL":       {Config: config{"listener.security.protocol.map": "A"}},
		"is not a security protocol": {Named: []Spec{{Name: "A", Protocol: "TLS"}}},
		`no listener "A"`:            {Config: config{"advertised.listeners": "A://a:1"}},
		"cannot connect to 0.0.0.0":  {Config: config{"advertised.listeners": "PLAINTEXT://0.0.0.0:1"}},
		"PLAINTEXT is given twice":   {Config: config{"advertised.listeners": "PLAINTEXT://a:1,PLAINTEXT://b:1"}},
		"A is given twice":           {Named: []Spec{{Name: "A"}, {Name: "a"}}},
		"consists of letters":        {Named: []Spec{{Name: "a b"}}},
		"ports up to 65536":          {Brokers: 2, Advertise: "a:65535"},
		"with or without a port":     {Advertise: "PLAINTEXT://a:1"},
		"TLS is set up, but":         {TLS: true, Named: []Spec{{Name: "PLAINTEXT"}}},
		"SASL is set up, but":        {SASL: true, Named: []Spec{{Name: "SSL"}}},
		"the limit is 64":            {Named: make([]Spec, 65)},
	} {
		_, err := Resolve(o)
		require.ErrorContains(t, err, want)
	}
}

func TestDiagnoseFrame(t *testing.T) {
	hello := [4]byte{0x16, 3, 1, 5}
	require.Contains(t, Listener{}.DiagnoseFrame(hello), "fakekafka.TLS(nil)")
	require.Contains(t, Listener{Protocol: SSL}.DiagnoseFrame(hello), "TLS inside TLS")
	require.Contains(t, Listener{}.DiagnoseFrame([4]byte([]byte("GET "))), "HTTP")
	require.Empty(t, Listener{}.DiagnoseFrame([4]byte{0x7f}))
}

func FuzzResolve(f *testing.F) {
	f.Add("A://:1,SSL://[::1]:9", "A://kafka:2", "A:SASL_SSL", "::1")
	f.Fuzz(func(t *testing.T, listeners, advertised, protocols, advertise string) {
		got, err := Resolve(Options{Brokers: 3, Advertise: advertise, Config: config{
			"listeners": listeners, "advertised.listeners": advertised, "listener.security.protocol.map": protocols,
		}})
		if err != nil {
			return
		}
		require.NotEmpty(t, got)
		for _, l := range got {
			want := l.ForBroker(2).Endpoint().Addr
			again, err := ParseAddr(want.String())
			require.NoError(t, err)
			require.Equal(t, want, again)
		}
	})
}

func TestDeclared(t *testing.T) {
	specs, err := Declared(map[string]string{
		"listeners":                      "in://:1, SSL://$(host):2,PLAINTEXT://:3,CONTROLLER://:4,OTHER://:5",
		"advertised.listeners":           "nonsense,IN://kafka:_{PORT}",
		"listener.security.protocol.map": "IN:sasl_ssl,PLAINTEXT:nonsense",
	})
	require.NoError(t, err)
	require.Equal(t, []Spec{{"IN", "SASL_SSL", ":1", "kafka:_{PORT}"}, {"SSL", "SSL", "$(host):2", ""}, {"PLAINTEXT", "", ":3", ""}, {"OTHER", "", ":5", ""}}, specs)
	_, err = Declared(map[string]string{"listeners": "localhost:9092"})
	require.ErrorContains(t, err, "NAME://HOST:PORT")
}
