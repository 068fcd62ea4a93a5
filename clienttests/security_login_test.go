package clienttests

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	segmentioplain "github.com/segmentio/kafka-go/sasl/plain"
	segmentioscram "github.com/segmentio/kafka-go/sasl/scram"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
	xdg "github.com/xdg-go/scram"

	"github.com/fakekafka/fakekafka/fakekafka"
)

const (
	loginTopic      = "logins"
	delegationToken = "delegation token"
)

// login is how a client connects. With OAUTHBEARER it sends an unsigned JWT for the user.
type login struct {
	addr                      string
	protocol                  fakekafka.SecurityProtocol
	tls                       *tls.Config
	files                     fakekafka.TLSFiles
	mechanism, user, password string
	token                     bool // user and password are a delegation token
}

func (l login) jwt() string {
	encode := base64.RawURLEncoding.EncodeToString
	return encode([]byte(`{"alg":"none"}`)) + "." + encode(fmt.Appendf(nil, `{"sub":%q}`, l.user)) + "."
}

func onlyAlice(token string, _ map[string]string) (string, time.Time, error) {
	claims, err := base64.RawURLEncoding.DecodeString(strings.Split(token, ".")[1])
	if err != nil || !strings.Contains(string(claims), `"alice"`) {
		return "", time.Time{}, errors.New("not alice")
	}
	return "alice", time.Now().Add(time.Hour), nil
}

func newLogin(t *testing.T, opts ...fakekafka.Option) (*fakekafka.Cluster, login) {
	k := fakekafka.Start(t, append(opts, fakekafka.Topic(loginTopic, 1), fakekafka.Config("connection.failed.authentication.delay.ms", "0"))...)
	l := login{addr: k.Bootstrap(), protocol: k.Listeners()[0].Protocol}
	if l.protocol == fakekafka.SSL || l.protocol == fakekafka.SASLSSL {
		l.tls = k.ClientTLS()
		l.files, _ = k.WriteTLSFiles(t.TempDir(), "client")
	}
	return k, l
}

// testLogins checks that send delivers one record with good credentials and none with bad ones.
func testLogins(t *testing.T, send func(context.Context, login) error, unsupported ...string) {
	check := func(t *testing.T, k *fakekafka.Cluster, l login, wantError string) {
		t.Helper()
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		defer cancel()
		want := len(k.Topic(loginTopic).Records())
		if err := send(ctx, l); wantError == "" {
			require.NoError(t, err)
			want++
		} else {
			require.Error(t, err)
			require.NoError(t, ctx.Err())
			require.Regexp(t, "(?i)"+wantError, err.Error())
		}
		require.Len(t, k.Topic(loginTopic).Records(), want)
	}
	t.Run("TLS", func(t *testing.T) {
		k, l := newLogin(t, fakekafka.TLS(nil))
		k.ExpireCertificate()
		// librdkafka omits "handshake failed" if the certificate arrives within its first call of SSL_connect.
		check(t, k, l, "expired|handshake failed|certificate verify failed")
		k.RotateCertificate()
		check(t, k, l, "")
	})
	t.Run("mutual TLS", func(t *testing.T) {
		k, l := newLogin(t, fakekafka.MutualTLS())
		check(t, k, l, "")
		_, other := newLogin(t, fakekafka.MutualTLS())
		other.addr, other.tls.RootCAs, other.files.CA = l.addr, l.tls.RootCAs, l.files.CA
		check(t, k, other, "tls|ssl")
	})
	for _, mechanism := range []string{"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", delegationToken} {
		if slices.Contains(unsupported, mechanism) {
			continue
		}
		for _, protocol := range []string{"SASL_PLAINTEXT", "SASL_SSL"} {
			t.Run(protocol+" "+mechanism, func(t *testing.T) {
				k, l := newLogin(t, fakekafka.Listener(protocol, fakekafka.ListenerConfig{}), fakekafka.User("alice", "secret"),
					fakekafka.OAuthBearer(onlyAlice), fakekafka.Config("delegation.token.secret.key", "key"))
				l.mechanism, l.user, l.password = mechanism, "alice", "secret"
				if mechanism == delegationToken {
					l = tokenLogin(t, l)
				}
				check(t, k, l, "")
				if l.password = "wrong"; mechanism == "OAUTHBEARER" {
					l.user = "bob"
				}
				check(t, k, l, "authentication|oauth")
			})
		}
	}
	for _, version := range []string{"2.8", "3.9"} {
		t.Run("Kafka "+version, func(t *testing.T) {
			k, l := newLogin(t, fakekafka.Version(version), fakekafka.User("alice", "secret"), fakekafka.Config("node.id", "0"))
			l.mechanism, l.user, l.password = "PLAIN", "alice", "secret"
			check(t, k, l, "")
		})
	}
}

