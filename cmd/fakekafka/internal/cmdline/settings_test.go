package cmdline

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
)

func TestEnvBindsLoopbackIfItAdvertisesOnlyLoopback(t *testing.T) {
	const (
		local     = "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:1"
		protocols = "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=A:PLAINTEXT,B:PLAINTEXT "
	)
	for _, c := range []struct{ env, flags, listeners string }{
		{local, "", "PLAINTEXT://127.0.0.1:1"},
		{"KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://[::1]:1", "", "PLAINTEXT://127.0.0.1:1"},
		{"KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://127.0.0.2:1", "", "PLAINTEXT://127.0.0.2:1"},
		{"KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://localhost:1", "", "PLAINTEXT://127.0.0.1:9092"},
		{"KAFKA_ADVERTISED_HOST_NAME=localhost", "", "PLAINTEXT://127.0.0.1:9092"},
		{"KAFKA_ADVERTISED_HOST_NAME=localhost", "-user a:b", "SASL_PLAINTEXT://127.0.0.1:9092"},
		{local + " KAFKA_LISTENERS=PLAINTEXT://:1,CONTROLLER://:2", "", "PLAINTEXT://127.0.0.1:1,CONTROLLER://:2"},
		{"KAFKA_LISTENERS=PLAINTEXT://:1", "-advertise localhost", "PLAINTEXT://127.0.0.1:1"},
		{protocols + "KAFKA_ADVERTISED_LISTENERS=a://localhost:1,B://localhost:2", "", "a://127.0.0.1:1,B://127.0.0.1:2"},
		{protocols + "KAFKA_ADVERTISED_LISTENERS=A://localhost:1,B://localhost:2", "-port 3", "A://:1,B://127.0.0.1:2"},

		{local + " " + dockerimage.OwnImageVariable + "=1", "", "PLAINTEXT://:1"},
		{local + " KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:1", "", "PLAINTEXT://0.0.0.0:1"},
		{local, "-config listeners=PLAINTEXT://:1", "PLAINTEXT://:1"},
		{local, "-advertise kafka", "PLAINTEXT://:1"},
		{"KAFKA_LISTENERS=PLAINTEXT://:1", "", "PLAINTEXT://:1"},
		{protocols + "KAFKA_ADVERTISED_LISTENERS=A://localhost:1,B://kafka:2", "", "A://:1,B://:2"},
		{protocols + "KAFKA_ADVERTISED_LISTENERS=A://localhost:1,B://localhost:2", "-listen :3", "A://:1,B://:2"},
	} {
		t.Run(c.env+" "+c.flags, func(t *testing.T) {
			for pair := range strings.FieldsSeq(c.env) {
				name, value, _ := strings.Cut(pair, "=")
				t.Setenv(name, value)
			}
			var f Flags
			_, err := f.Parse(strings.Fields("-env "+c.flags), f.Sections()...)
			require.NoError(t, err)
			log := slog.New(slog.DiscardHandler)
			given, err := f.describe(Serve, log)
			require.NoError(t, err)
			spec, err := f.describeSettings(given.Spec, false, log)
			require.NoError(t, err)
			require.Equal(t, c.listeners, spec.Settings["listeners"].Value)
		})
	}
}
