package testcontainers_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"crypto/sha512"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/testcontainers/testcontainers-go"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/fakekafka/fakekafka/clients/testcontainers/redpanda"
)

func login(user, password string) kgo.Opt {
	return kgo.SASL(scram.Auth{User: user, Pass: password}.AsSha256Mechanism())
}

func status(t *testing.T, url, login string) int {
	t.Helper()
	status, _ := call(t, http.DefaultClient, url, login, "")
	return status
}

func TestRedpandaTopics(t *testing.T) {
	c, address := runRedpanda(t)
	m := metadata(t, newClient(t, address), "orders")
	assert.Equal(t, kerr.UnknownTopicOrPartition.Code, m.Topics[0].ErrorCode)
	assert.Zero(t, m.Brokers[0].NodeID)
	assert.Empty(t, c.Fakekafka().Topics())

	_, address = runRedpanda(t, redpanda.WithAutoCreateTopics(), redpanda.WithEnableWasmTransform(),
		redpanda.WithBootstrapConfig("default_topic_partitions", 4), redpanda.WithBootstrapConfig("kafka_batch_max_bytes", 1000))
	client := newClient(t, address, kgo.ProducerBatchCompression(kgo.NoCompression()))
	assert.Len(t, metadata(t, client, "orders").Topics[0].Partitions, 4)
	assert.ErrorIs(t, produce(t, client, strings.Repeat("x", 2000)), kerr.MessageTooLarge)
}

func TestRedpandaOffsetsPartitions(t *testing.T) {
	for want, opts := range map[int]options{16: nil, 2: {redpanda.WithBootstrapConfig("group_topic_partitions", 2)}} {
		_, address := runRedpanda(t, opts...)
		client := newClient(t, address)
		require.NoError(t, createTopic(t, client, "orders"))
		require.NoError(t, produce(t, client, "12.50"))
		consumeOne(t, address)
		assert.Equal(t, want, len(metadata(t, client, "__consumer_offsets").Topics[0].Partitions))
	}
}

func TestRedpandaRegistrySurvivesRestart(t *testing.T) {
	c, _ := runRedpanda(t)
	url := get(t, c.SchemaRegistryAddress)
	assert.Regexp(t, `^http://localhost:\d+$`, url)
	_, body := call(t, http.DefaultClient, url+"/subjects/orders-value/versions", "", `{"schema": "\"string\""}`)
	require.Contains(t, body, `"id":1`)

	require.NoError(t, c.Stop(t.Context(), nil))
	_, err := http.Get(url + "/subjects")
	require.Error(t, err)
	require.NoError(t, c.Start(t.Context()))
	_, body = call(t, http.DefaultClient, url+"/subjects", "", "")
	assert.JSONEq(t, `["orders-value"]`, body)
}

func TestRedpandaUsers(t *testing.T) {
	c, address := runRedpanda(t, redpanda.WithEnableSASL(), redpanda.WithEnableKafkaAuthorization(),
		redpanda.WithEnableSchemaRegistryHTTPBasicAuth(), redpanda.WithAdminAPIAuthentication(), redpanda.WithSuperusers("root", "late"),
		env("RP_BOOTSTRAP_USER", "root:secret"), redpanda.WithNewServiceAccount("ada", "hers"))
	assert.NoError(t, createTopic(t, newClient(t, address, login("root", "secret")), "a"))
	assert.ErrorIs(t, createTopic(t, newClient(t, address, login("ada", "hers")), "b"), kerr.TopicAuthorizationFailed)
	assert.ErrorIs(t, newClient(t, address, login("ada", "wrong")).Ping(limited(t)), kerr.SaslAuthenticationFailed)
	assert.ErrorIs(t, newClient(t, address, kgo.SASL(plain.Auth{User: "ada", Pass: "hers"}.AsMechanism())).Ping(limited(t)), kerr.UnsupportedSaslMechanism)
	assert.Error(t, newClient(t, address).Ping(limited(t)))

	admin := redpanda.NewAdminAPIClient(get(t, c.AdminAPIAddress))
	assert.ErrorContains(t, admin.CreateUser(t.Context(), "late", "new"), "401")
	assert.ErrorContains(t, admin.WithAuthentication("ada", "hers").CreateUser(t.Context(), "late", "new"), "403")
	require.NoError(t, admin.WithAuthentication("root", "secret").CreateUser(t.Context(), "late", "new"))
	assert.ErrorContains(t, admin.CreateUser(t.Context(), "late", "other"), "already exists")
	assert.ErrorContains(t, admin.CreateUser(t.Context(), "", ""), "400")
	assert.NoError(t, createTopic(t, newClient(t, address, login("late", "new")), "c"))

	subjects := get(t, c.SchemaRegistryAddress) + "/subjects"
	for login, want := range map[string]int{"": 401, "ada:wrong": 401, "ada:hers": 200, "late:new": 200} {
		assert.Equal(t, want, status(t, subjects, login), login)
	}
}