// tokenLogin exchanges a password for a delegation token.
func tokenLogin(t *testing.T, l login) login {
	l.mechanism = "SCRAM-SHA-512"
	token, err := kadm.NewClient(l.client(t)).CreateDelegationToken(t.Context(), kadm.CreateDelegationToken{})
	require.NoError(t, err)
	l.user, l.password, l.token = token.TokenID, base64.StdEncoding.EncodeToString(token.HMAC), true
	return l
}

func (l login) kgoOptions() []kgo.Opt {
	opts := []kgo.Opt{kgo.SeedBrokers(l.addr), kgo.DialTLSConfig(l.tls), kgo.DefaultProduceTopic(loginTopic)}
	auth := scram.Auth{User: l.user, Pass: l.password, IsToken: l.token}
	switch l.mechanism {
	case "PLAIN":
		return append(opts, kgo.SASL(plain.Auth{User: l.user, Pass: l.password}.AsMechanism()))
	case "SCRAM-SHA-256":
		return append(opts, kgo.SASL(auth.AsSha256Mechanism()))
	case "SCRAM-SHA-512":
		return append(opts, kgo.SASL(auth.AsSha512Mechanism()))
	case "OAUTHBEARER":
		return append(opts, kgo.SASL(oauth.Auth{Token: l.jwt()}.AsMechanism()))
	}
	return opts
}

func (l login) client(t *testing.T, opts ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(append(l.kgoOptions(), opts...)...)
	require.NoError(t, err)
	t.Cleanup(cl.Close)
	return cl
}

func TestLoginFranzGo(t *testing.T) {
	t.Parallel()
	testLogins(t, sendWithFranzGo)
}

func sendWithFranzGo(ctx context.Context, l login) error {
	cl, err := kgo.NewClient(l.kgoOptions()...)
	if err != nil {
		return err
	}
	defer cl.Close()
	if err := cl.Ping(ctx); err != nil {
		return err
	}
	return cl.ProduceSync(ctx, kgo.StringRecord("hello")).FirstErr()
}

// saramaSCRAM adapts a SCRAM client to sarama.
type saramaSCRAM struct {
	*xdg.ClientConversation
	hash xdg.HashGeneratorFcn
}

func (s *saramaSCRAM) Begin(user, password, authzID string) error {
	client, err := s.hash.NewClient(user, password, authzID)
	if err == nil {
		s.ClientConversation = client.NewConversation()
	}
	return err
}

// Token implements sarama.AccessTokenProvider.
func (l login) Token() (*sarama.AccessToken, error) { return &sarama.AccessToken{Token: l.jwt()}, nil }

func TestLoginSarama(t *testing.T) {
	t.Parallel()
	testLogins(t, func(_ context.Context, l login) error {
		c := sarama.NewConfig()
		c.Producer.Return.Successes, c.Metadata.Retry.Max = true, 0
		c.Net.TLS.Enable, c.Net.TLS.Config = l.tls != nil, l.tls
		s := &c.Net.SASL
		s.Enable, s.Mechanism, s.User, s.Password, s.TokenProvider = l.mechanism != "", sarama.SASLMechanism(l.mechanism), l.user, l.password, l
		s.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient {
			if l.mechanism == "SCRAM-SHA-256" {
				return &saramaSCRAM{hash: xdg.SHA256}
			}
			return &saramaSCRAM{hash: xdg.SHA512}
		}
		p, err := sarama.NewSyncProducer([]string{l.addr}, c)
		if err != nil {
			return err
		}
		defer p.Close()
		_, _, err = p.SendMessage(&sarama.ProducerMessage{Topic: loginTopic, Value: sarama.StringEncoder("hello")})
		return err
	}, delegationToken)
}

