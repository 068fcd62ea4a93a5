package compose

import (
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	fixedBroker   = `kafka: {image: apache/kafka, networks: {n: {ipv4_address: 10.5.0.2, ipv6_address: "fd00:0::2"}}, environment: {KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://kafka:9092"}}`
	fixedRegistry = `registry: {image: confluentinc/cp-schema-registry, ports: ["8081:8081"], networks: {n: {ipv4_address: 10.5.0.3}}}`
	fixedNetworks = "networks: {n: {}, other: {}}\nconfigs: {c: {content: 'servers=10.5.0.2:9092'}}\n"
)

func TestWarnsOfFixedAddresses(t *testing.T) {
	const byName = "service app: it cannot reach 10.5.0.2, the fixed address of kafka; use the name kafka instead"
	for app, want := range map[string]string{
		`networks: [n], environment: {BROKERS: "10.5.0.2:9092"}`:            byName,
		`networks: [n], environment: {HOST: 10.5.0.2, PORT: 9092}`:          byName,
		`networks: [n], command: "run --brokers=a:1,10.5.0.2:9092"`:         byName,
		`networks: [n], entrypoint: [sh, -c, "run $${H:-10.5.0.2}"]`:        byName,
		`networks: [n], healthcheck: {test: "nc -z 10.5.0.2 9092"}`:         byName,
		`networks: [n], post_start: [{command: "nc -z 10.5.0.2 9092"}]`:     byName,
		`networks: [n], configs: [c]`:                                       byName,
		`network_mode: "service:db", environment: {BROKERS: 10.5.0.2}`:      byName,
		`networks: [n], environment: {BROKERS: "SSL://[FD00::2]:9092"}`:     "it cannot reach fd00::2, the fixed address of kafka; use the name kafka",
		`networks: [n], environment: {URL: "http://10.5.0.3:8081"}`:         "it cannot reach 10.5.0.3, the fixed address of registry; use the name registry",
		`networks: [n], extra_hosts: ["kafka:10.5.0.2"]`:                    "the fixed address of kafka; in extra_hosts, map kafka to host-gateway instead",
		`networks: [n], extra_hosts: {bus: "[fd00::2]"}`:                    "the fixed address of kafka; in extra_hosts, map bus to host-gateway instead",
		`network_mode: host, environment: {BROKERS: "10.5.0.2:9092"}`:       "the fixed address of kafka; use its address on localhost instead",
		`networks: [n], environment: {BROKERS: "kafka:9092"}`:               "",
		`networks: [n], environment: {A: 10.5.0.20, B: 110.5.0.2}`:          "",
		`networks: [n], environment: {DB: "10.5.0.4:5432", A: "fd00::2:1"}`: "",
		`networks: [other], environment: {BROKERS: "10.5.0.2:9092"}`:        "",
	} {
		_, log, err := load(t, onGateway(false), fixedNetworks+services(fixedBroker, fixedRegistry,
			`db: {image: postgres, networks: {n: {ipv4_address: 10.5.0.4}}}`, `app: {image: shop, `+app+`}`))
		require.NoError(t, err, app)
		t.Run(app, func(t *testing.T) { requireLogged(t, log, "WARN", want) })
	}
}

func TestWarnsOfAnAdvertisedFixedAddress(t *testing.T) {
	const broker = `kafka: {image: apache/kafka, networks: {n: {ipv4_address: 10.5.0.2}}, environment: {KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://10.5.0.2:9092"}}`
	plan, log, err := load(t, onGateway(false), fixedNetworks+services(broker, `app: {image: shop, networks: [n]}`))
	require.NoError(t, err)
	requireLogged(t, log, "WARN", "service kafka: containers cannot reach 10.5.0.2, which listener PLAINTEXT advertises; they must use kafka:9092")
	require.Equal(t, "kafka:9092", plan.Clusters[0].Mirrors[0].Addrs[1].String())

	// A replaced setup service needs no address.
	plan, log, err = load(t, onGateway(false), fixedNetworks+services(broker,
		`init: {image: apache/kafka, networks: [n], command: "kafka-topics --create --topic t --bootstrap-server 10.5.0.2:9092"}`))
	require.NoError(t, err)
	require.Equal(t, "kafka#1=9092 t:0:0", layout(plan))
	requireLogged(t, log, "WARN", "")
}

func TestFixedAddressIsANeed(t *testing.T) {
	_, log, err := load(t, Options{}, fixedNetworks+services(fixedBroker, `app: {image: shop, networks: [n], environment: {HOST: 10.5.0.2}}`))
	require.NoError(t, err)
	requireLogged(t, log, "WARN", "service app: in a container it cannot reach kafka; add -compose-containers")

	plan, _, err := load(t, onGateway(false), fixedNetworks+services(onZooKeeper("kafka", "zk:2181"),
		`zk: {image: zookeeper, networks: {default: {ipv4_address: 10.5.0.5}}}`, `app: {image: shop, environment: {LOCKS: "10.5.0.5:2181"}}`))
	require.NoError(t, err)
	require.Equal(t, Service{"zk", Left, "zookeeper"}, plan.Services[1])
}
