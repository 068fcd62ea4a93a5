//go:build long || e2e

package cli

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
)

// stores returns a folder with files from keytool and openssl.
func stores() string { return testcache.Input("../../internal/security/keystore/testdata/") }

// trustingTestCA returns a client configuration with the certificates of the given users.
func trustingTestCA(t *testing.T, users ...string) *tls.Config {
	ca, err := os.ReadFile(stores() + "ca.pem")
	require.NoError(t, err)
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(ca)
	for _, user := range users {
		cert, err := tls.LoadX509KeyPair(stores()+user+".pem", stores()+user+".key")
		require.NoError(t, err)
		config.Certificates = append(config.Certificates, cert)
	}
	return config
}

func TestPropertiesWithStoresAndJAASFile(t *testing.T) {
	t.Parallel()
	jaas := writeFile(t, "jaas.conf", `KafkaServer {
		org.apache.kafka.common.security.plain.PlainLoginModule required user_app="app-secret";
		org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="admin-secret";
	};`)
	file := writeFile(t, "server.properties", `==========
		listeners=SASL_SSL://127.0.0.1:0
		sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512
		ssl.keystore.location=`+stores()+`old.keystore.jks
		ssl.keystore.password=store-secret
		ssl.key.password=key-secret
		authorizer.class.name=kafka.security.auth.SimpleAclAuthorizer
		super.users=User:admin`)
	p := startChild(t, []string{"KAFKA_OPTS=-Djava.security.auth.login.config=" + jaas}, "-config-file", file, "-topic", "orders")
	secure := kgo.DialTLSConfig(trustingTestCA(t))
	admin := kgo.SASL(scram.Auth{User: "admin", Pass: "admin-secret"}.AsSha512Mechanism())
	require.NoError(t, produce(t, p.client(secure, admin), "orders", "one"))
	consumeUntil(t, p.client(member("worker", "billing", "orders", secure, admin)...), "one")

	app := p.client(secure, kgo.SASL(plain.Auth{User: "app", Pass: "app-secret"}.AsMechanism()))
	require.ErrorIs(t, produce(t, app, "orders", "two"), kerr.TopicAuthorizationFailed)
	wrong := p.client(secure, kgo.SASL(plain.Auth{User: "app", Pass: "admin-secret"}.AsMechanism()))
	require.ErrorIs(t, wrong.Ping(limited(t)), kerr.SaslAuthenticationFailed)
	require.Zero(t, p.exitChild(0))
	require.NotContains(t, p.log(), "-secret")
	require.NotContains(t, p.log(), "ignored")
}

func TestMutualTLSFromBitnamiVariables(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(dir, "certs"), 0o700))
	for _, name := range []string{".keystore.jks", ".truststore.jks"} {
		data, err := os.ReadFile(stores() + "broker" + name)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, "certs", "kafka"+name), data, 0o600))
	}
	p := startChild(t, []string{
		"KAFKA_CFG_LISTENERS=SSL://:9092", "KAFKA_MOUNTED_CONF_DIR=" + dir,
		"KAFKA_CERTIFICATE_PASSWORD_FILE=" + writeFile(t, "password", "store-secret\n"),
		"KAFKA_CFG_AUTHORIZER_CLASS_NAME=kafka.security.authorizer.AclAuthorizer", "KAFKA_CFG_SUPER_USERS=User:CN=alice",
	}, "-env", "-topic", "orders")
	require.NoError(t, produce(t, p.client(kgo.DialTLSConfig(trustingTestCA(t, "alice"))), "orders", "one"))
	require.Error(t, p.client(kgo.DialTLSConfig(trustingTestCA(t))).Ping(limited(t)))
}

func TestEachListenerServesItsOwnStore(t *testing.T) {
	t.Parallel()
	p := start(t, "-config", "listeners=A://127.0.0.1:0,B://127.0.0.1:0", "-config", "listener.security.protocol.map=A:SSL,B:SSL",
		"-config", "ssl.keystore.location="+stores()+"openssl.p12", "-config", "ssl.keystore.password=store-secret",
		"-config", "listener.name.b.ssl.keystore.location="+stores()+"alice.p12")
	for _, want := range []string{"broker", "alice"} {
		line, err := p.stdout.ReadString('\n')
		require.NoError(t, err)
		conn, err := tls.Dial("tcp", strings.TrimSpace(line[strings.LastIndex(line, " "):]), trustingTestCA(t))
		require.NoError(t, err)
		require.Equal(t, want, conn.ConnectionState().PeerCertificates[0].Subject.CommonName)
		conn.Close()
	}
}

func TestMissingKeyStore(t *testing.T) {
	t.Parallel()
	file := writeFile(t, "server.properties", "listeners=SSL://:9093\nssl.keystore.location=missing.jks")
	start(t, "-config-file", file).await("WARN", "ssl.keystore.location (missing.jks)", "a generated certificate is served")
	compose := writeFile(t, "compose.yaml", `services: {k: {image: apache/kafka, environment: {KAFKA_LISTENERS: "SSL://:9093", KAFKA_SSL_KEYSTORE_LOCATION: /missing.jks}}}`)
	fails(t, 2, "/missing.jks is not mounted", "-compose", compose)
	fails(t, 2, "add -config ssl.keystore.location=", "-compose", compose)
	start(t, "-compose", compose, "-config", "ssl.keystore.location=")
	p := start(t, "-config-file", file, "-tls-cert", stores()+"broker.pem", "-tls-key", stores()+"broker.key")
	p.metadata(kgo.DialTLSConfig(trustingTestCA(t)))
}

