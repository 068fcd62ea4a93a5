package settings

import (
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
	"github.com/fakekafka/fakekafka/internal/security/authn"
	"github.com/fakekafka/fakekafka/internal/security/certs"
	"github.com/fakekafka/fakekafka/internal/security/jaas"
)

func fixture(t *testing.T, name string) string {
	data, err := os.ReadFile("../../../../internal/security/keystore/testdata/" + name)
	require.NoError(t, err)
	return string(data)
}

const (
	plainModule = "org.apache.kafka.common.security.plain.PlainLoginModule required "
	scramModule = "org.apache.kafka.common.security.scram.ScramLoginModule required "
)

func (r resolved) plainUsers(t *testing.T, listener string) map[string]string {
	m, err := jaas.ParseConfig(r.values["listener.name."+listener+".plain.sasl.jaas.config"])
	require.NoError(t, err)
	return m.Users()
}

func TestJAASFile(t *testing.T) {
	r := resolve(t, add(t, container(t, dockerimage.Confluent, `KAFKA_LISTENERS=A://:1,B://:2,C://:3
		KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=A:SASL_PLAINTEXT,B:SASL_PLAINTEXT,C:SASL_SSL
		KAFKA_SASL_ENABLED_MECHANISMS=PLAIN,SCRAM-SHA-512
		KAFKA_LISTENER_NAME_C_PLAIN_SASL_JAAS_CONFIG=`+plainModule+`user_carol="c-secret";
		KAFKA_OPTS=-Xmx1g -Djava.security.auth.login.config=/etc/kafka/jaas.conf -Dother=1`,
		"/etc/kafka/jaas.conf", "\ufeffKafkaServer {"+plainModule+`username="nobody" password="x" user_alice="a\"\\-secret";`+
			scramModule+`username="admin" password="s-secret" user_ignored="x"; };
			b.KafkaServer {`+plainModule+`user_bob="b-secret"; };
			Client {`+plainModule+`user_zookeeper="x"; };`)), given{})
	require.Equal(t, map[string]string{"alice": `a"\-secret`}, r.plainUsers(t, "a"))
	require.Equal(t, map[string]string{"bob": "b-secret"}, r.plainUsers(t, "b"))
	require.Equal(t, map[string]string{"carol": "c-secret"}, r.plainUsers(t, "c"))
	require.Empty(t, r.Users)
	require.Equal(t, []authn.Account{{Mechanism: "SCRAM-SHA-512", User: "admin", Password: "s-secret"}}, slices.Compact(r.Accounts))
	require.Empty(t, r.log)
}

func TestSetupDecidesTheMechanismsOfAJAASLogin(t *testing.T) {
	c := container(t, dockerimage.Apache, "KAFKA_LISTENERS=SASL_PLAINTEXT://:1\nKAFKA_OPTS=-Djava.security.auth.login.config=/jaas.conf",
		"/jaas.conf", "KafkaServer {"+scramModule+`username="admin" password="1"; };`)
	created := []authn.Account{{Mechanism: "SCRAM-SHA-512", User: "admin", Password: "2"}}
	require.Len(t, resolve(t, add(t, c), given{}).Accounts, 2)
	require.Equal(t, created, resolve(t, add(t, c), given{base: clusterspec.Spec{Users: created}}).Accounts)
	require.Empty(t, resolve(t, add(t, c), given{clusterspec.Spec{Users: created}, clusterspec.Spec{Users: []authn.Account{{User: "admin", Password: "3"}}}}).Accounts)
	require.Equal(t, created, resolve(t, add(t, c), given{flags: clusterspec.Spec{Users: created}}).Accounts)
}

func TestBitnamiUsers(t *testing.T) {
	const listeners = "KAFKA_CFG_LISTENERS=SASL_PLAINTEXT://:1\n"
	const broker = "KAFKA_CLIENT_USERS=a\nKAFKA_INTER_BROKER_USER=broker\nKAFKA_INTER_BROKER_PASSWORD=x y\n"
	for environ, want := range map[string]map[string]string{
		"": {"user": "bitnami"},
		"KAFKA_CLIENT_USERS=a;b c, d\nKAFKA_CLIENT_PASSWORDS=1,2;3 4":                {"a": "1", "b": "2", "c": "3", "d": "4"},
		"KAFKA_BROKER_USER=a\nKAFKA_BROKER_PASSWORD=1":                               {"a": "1"},
		"KAFKA_CLIENT_PASSWORDS=1\nKAFKA_CLIENT_PASSWORDS_FILE=/run/secrets/clients": {"user": "file-secret"},
		broker: {"a": "bitnami"},
		broker + "KAFKA_CFG_INTER_BROKER_LISTENER_NAME=SASL_PLAINTEXT":          {"a": "bitnami", "broker": "x y"},
		broker + "KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL=SCRAM-SHA-256": {"a": "bitnami", "broker for SCRAM-SHA-256": "x y"},
	} {
		r := resolve(t, add(t, container(t, dockerimage.Bitnami, listeners+environ, "/run/secrets/clients", "file-secret\n")), given{})
		for _, a := range r.Accounts {
			r.Users[a.User+" for "+a.Mechanism] = a.Password
		}
		require.Equal(t, want, r.Users, environ)
		require.NotContains(t, r.log, "no broker config")
	}
	for _, c := range []Container{
		container(t, dockerimage.Bitnami, listeners, "/bitnami/kafka/config/kafka_jaas.conf", "KafkaServer {"+plainModule+`user_a="1"; };`),
		container(t, dockerimage.Bitnami, listeners, "/opt/bitnami/kafka/config/kafka_jaas.conf", "KafkaServer {"+plainModule+`user_a="1"; };`),
		container(t, dockerimage.Bitnami, listeners+"KAFKA_CFG_LISTENER_NAME_SASL_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG="+plainModule+`user_a="1";`),
	} {
		r := resolve(t, add(t, c), given{})
		require.Equal(t, map[string]string{"a": "1"}, r.plainUsers(t, "sasl_plaintext"))
		require.Empty(t, r.Users)
		require.Empty(t, r.log)
	}
}