func TestLoginKafkaGo(t *testing.T) {
	t.Parallel()
	testLogins(t, func(ctx context.Context, l login) (err error) {
		transport := &kafka.Transport{TLS: l.tls}
		defer transport.CloseIdleConnections()
		switch l.mechanism {
		case "PLAIN":
			transport.SASL = segmentioplain.Mechanism{Username: l.user, Password: l.password}
		case "SCRAM-SHA-256":
			transport.SASL, err = segmentioscram.Mechanism(segmentioscram.SHA256, l.user, l.password)
		case "SCRAM-SHA-512":
			transport.SASL, err = segmentioscram.Mechanism(segmentioscram.SHA512, l.user, l.password)
		}
		if err != nil {
			return err
		}
		// Readers use the Dialer and writers the Transport. Each has its own SASL code.
		conn, err := (&kafka.Dialer{TLS: l.tls, SASLMechanism: transport.SASL}).DialLeader(ctx, "tcp", l.addr, loginTopic, 0)
		if err == nil {
			conn.Close()
		}
		w := &kafka.Writer{Addr: kafka.TCP(l.addr), Topic: loginTopic, Transport: transport, BatchSize: 1, RequiredAcks: kafka.RequireAll}
		defer w.Close()
		return errors.Join(err, w.WriteMessages(ctx, kafka.Message{Value: []byte("hello")}))
	}, "OAUTHBEARER", delegationToken)
}

func TestLoginJava(t *testing.T) {
	t.Parallel()
	_, path := compiled(t, "Login")
	cmd := exec.CommandContext(t.Context(), "java", "-XX:TieredStopAtLevel=1", "-Xmx256m", "-cp", path, "Login", loginTopic)
	in, err := cmd.StdinPipe()
	require.NoError(t, err)
	out, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() })
	results := bufio.NewScanner(out)
	send := func(settings []string) error {
		fmt.Fprintln(in, strings.Join(settings, "\t"))
		if !results.Scan() || results.Text() != "ok" {
			return errors.New("java: " + results.Text())
		}
		return nil
	}
	testLogins(t, func(_ context.Context, l login) error { return send(l.javaSettings()) })

	for version, oldProtocol := range map[string]bool{"2.8": true, "3.9": true, "4.0": false} {
		k, l := newLogin(t, fakekafka.Version(version))
		require.NoError(t, send(append(l.javaSettings(), "transactional.id=tx")), version)
		require.Equal(t, oldProtocol, k.Requests(fakekafka.AddPartitionsToTxn).Count() > 0, version)
	}
}

func (l login) javaSettings() []string {
	settings := []string{"bootstrap.servers=" + l.addr, "security.protocol=" + string(l.protocol)}
	if l.tls != nil {
		settings = append(settings, "ssl.truststore.type=PEM", "ssl.truststore.location="+l.files.CA,
			"ssl.keystore.type=PEM", "ssl.keystore.location="+l.files.Keystore)
	}
	module := fmt.Sprintf("scram.ScramLoginModule required username=%q password=%q tokenauth=%t;", l.user, l.password, l.token)
	switch l.mechanism {
	case "":
		return settings
	case "PLAIN":
		module = fmt.Sprintf("plain.PlainLoginModule required username=%q password=%q;", l.user, l.password)
	case "OAUTHBEARER":
		module = fmt.Sprintf("oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=%q;", l.user)
	}
	return append(settings, "sasl.mechanism="+l.mechanism, "sasl.jaas.config=org.apache.kafka.common.security."+module)
}
