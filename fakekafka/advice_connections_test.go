package fakekafka_test

import (
	"crypto/tls"
	"encoding/base64"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// assertServed checks that a request gets a response without an error.
func (r *raw) assertServed(req kmsg.Request) {
	resp, err := rawclient.RoundTrip(r.Conn, r.ClientID, req)
	if assert.NoError(r.t, err) {
		for _, code := range brokertest.ErrorCodes(resp) {
			assert.Zero(r.t, code)
		}
	}
}

// assertServedOver checks that the broker responds after a TLS handshake for each config but nil.
func (r *raw) assertServedOver(configs ...*tls.Config) {
	for _, config := range configs {
		if config != nil && !assert.NoError(r.t, r.withTLS(config)) {
			return
		}
	}
	r.assertServed(metadataRequest())
}

// dialOneOfTwo starts a plaintext listener and a secure one, which the fixed run connects to.
func (x *adviceRun) dialOneOfTwo(option fk.Option, secure fk.SecurityProtocol) *raw {
	x.start(option, fk.Listener("OPEN", fk.ListenerConfig{Protocol: fk.Plaintext}), fk.Listener("SECURE", fk.ListenerConfig{Protocol: secure}))
	return dialBroker(x, x.k, "app", x.k.Listener(ifFixed(x, "SECURE", "OPEN")).Bootstrap())
}

func TestAdviceOnTLS(t *testing.T) {
	adviceCases{
		"use a TCP connection for health checks": func(x *adviceRun) {
			x.start(fk.TLS(nil))
			probe := x.dial()
			if !x.fixed {
				probe.awaitClosed([]byte("GET / HTTP/1.1\r\n\r\n"))
			}
			assert.NoError(x, probe.Close())
		},
		"add the option fakekafka.TLS(nil)": func(x *adviceRun) {
			x.start(x.added(fk.TLS(nil)))
			x.dial().assertServedOver(&tls.Config{InsecureSkipVerify: true})
		},
		"turn off TLS in the client": func(x *adviceRun) {
			x.start()
			x.dial().assertServedOver(ifFixed(x, nil, new(tls.Config)))
		},
		"does not use TLS; connect to listener SECURE, or turn off": func(x *adviceRun) {
			r := x.dialOneOfTwo(fk.TLS(nil), fk.SSL)
			r.assertServedOver(x.k.ClientTLS())
		},
		"either its dialer or its configuration": func(x *adviceRun) {
			x.start(fk.TLS(nil))
			x.dial().assertServedOver(x.k.ClientTLS(), ifFixed(x, nil, x.k.ClientTLS()))
		},
		"configure the client with k.ClientTLS()": func(x *adviceRun) {
			x.start(fk.TLS(nil))
			x.dial().assertServedOver(ifFixed(x, x.k.ClientTLS(), nil))
		},
		"it must trust the CA": func(x *adviceRun) {
			x.start(fk.TLS(nil))
			x.dial().assertServedOver(ifFixed(x, x.k.ClientTLS(), new(tls.Config)))
		},
		"requires one; use k.ClientTLSFor(name)": func(x *adviceRun) {
			x.start(fk.MutualTLS())
			x.dial().assertServedOver(ifFixed(x, x.k.ClientTLSFor("app"), &tls.Config{RootCAs: x.k.ClientTLS().RootCAs}))
		},
		"not trusted; use k.ClientTLSFor(name)": func(x *adviceRun) {
			x.start(fk.MutualTLS())
			foreign := x.k.ClientTLSFor("app").Certificates[0]
			x.start(fk.MutualTLS())
			config := x.k.ClientTLSFor("app")
			if !x.fixed {
				config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &foreign, nil }
			}
			x.dial().assertServedOver(config)
		},
	}.check(t)
}

func TestAdviceOnSASL(t *testing.T) {
	alice := fk.User("alice", password)
	bearer := func(x *adviceRun, alg, subject, signature string) {
		encode := func(text string) string { return base64.RawURLEncoding.EncodeToString([]byte(text)) + "." }
		token := encode(`{"alg":"`+alg+`"}`) + encode(`{"exp":9999999999,"sub":"`+subject+`"}`) + signature
		r := x.dial()
		r.authenticate("OAUTHBEARER", "n,,\x01auth=Bearer "+token+"\x01\x01")
		r.assertServed(metadataRequest())
	}
	adviceCases{
		"add the option fakekafka.User": func(x *adviceRun) {
			x.start(x.added(alice))
			assert.Zero(x, x.dial().login("alice", password))
		},
		"does not use SASL; connect to listener SECURE, or turn off": func(x *adviceRun) {
			assert.Zero(x, x.dialOneOfTwo(alice, fk.SASLPlaintext).login("alice", password))
		},
		"configure the client with one of PLAIN": func(x *adviceRun) {
			x.start(alice)
			r := x.dial()
			if x.fixed {
				r.login("alice", password)
			}
			r.assertServed(metadataRequest())
		},
		"set the client's sasl.mechanism": func(x *adviceRun) {
			x.start(alice)
			assert.Zero(x, x.dial().authenticate(ifFixed(x, "PLAIN", "GSSAPI"), "\x00alice\x00"+password))
		},
		"list this one in the broker config # PLAIN": func(x *adviceRun) {
			x.start(alice, fk.Config("sasl.enabled.mechanisms", ifFixed(x, "SCRAM-SHA-256,PLAIN", "SCRAM-SHA-256")))
			assert.Zero(x, x.dial().login("alice", password))
		},
		"list this one in the broker config # OAUTHBEARER": func(x *adviceRun) {
			x.start(alice, x.added(fk.Config("sasl.enabled.mechanisms", "PLAIN,OAUTHBEARER")))
			bearer(x, "none", "alice", "")
		},
		"pass a validator to fakekafka.OAuthBearer": func(x *adviceRun) {
			accept := func(string, map[string]string) (string, time.Time, error) { return "alice", time.Time{}, nil }
			x.start(fk.OAuthBearer(ifFixed(x, accept, nil)))
			bearer(x, "HS256", "alice", "c2ln")
		},
		"change a claim": func(x *adviceRun) {
			x.start(fk.OAuthBearer(nil), fk.Version("4.1"))
			bearer(x, "none", ifFixed(x, "alice", "???"), "")
		},
	}.check(t)
}

