package fakekafka

import (
	"cmp"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/security/jaas"
)

// Librdkafka returns the properties for librdkafka and its bindings, such as confluent-kafka-go.
// They are a copy of app, which may be nil, with the addresses, client ID, TLS and SASL replaced and
// the timers shortened. Batching, retry counts and backoffs stay the application's.
//
// KIP-848 and share consumers reject a heartbeat interval. To omit it, put group.protocol or
// share.acknowledgement.mode into app. The default of the latter is "implicit".
func (c ClientConfig) Librdkafka(app map[string]string) map[string]string {
	if c.k != nil {
		c.k.helper.Helper()
	}
	p := c.properties("Librdkafka", app)
	defer c.noteAutoCommits(app, p)
	delete(p, "metadata.broker.list") // an alias of bootstrap.servers
	if c.TLS != nil {
		p["ssl.ca.pem"] = c.caPEM
		if cert, key := c.clientPEM(); cert != "" {
			p["ssl.certificate.pem"], p["ssl.key.pem"] = cert, key
		}
	}
	switch c.Mechanism {
	case "":
	case "OAUTHBEARER":
		p["enable.sasl.oauthbearer.unsecure.jwt"], p["sasl.oauthbearer.config"] = "true", "principal="+c.User
	default:
		p["sasl.username"], p["sasl.password"] = c.User, c.Password
	}
	// librdkafka logs a warning for each consumer's property that a producer has.
	_, hasGroup := app["group.id"]
	if c.ShortTimers && (hasGroup || len(app) == 0) {
		p.setGroupTimers()
		p.shorten("fetch.wait.max.ms", 5)
	}
	return p
}

// Java is [ClientConfig.Librdkafka] for the Java client. TLS needs version 2.7 or later. The
// certificates are PEM text with line breaks, which a properties file must escape.
func (c ClientConfig) Java(app map[string]string) map[string]string {
	if c.k != nil {
		c.k.helper.Helper()
	}
	p := c.properties("Java", app)
	defer c.noteAutoCommits(app, p)
	if c.TLS != nil {
		p["ssl.truststore.type"], p["ssl.truststore.certificates"] = "PEM", c.caPEM
		if cert, key := c.clientPEM(); cert != "" {
			p["ssl.keystore.type"] = "PEM"
			p["ssl.keystore.certificate.chain"] = cert
			p["ssl.keystore.key"] = key
		}
	}
	if c.Mechanism != "" {
		p["sasl.jaas.config"] = c.jaasConfig()
	}
	if c.ShortTimers {
		p.setGroupTimers()
		p.shorten("fetch.max.wait.ms", 5)
	}
	return p
}

const (
	autoCommitInterval = "auto.commit.interval.ms"
	// groupTimerMillis is the interval of heartbeats and automatic commits. These clients send such a
	// request even if the previous one has no response yet, so at a shorter interval they pile up.
	groupTimerMillis = 100
	// minSessionMillis is Kafka's default minimum. A shorter session is a test's setting, which relies
	// on short heartbeats.
	minSessionMillis = 6000
)

type properties map[string]string

// properties copies app and sets the properties that librdkafka and Java share.
func (c ClientConfig) properties(call string, app map[string]string) properties {
	if c.k != nil && c.k.InMemory() {
		c.k.helper.Helper()
		_ = c.k.reportClientError(call, errors.New("this client cannot reach an in-memory network; start the cluster outside a bubble and without InMemoryNetwork()"))
	}
	p := properties{}
	for key, value := range app {
		tls := strings.HasPrefix(key, "ssl.") || strings.HasPrefix(key, "enable.ssl.")
		sasl := strings.HasPrefix(key, "sasl.") || strings.HasPrefix(key, "enable.sasl.")
		replaced := tls && !c.Real || sasl && !c.KeepSASL
		if !replaced {
			p[key] = value
		}
	}
	maps.Copy(p, properties{"bootstrap.servers": strings.Join(c.Addrs, ","), "client.id": c.ClientID})
	if c.Mechanism != "" {
		p["sasl.mechanism"] = c.Mechanism
	}
	if !c.Real {
		p["security.protocol"] = string(c.securityProtocol())
	}
	return p
}

