package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
)

func TestBrokerCommand(t *testing.T) {
	const data = "-data-dir /var/lib/kafka/data"
	for _, c := range []struct{ env, flags, want string }{
		{"", "", data + " -listen :9092 -advertise localhost"},
		{"KAFKA_LISTENERS=", "", data + " -listen :9092 -advertise localhost"},
		{"KAFKA_PORT=tcp://kafka:9092", "", data + " -listen :9092 -advertise localhost"},
		{"KAFKA_PORT=9093", "", data},
		{"ALLOW_PLAINTEXT_LISTENER=yes", "", "-data-dir /bitnami/kafka/data -listen :9092"},
		{"KAFKA_CFG_LISTENERS=A://:1", "", "-data-dir /bitnami/kafka/data"},
		{"KAFKA_ADVERTISED_LISTENERS=A://a:1 KAFKA_LOG_DIRS=/a,/b", "", "-data-dir /a"},
		{"", "-advertise kafka", data + " -listen :9092 -advertise kafka"},
		{"", "-port=1", data + " -listen 0.0.0.0 -advertise localhost -port=1"},
		{"", "--data-dir=/d -listen :1", "--data-dir=/d -listen :1"},
		{"", "-config listeners=A://:1", data + " -config listeners=A://:1"},
		{"", "-topic listen", data + " -listen :9092 -advertise localhost -topic listen"},
	} {
		command, env := brokerCommand(strings.Fields(c.flags), strings.Fields(c.env))
		if got, want := strings.Join(command, " "), "/usr/bin/fakekafka -env "+c.want; got != want {
			t.Errorf("environment %q, flags %q:\n got %s\nwant %s", c.env, c.flags, got, want)
		}
		if !slices.Contains(env, dockerimage.OwnImageVariable+"=1") {
			t.Error("the broker may bind loopback, which published ports cannot reach")
		}
		if slices.Contains(env, "KAFKA_LOG_DIRS=/a,/b") {
			t.Error("the broker still gets KAFKA_LOG_DIRS")
		}
	}
}

// In Bitnami's libkafka.sh, KAFKA_LOG_DIRS is an alias that replaces KAFKA_CFG_LOG_DIRS.
func TestTwoVariablesForTheDataDirectory(t *testing.T) {
	volume := t.TempDir()
	vars := dockerimage.Variables{"KAFKA_LOG_DIRS": "/alias", "KAFKA_CFG_LOG_DIRS": volume + ",/other"}
	if got := dataDirOf(vars); got != "/alias" {
		t.Errorf("got %s, want /alias", got)
	}
	if err := os.WriteFile(filepath.Join(volume, "format"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if got := dataDirOf(vars); got != volume {
		t.Errorf("got %s, want the volume that has data, %s", got, volume)
	}
}

func TestReportedLogDirectory(t *testing.T) {
	for _, c := range []struct{ env, flags, want string }{
		{"", "", "/var/lib/kafka/data"},
		{"ALLOW_PLAINTEXT_LISTENER=yes", "", "/bitnami/kafka/data"},
		{"KAFKA_CFG_LOG_DIRS=/a,/b", "", "/a"},
		{"", "-data-dir /d", "/var/lib/kafka/data"},
		{"KAFKA_LOG_DIR=/a", "-data-dir /d", "/a"},
		{"", "-config-file server.properties", ""},
		{"", "-config log.dir=/a", ""},
	} {
		_, env := brokerCommand(strings.Fields(c.flags), strings.Fields(c.env))
		if got := dockerimage.ReadVariables(env).Setting(logDirSettings...); got != c.want {
			t.Errorf("environment %q, flags %q: got %q, want %q", c.env, c.flags, got, c.want)
		}
	}
}