func TestSASLWithoutUsers(t *testing.T) {
	c := container(t, dockerimage.Apache, "KAFKA_LISTENERS=SASL_PLAINTEXT://:1")
	require.Contains(t, resolve(t, add(t, c), given{}).log, "-user NAME:PASSWORD")
	require.Empty(t, resolve(t, add(t, c), given{base: clusterspec.Spec{Users: []authn.Account{{Mechanism: "SCRAM-SHA-256", User: "a", Password: "1"}}}}).log)
	require.Empty(t, resolve(t, add(t, c), given{flags: clusterspec.Spec{OAuth: true}}).log)
}

const confluentTLS = `KAFKA_ADVERTISED_LISTENERS=SSL://localhost:1
	KAFKA_SSL_KEYSTORE_FILENAME=old.keystore.jks
	KAFKA_SSL_KEYSTORE_CREDENTIALS=store_creds
	KAFKA_SSL_KEY_CREDENTIALS=key_creds
	KAFKA_SSL_TRUSTSTORE_FILENAME=broker.truststore.jks
	KAFKA_SSL_TRUSTSTORE_CREDENTIALS=store_creds
	KAFKA_SSL_CLIENT_AUTH=required
`

func secrets(t *testing.T) []string {
	return []string{
		"/etc/kafka/secrets/old.keystore.jks", fixture(t, "old.keystore.jks"), "/etc/kafka/secrets/broker.truststore.jks", fixture(t, "broker.truststore.jks"),
		"/etc/kafka/secrets/store_creds", "store-secret\r\n", "/etc/kafka/secrets/key_creds", "key-secret",
	}
}

func TestStoresOfImages(t *testing.T) {
	ca := x509.NewCertPool()
	ca.AppendCertsFromPEM([]byte(fixture(t, "ca.pem")))
	inline := func(name string) string { return strings.ReplaceAll(fixture(t, name), "\n", `\n`) + "\n" }
	const bitnami, mounted, own = "KAFKA_CFG_LISTENERS=SSL://:1\n", "/bitnami/kafka/config/certs/kafka.", "/opt/bitnami/kafka/config/certs/kafka."
	for name, c := range map[string]Container{
		"Confluent": container(t, dockerimage.Confluent, confluentTLS, secrets(t)...),
		"inline": container(t, dockerimage.Apache, "KAFKA_LISTENERS=SSL://:1\nKAFKA_SSL_CLIENT_AUTH=required\nKAFKA_SSL_KEYSTORE_TYPE=PEM\nKAFKA_SSL_KEYSTORE_KEY="+
			inline("broker.key")+"KAFKA_SSL_KEYSTORE_CERTIFICATE_CHAIN="+inline("broker.pem")+"KAFKA_SSL_TRUSTSTORE_CERTIFICATES="+inline("ca.pem")),
		"Bitnami": container(t, dockerimage.Bitnami, bitnami+"KAFKA_CERTIFICATE_PASSWORD_FILE=/run/secrets/p", "/run/secrets/p", "store-secret\n",
			own+"keystore.jks", fixture(t, "broker.keystore.jks"), mounted+"truststore.jks", fixture(t, "broker.truststore.jks")),
		"Bitnami PEM": container(t, dockerimage.Bitnami, bitnami+"KAFKA_TLS_TYPE=PEM\nKAFKA_CERTIFICATE_PASSWORD=key-secret\nKAFKA_TLS_TRUSTSTORE_FILE=/ca.pem",
			mounted+"keystore.key", fixture(t, "broker-3des.key"), mounted+"keystore.pem", fixture(t, "broker.pem"), "/ca.pem", fixture(t, "ca.pem")),
	} {
		r := resolve(t, add(t, c), given{})
		require.Equal(t, "broker", r.TLS["SSL"].Certificate.Leaf.Subject.CommonName, name)
		require.True(t, ca.Equal(r.TLS["SSL"].ClientCAs), name)
		require.Equal(t, "required", r.values["ssl.client.auth"], name)
		require.Empty(t, r.log, name)
	}
}