func (p properties) setGroupTimers() {
	p.shorten(autoCommitInterval, groupTimerMillis)
	if !p.usesKIP848() && !p.usesShareGroup() && !p.letsSessionExpire() {
		p.shorten("heartbeat.interval.ms", groupTimerMillis)
	}
}

// letsSessionExpire reports whether the application's heartbeats are too rare for its session timeout.
// A shorter interval would hide that mistake.
func (p properties) letsSessionExpire() bool {
	interval, _ := strconv.Atoi(strings.TrimSpace(p["heartbeat.interval.ms"]))
	session, _ := strconv.Atoi(strings.TrimSpace(cmp.Or(p["session.timeout.ms"], "45000")))
	return session >= minSessionMillis && interval >= session
}

func (p properties) usesKIP848() bool {
	return strings.EqualFold(strings.TrimSpace(p["group.protocol"]), "consumer")
}

// usesShareGroup reports whether p has a setting that only share consumers use. The properties of a
// share consumer without one look like those of a classic consumer.
func (p properties) usesShareGroup() bool {
	return p["share.acknowledgement.mode"] != "" || p["share.acquire.mode"] != ""
}

// noteAutoCommits records whether the final properties shorten the interval of a consumer's automatic
// commits, so that a failure can name it.
func (c ClientConfig) noteAutoCommits(app map[string]string, p properties) {
	if c.k == nil || c.k.IsReal() || app["group.id"] == "" {
		return
	}
	enabled, err := strconv.ParseBool(strings.TrimSpace(cmp.Or(app["enable.auto.commit"], "true")))
	var commits journal.AutoCommit
	if err == nil && enabled && p[autoCommitInterval] != app[autoCommitInterval] {
		commits = journal.AutoCommit{Interval: groupTimerMillis * time.Millisecond, KIP848: p.usesKIP848()}
	}
	c.k.embeddedNow().Journal.AutoCommits.Set(app["group.id"], cmp.Or(c.process, c.ClientID), commits)
}

// shorten sets a timer, unless the application's value is lower or is not a number. Zero can have a
// meaning of its own: it turns off librdkafka's automatic commits.
func (p properties) shorten(key string, ms int) {
	own, set := p[key]
	if n, err := strconv.Atoi(strings.TrimSpace(own)); !set || err == nil && n > ms {
		p[key] = strconv.Itoa(ms)
	}
}

func (c ClientConfig) securityProtocol() SecurityProtocol {
	switch sasl := c.Mechanism != "" || c.KeepSASL; {
	case sasl && c.TLS != nil:
		return SASLSSL
	case sasl:
		return SASLPlaintext
	case c.TLS != nil:
		return SSL
	}
	return Plaintext
}

func (c ClientConfig) jaasConfig() string {
	const pkg = "org.apache.kafka.common.security."
	module := "scram.ScramLoginModule"
	switch c.Mechanism {
	case "OAUTHBEARER":
		return fmt.Sprintf(`%soauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=%s;`, pkg, jaas.Quote(c.User))
	case "PLAIN":
		module = "plain.PlainLoginModule"
	}
	return fmt.Sprintf(`%s%s required username=%s password=%s;`, pkg, module, jaas.Quote(c.User), jaas.Quote(c.Password))
}

// clientPEM returns the client's certificate chain and its PKCS #8 key, or empty strings.
func (c ClientConfig) clientPEM() (chain, key string) {
	if len(c.TLS.Certificates) == 0 {
		return "", ""
	}
	cert := c.TLS.Certificates[0]
	der, err := x509.MarshalPKCS8PrivateKey(cert.PrivateKey)
	if err != nil {
		return "", "" // generated keys can always be encoded
	}
	for _, raw := range cert.Certificate {
		chain += string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: raw}))
	}
	return chain, string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
}