func TestRevokedUserIsNotAdvisedToBeAdded(t *testing.T) {
	t.Parallel()
	problems, _ := runUserTest(t, func(x *adviceRun) {
		x.start(fk.User("alice", password))
		x.k.User("alice").Revoke()
		x.dial().login("alice", password)
	}, false)
	require.Contains(t, problems, "revoked")
	require.NotContains(t, problems, "fakekafka.User")
}

func TestAdviceOnVersions(t *testing.T) {
	produces := func(cluster fk.Option, broken, fixed int16) func(*adviceRun) {
		return func(x *adviceRun) {
			x.start(cluster)
			x.dial().assertServed(versioned(produceTo(x, "orders", 0), ifFixed(x, fixed, broken)))
		}
	}
	sends := func(req kmsg.Request, broken, fixed fk.Option, both ...fk.Option) func(*adviceRun) {
		return func(x *adviceRun) {
			x.start(append(both, ifFixed(x, fixed, broken))...)
			r := x.dial()
			r.Do(&kmsg.FindCoordinatorRequest{CoordinatorKey: "g"})
			r.assertServed(req)
		}
	}
	joins := func(protocol string) kmsg.Request { return (&manualMember{protocol: protocol, id: "m"}).heartbeat(nil) }
	protocols := func(list string) fk.Option { return fk.Config("group.coordinator.rebalance.protocols", list) }
	metadata, topic := versioned(metadataRequest(), 12), fk.Topic("o", 1)
	adviceCases{
		"rules out; lower the Kafka version":     produces(fk.MaxVersion(fk.Produce, 7), 9, 7),
		"does not have; lower the Kafka version": produces(fk.Version("2.8"), 11, 9),
		"assumes to 0.11 or later":               produces(fk.Version("3.9"), 2, 3),
		"assumes to 2.1 or later":                produces(fk.Version("4.3"), 2, 7),
		"or raise the limit":                     sends(metadata, fk.MaxVersion(fk.Metadata, 9), fk.MaxVersion(fk.Metadata, 12)),
		"raise fakekafka.Version":                sends(metadata, fk.Version("2.8"), fk.Version("3.9")),
		`it needs "consumer" in`:                 sends(joins("consumer"), protocols("classic"), protocols("classic,consumer"), topic),
		`and "streams" in`:                       sends(joins("streams"), protocols("classic"), protocols("classic,streams"), topic),
		"group.share.enable=true": sends(joins("share"),
			fk.Config("group.share.enable", "false"), fk.Config("group.share.enable", "true"), fk.Version("4.1"), topic),
		"set its broker version to 2.1 or newer": func(x *adviceRun) {
			current := fk.Version("4.3")
			sends(&kmsg.DescribeConfigsRequest{Version: ifFixed[int16](x, 2, 0)}, current, current)(x)
		},
		"set the request's version to 2 or later": func(x *adviceRun) {
			current := fk.Version("4.3")
			sends(&kmsg.OffsetFetchRequest{Version: ifFixed[int16](x, 2, 0), Group: "g"}, current, current)(x)
		},
		`pass fakekafka.Version("3.9")`: sends(&kmsg.DescribeConfigsRequest{}, fk.Version("4.3"), fk.Version("3.9")),
		"set the request's version to 1 or later": func(x *adviceRun) {
			old := fk.Version("3.9")
			sends(&kmsg.OffsetFetchRequest{Version: ifFixed[int16](x, 1, 0), Group: "g"}, old, old)(x)
		},
		"each advertised address leads to its own broker": func(x *adviceRun) {
			x.start(fk.Version("4.4"), fk.Brokers(2))
			dialBroker(x, x.k, "app", x.k.Broker(ifFixed(x, 2, 1)).Addr()).assertServed(&kmsg.ApiVersionsRequest{
				Version: 5, ClientSoftwareName: "app", ClientSoftwareVersion: "1", ClusterID: new(x.k.ClusterID()), NodeID: 2,
			})
		},
	}.check(t)
}

func TestAdviceOnDenials(t *testing.T) {
	const user = "User:ANONYMOUS"
	allow, deny := fk.Allow(user, fk.OpWrite, fk.OnTopic("orders")), fk.Deny(user, fk.OpWrite, fk.OnTopic("orders"))
	sends := func(req kmsg.Request, broken ...fk.ACL) func(*adviceRun) {
		return func(x *adviceRun) {
			x.start(ifFixed(x, fk.ACLs(allow), fk.ACLs(broken...)))
			x.dial().assertServed(req)
		}
	}
	produces := func(broken ...fk.ACL) func(*adviceRun) {
		return func(x *adviceRun) { sends(produceTo(x, "orders", 0), broken...)(x) }
	}
	adviceCases{
		"needs the ACL: " + allow.String():   produces(),
		"it is blocked by: " + deny.String(): produces(allow, deny),
		"or Write on any topic":              sends(kmsg.NewPtrInitProducerIDRequest()),
	}.check(t)
}