func TestMissingJAASFile(t *testing.T) {
	t.Parallel()
	env := []string{"KAFKA_LISTENERS=SASL_PLAINTEXT://:9092", "KAFKA_OPTS=-Djava.security.auth.login.config=/missing.conf"}
	launch(t, command(t, env, "-env", "-http", "off", "-port", "0")).await("WARN", "ignored the JAAS file", "/missing.conf")
}

// The test follows the advice in each warning.
func TestAdviceForOneNodeOfACluster(t *testing.T) {
	t.Parallel()
	env := []string{"KAFKA_NODE_ID=2", "KAFKA_PROCESS_ROLES=broker,controller", "KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093,2@b:9093,3@c:9093"}
	args := []string{"-env", "-http", "off", "-port", "0"}
	p := launch(t, command(t, env, args...))
	for _, flag := range []string{"-brokers", "-listen"} {
		args = append(args, flag, regexp.MustCompile(flag + ` (\S+)`).FindStringSubmatch(p.await(flag + " "))[1])
	}
	p = launch(t, command(t, env, args...))
	if _, port, _ := net.SplitHostPort(p.addr); runtime.GOOS == "linux" { // where every 127.x address is local
		p.addr = "127.0.0.2:" + port
	}
	require.Len(t, p.metadata().Brokers, 3)
	p.kill()
	require.NotContains(t, p.log(), "-brokers")
	require.NotContains(t, p.log(), "-listen")
}

// An image's variables must not prevent a start if flags replace their files and addresses.
func TestFlagsOverrideImageVariables(t *testing.T) {
	t.Parallel()
	with := func(env string, args ...string) *process {
		return launch(t, command(t, strings.Split(env, "|"), append(args, "-env", "-http", "off", "-port", "0")...))
	}
	login := func(password string) kgo.Opt { return kgo.SASL(plain.Auth{User: "app", Pass: password}.AsMechanism()) }
	const (
		hostName = "KAFKA_ADVERTISED_HOST_NAME=localhost"
		onSASL   = "KAFKA_LISTENERS=SASL_PLAINTEXT://:9092|"
	)
	with(hostName).roundTrip()
	with(hostName, "-user", "app:new").roundTrip(login("new"))
	with(hostName, "-user", "app:new", "-listener", "OWN://127.0.0.1:0").roundTrip(login("new"))
	with("KAFKA_CFG_NUM_PARTITIONS=3", "-tls-cert", stores()+"broker.pem", "-tls-key", stores()+"broker.key").roundTrip(kgo.DialTLSConfig(trustingTestCA(t)))
	jaas := writeFile(t, "jaas.conf", `KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_app="old" user_b="b"; };`)
	with(onSASL+"KAFKA_OPTS=-Djava.security.auth.login.config="+jaas, "-user", "app:new").roundTrip(login("new"))
	with(onSASL + "KAFKA_CLIENT_USERS=app|KAFKA_CLIENT_PASSWORDS=two words").roundTrip(login("two words"))
	with(onSASL+"KAFKA_CLIENT_PASSWORDS_FILE=/missing|KAFKA_ZOOKEEPER_CONNECT_FILE=/missing", "-user", "app:new").roundTrip(login("new"))
	with("ALLOW_PLAINTEXT_LISTENER=yes|KAFKA_ADVERTISED_LISTENERS=A://localhost:0|KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=A:PLAINTEXT").roundTrip()
}

func TestAdvertisedHostName(t *testing.T) {
	t.Parallel()
	args := []string{"-env", "-http", "off", "-port", "0"}
	require.Equal(t, "kafka:29092", launch(t, command(t, []string{"KAFKA_ADVERTISED_HOST_NAME=kafka", "KAFKA_ADVERTISED_PORT=29092"}, args...)).addr)
	p := launch(t, command(t, []string{"KAFKA_LISTENERS=PLAINTEXT://:9092", "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://_{HOSTNAME_COMMAND}:_{PORT_COMMAND}"}, args...))
	require.Equal(t, "localhost", p.metadata().Brokers[0].Host)
	p.await("HOSTNAME_COMMAND", "not run")
}

func TestExampleCommandFollowsSettings(t *testing.T) {
	t.Parallel()
	p := start(t, "-config", "listeners=SASL_SSL://127.0.0.1:0", "-config", "listener.name.sasl_ssl.ssl.client.auth=required",
		"-config", "sasl.enabled.mechanisms=SCRAM-SHA-512", "-user", "alice:secret")
	for {
		line, err := p.stdout.ReadString('\n')
		require.NoError(t, err)
		if strings.Contains(line, "kcat") {
			require.Contains(t, line, "ssl.certificate.location=")
			require.Contains(t, line, "sasl.mechanism=SCRAM-SHA-512 ")
			return
		}
	}
}
