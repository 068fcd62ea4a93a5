package compose

import (
	"net"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func onGateway(shared bool) Options {
	return Options{Gateway: &Gateway{IP: net.IPv4(172, 17, 0, 1), Shared: shared, IsFree: func(int32) bool { return true }}}
}

const (
	// The internal port 9092 is also the published port of the other listener.
	crossedPorts = `kafka: {image: apache/kafka, ports: ["9092:9094"], environment: {KAFKA_LISTENERS: "IN://:9092,OUT://:9094", ` +
		`KAFKA_ADVERTISED_LISTENERS: "IN://kafka:9092,OUT://localhost:9092", KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: "IN:PLAINTEXT,OUT:PLAINTEXT"}}`
	dialingApp = `app: {image: shop, environment: {BROKERS: "kafka:9092"}}`
)

func TestWarnsOfServicesThatNeedTheBroker(t *testing.T) {
	_, log, err := load(t, Options{}, services(crossedPorts, dialingApp, `job: {image: shop, depends_on: [kafka]}`, `db: {image: postgres}`))
	require.NoError(t, err)
	require.Contains(t, log, "service app, job: in a container it cannot reach kafka; add -compose-containers")
}

func TestGatewayConflicts(t *testing.T) {
	_, _, err := load(t, onGateway(true), services(crossedPorts, dialingApp))
	require.ErrorContains(t, err, "add -port 0")
	free := onGateway(true)
	free.FreePorts = true
	_, _, err = load(t, free, services(crossedPorts, dialingApp))
	require.NoError(t, err)

	_, log, err := load(t, onGateway(false), services(crossedPorts, `ui: {image: shop, ports: ["9092:80"]}`))
	require.NoError(t, err)
	require.Contains(t, log, "containers cannot reach kafka:9092, because the service ui publishes port 9092")

	plan, _, err := load(t, onGateway(true), services(dialingApp,
		`kafka: {image: apache/kafka, ports: ["9092:9092"], environment: {KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://kafka:9092"}}`))
	require.NoError(t, err)
	require.Equal(t, "kafka#1=0", layout(plan))
	require.Equal(t, "kafka:9092", plan.Clusters[0].Mirrors[0].Addrs[1].String())
}

func TestOverrideKeepsAnEditedFile(t *testing.T) {
	plan, _, err := load(t, onGateway(false), services(crossedPorts, dialingApp))
	require.NoError(t, err)
	o := plan.Override
	require.NoError(t, o.Write())
	o.Text = append(o.Text, "x-new: 1\n"...)
	require.NoError(t, o.Write())
	edited := append(signed(o.Text), "x-mine: 1\n"...)
	require.NoError(t, os.WriteFile(o.Path, edited, 0o600))
	require.ErrorContains(t, o.Write(), "was edited")
	kept, err := os.ReadFile(o.Path)
	require.NoError(t, err)
	require.Equal(t, edited, kept)
}

func TestRegistryTagDecidesAvroValidation(t *testing.T) {
	for tag, want := range map[string]bool{"7.6.0": true, "8.0.4": true, "8.0.5": false, "8.1.1": true, "8.3.1": false, "latest": false} {
		plan, _, err := load(t, Options{}, services(oneBroker, "registry: {image: 'confluentinc/cp-schema-registry:"+tag+"'}"))
		require.NoError(t, err)
		require.Equal(t, want, *plan.Clusters[0].Registry.AllowInvalidAvro, tag)
	}
}