// alterUser sets a user's credential for one SCRAM mechanism, or deletes it if the password is "".
func alterUser(t *testing.T, client *kgo.Client, user, password string, bits int) {
	t.Helper()
	mechanism, newHash := int8(1), sha256.New
	if bits == 512 {
		mechanism, newHash = 2, sha512.New
	}
	request := kmsg.NewPtrAlterUserSCRAMCredentialsRequest()
	if password == "" {
		request.Deletions = []kmsg.AlterUserSCRAMCredentialsRequestDeletion{{Name: user, Mechanism: mechanism}}
	} else {
		salt := []byte("salt")
		salted, err := pbkdf2.Key(newHash, password, salt, 8192, bits/8)
		require.NoError(t, err)
		request.Upsertions = []kmsg.AlterUserSCRAMCredentialsRequestUpsertion{
			{Name: user, Mechanism: mechanism, Iterations: 8192, Salt: salt, SaltedPassword: salted},
		}
	}
	response, err := request.RequestWith(limited(t), client)
	require.NoError(t, err)
	require.NoError(t, kerr.ErrorForCode(response.Results[0].ErrorCode))
}

// Redpanda checks HTTP passwords against the broker's SCRAM credentials, with or without SASL.
func TestRedpandaHTTPFollowsTheBrokersUsers(t *testing.T) {
	for _, sasl := range []bool{false, true} {
		opts, logins := options{
			redpanda.WithEnableSchemaRegistryHTTPBasicAuth(), redpanda.WithAdminAPIAuthentication(),
			redpanda.WithSuperusers("root", "changed", "deleted", "added", "strong"), redpanda.WithNewServiceAccount("root", "secret"),
			redpanda.WithNewServiceAccount("changed", "old"), redpanda.WithNewServiceAccount("deleted", "old"),
		}, []kgo.Opt{}
		if sasl {
			opts, logins = append(opts, redpanda.WithEnableSASL()), append(logins, login("root", "secret"))
		}
		c, address := runRedpanda(t, opts...)
		subjects, adminURL := get(t, c.SchemaRegistryAddress)+"/subjects", get(t, c.AdminAPIAddress)
		assertStatus := func(want int, logins ...string) {
			t.Helper()
			for _, login := range logins {
				assert.Equal(t, want, status(t, subjects, login), "registry, %s", login)
				got, _ := call(t, http.DefaultClient, adminURL+"/v1/security/users", login, `{"username": "a", "password": "b", "algorithm": "SCRAM-SHA-256"}`)
				assert.Equal(t, want, got, "admin API, %s", login)
			}
		}
		assertStatus(200, "changed:old", "deleted:old")

		client := newClient(t, address, logins...)
		alterUser(t, client, "changed", "new", 256)
		alterUser(t, client, "deleted", "", 256)
		alterUser(t, client, "added", "new", 256)
		alterUser(t, client, "strong", "new", 512)
		assertStatus(200, "changed:new", "added:new", "strong:new")
		assertStatus(401, "changed:old", "deleted:old", "deleted:", "strong:old")

		admin := redpanda.NewAdminAPIClient(adminURL).WithAuthentication("root", "secret")
		assert.NoError(t, admin.CreateUser(t.Context(), "added", "new"), "the same password again")
		assert.ErrorContains(t, admin.CreateUser(t.Context(), "added", "other"), "already exists")
		assert.NoError(t, admin.CreateUser(t.Context(), "deleted", "again"))
		assertStatus(200, "deleted:again")

		require.NoError(t, c.Fakekafka().User("added").Revoke())
		assertStatus(401, "added:new")
	}
}