func TestStoresOfListeners(t *testing.T) {
	c := container(t, dockerimage.Bitnami, `KAFKA_CFG_LISTENERS=SASL_SSL://:1,OWN://:2
		KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=OWN:SSL
		KAFKA_CERTIFICATE_PASSWORD=store-secret
		KAFKA_TLS_OWN_CLIENT_AUTH=none`,
		"/bitnami/kafka/config/certs/kafka.keystore.jks", fixture(t, "openssl.p12"), "/alice.p12", fixture(t, "alice.p12"))
	s := add(t, c)
	s.Put(c, "listener.name.own.ssl.keystore.location", "/alice.p12", "--override")
	r := resolve(t, s, given{}) // no listener needs the missing trust store
	require.Equal(t, "broker", r.TLS["SASL_SSL"].Certificate.Leaf.Subject.CommonName)
	require.Equal(t, "alice", r.TLS["OWN"].Certificate.Leaf.Subject.CommonName)
	require.NotContains(t, r.values, "ssl.client.auth")
	require.Equal(t, "none", r.values["listener.name.own.ssl.client.auth"])
}

func TestUnneededFilesStayClosed(t *testing.T) {
	c := container(t, dockerimage.Confluent, confluentTLS+`KAFKA_OPTS=-Djava.security.auth.login.config=/jaas.conf
		KAFKA_SASL_ENABLED_MECHANISMS=GSSAPI
		KAFKA_LISTENER_NAME_GONE_SASL_SERVER_CALLBACK_HANDLER_CLASS=com.example.Handler`)
	c.HostPath = func(path string) (string, error) {
		t.Errorf("looked for %s", path)
		return "", os.ErrNotExist
	}
	s := add(t, c)
	s.Put(c, "listeners", "PLAINTEXT://:1", "test")
	delete(s, "advertised.listeners")
	r := resolve(t, s, given{})
	require.Equal(t, map[string]string{"listeners": "PLAINTEXT://:1"}, r.values)
	require.Empty(t, r.log)

	own := clusterspec.TLS{On: true, Identity: certs.Identity{Certificate: new(tls.Certificate), ClientCAs: x509.NewCertPool()}}
	require.Empty(t, resolve(t, add(t, c), given{flags: clusterspec.Spec{TLS: own}}).TLS)
}

func TestListenersOfFlags(t *testing.T) {
	for name, flags := range map[string]clusterspec.Spec{"SSL": {TLS: clusterspec.TLS{On: true}}, "OWN": {Listeners: []listener.Spec{{Name: "own", Protocol: "SSL"}}}} {
		s := Set{}
		require.NoError(t, s.AddFlag("ssl.keystore.location=../../../../internal/security/keystore/testdata/alice.p12"))
		require.NoError(t, s.AddFlag("ssl.keystore.password=store-secret"))
		require.NotNil(t, resolve(t, s, given{flags: flags}).TLS[name].Certificate)
	}
}

func TestSecurityErrors(t *testing.T) {
	const jaas = "KAFKA_LISTENERS=SASL_SSL://:1\nKAFKA_OPTS=-Djava.security.auth.login.config="
	for environ, want := range map[string]string{
		"KAFKA_SSL_KEYSTORE_FILENAME=missing.jks":     `^KAFKA_SSL_KEYSTORE_FILENAME \(/etc/kafka/secrets/missing.jks\): open .*-config ssl.keystore.location=$`,
		"KAFKA_SSL_TRUSTSTORE_FILENAME=../../x/y.jks": `^KAFKA_SSL_TRUSTSTORE_FILENAME .*/etc/x/y.jks is not mounted`,
		"KAFKA_SSL_KEYSTORE_FILENAME=.":               "is not a file",
		"KAFKA_SSL_KEYSTORE_CREDENTIALS=key_creds":    "password is wrong.*check KAFKA_SSL_KEYSTORE_CREDENTIALS",
		"KAFKA_SSL_KEY_CREDENTIALS=store_creds":       "password is wrong.*check KAFKA_SSL_KEY_CREDENTIALS",
		"KAFKA_SSL_KEY_CREDENTIALS=key-secret":        "KAFKA_SSL_KEY_CREDENTIALS must name a file",
		jaas + "/missing.conf":                        `KAFKA_OPTS \(/missing.conf\): open .*-user`,
		jaas + "/etc/kafka/secrets/key_creds":         `key_creds\): line 1: expected {`,
		jaas + "\nKAFKA_CLIENT_USERS=a,b":             "same number of entries",

		"KAFKA_LISTENER_NAME_SSL_SSL_KEYSTORE_LOCATION=-----BEGIN key-secret": "not its content",
	} {
		_, err := describe(add(t, container(t, dockerimage.Confluent, confluentTLS+environ, secrets(t)...)), given{}, slog.New(slog.DiscardHandler))
		require.Error(t, err, environ)
		require.Regexp(t, want, err.Error())
		require.NotContains(t, err.Error(), "-secret")
	}
}