func TestRedpandaSecurityOptionsAreIndependent(t *testing.T) {
	c, address := runRedpanda(t, redpanda.WithNewServiceAccount("ada", "hers"), redpanda.WithSuperusers("root"))
	assert.NoError(t, createTopic(t, newClient(t, address), "a"))
	assert.Equal(t, 200, status(t, get(t, c.SchemaRegistryAddress)+"/subjects", ""))

	c, address = runRedpanda(t, redpanda.WithEnableSASL())
	require.NoError(t, redpanda.NewAdminAPIClient(get(t, c.AdminAPIAddress)).CreateUser(t.Context(), "ada", "hers"))
	assert.NoError(t, createTopic(t, newClient(t, address, login("ada", "hers")), "a"))

	_, address = runRedpanda(t, redpanda.WithEnableKafkaAuthorization())
	assert.ErrorIs(t, createTopic(t, newClient(t, address), "a"), kerr.TopicAuthorizationFailed)
}

func selfSigned(t *testing.T) (certPEM, keyPEM []byte) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{DNSNames: []string{"localhost"}, NotAfter: time.Now().Add(time.Hour)}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	require.NoError(t, err)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	require.NoError(t, err)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
}

func TestRedpandaTLS(t *testing.T) {
	cert, key := selfSigned(t)
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(cert)
	https := &http.Client{Transport: &http.Transport{TLSClientConfig: config.Clone()}}

	_, address := runRedpanda(t, redpanda.WithTLS(cert, key))
	assert.NoError(t, newClient(t, address, kgo.DialTLSConfig(config)).Ping(limited(t)))
	assert.Error(t, newClient(t, address).Ping(limited(t)))

	c, address := runRedpanda(t, redpanda.WithTLS(cert, key), redpanda.WithEnableSASL())
	admin, registry := get(t, c.AdminAPIAddress), get(t, c.SchemaRegistryAddress)
	assert.Regexp(t, `^https://\S+ https://`, admin+" "+registry)
	require.NoError(t, redpanda.NewAdminAPIClient(admin).WithHTTPClient(https).CreateUser(t.Context(), "ada", "hers"))
	assert.NoError(t, newClient(t, address, kgo.DialTLSConfig(config), login("ada", "hers")).Ping(limited(t)))
	_, body := call(t, https, registry+"/subjects", "", "")
	assert.JSONEq(t, `[]`, body)
}

func TestRedpandaAdminAPI(t *testing.T) {
	c, _ := runRedpanda(t)
	url := get(t, c.AdminAPIAddress)
	require.NoError(t, c.Fakekafka().Topic("orders").Create(1))
	_, body := call(t, http.DefaultClient, url+"/v1/cluster/health_overview", "", "")
	assert.Contains(t, body, `"is_healthy":true`)
	require.NoError(t, c.Fakekafka().Broker(0).Stop())
	_, body = call(t, http.DefaultClient, url+"/v1/cluster/health_overview", "", "")
	assert.Contains(t, body, `"is_healthy":false`)

	assert.Equal(t, 404, status(t, url, ""))
	code, body := call(t, http.DefaultClient, url+"/v1/cluster_config", "", "")
	assert.Equal(t, 501, code)
	assert.Contains(t, body, "WithBootstrapConfig")
	for _, body := range []string{"{", `{"username": "a", "password": "b", "algorithm": "MD5"}`} {
		code, _ = call(t, http.DefaultClient, url+"/v1/security/users", "", body)
		assert.Equal(t, 400, code, body)
	}

	request, err := http.NewRequestWithContext(limited(t), http.MethodGet, url+"/v1/status/ready", nil)
	require.NoError(t, err)
	request.Host = "other.example"
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	assert.Contains(t, readAll(t, response.Body), "use the host name localhost")
}

func TestRedpandaRejects(t *testing.T) {
	for want, opt := range map[string]option{
		"fakekafka's image":     redpanda.WithListener("redpanda:29092"),
		"kafka_batch_max_bytes": redpanda.WithBootstrapConfig("cloud_storage_enabled", true),
		"true or false":         redpanda.WithBootstrapConfig("kafka_enable_authorization", "sometimes"),
		"WithTLS":               redpanda.WithTLS(nil, nil),
		"must not be empty":     redpanda.WithNewServiceAccount("ada", ""),
		"USER:PASSWORD":         env("RP_BOOTSTRAP_USER", "root"),
		"Brokers":               env("REDPANDA_SEEDS", "other:33145"),
	} {
		c, err := redpanda.Run(t.Context(), redpandaImage, opt)
		testcontainers.CleanupContainer(t, c)
		assert.ErrorContains(t, err, want)
	}
	c, _ := runRedpanda(t, redpanda.WithHTTPProxyAuthMethod(redpanda.HTTPProxyAuthMethodHTTPBasic))
	_, err := c.HTTPProxyAddress(t.Context())
	assert.ErrorContains(t, err, "KafkaSeedBroker")
}
