package settings

import (
	"cmp"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/security/authn"
	"github.com/fakekafka/fakekafka/internal/security/certs"
)

// The expected values in this package follow the images' startup scripts.

// mounts writes pairs of a path and its content, and returns their root directory.
func mounts(t *testing.T, pairs ...string) string {
	root := t.TempDir()
	for i := 0; i < len(pairs); i += 2 {
		name := filepath.Join(root, pairs[i])
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o700))
		require.NoError(t, os.WriteFile(name, []byte(pairs[i+1]), 0o600))
	}
	return root
}

// container has a variable for each line, and the given files.
func container(t *testing.T, vendor dockerimage.Vendor, environ string, files ...string) Container {
	root := mounts(t, files...)
	c := Container{Vendor: vendor, HostPath: func(name string) (string, error) {
		if _, err := os.Stat(filepath.Join(root, filepath.Dir(name))); err != nil {
			return "", errors.New(name + " is not mounted")
		}
		return filepath.Join(root, name), nil
	}}
	for line := range strings.Lines(environ) {
		c.Environ = append(c.Environ, strings.TrimSpace(line))
	}
	return c
}

func add(t *testing.T, c Container) Set {
	s := Set{}
	_, err := s.AddContainer(c)
	require.NoError(t, err)
	return s
}

type resolved struct {
	Users    map[string]string // those for all mechanisms
	Accounts []authn.Account
	TLS      map[string]certs.Identity
	values   map[string]string
	log      string
}

// given is what comes from elsewhere than the settings.
type given struct{ base, flags clusterspec.Spec }

func describe(s Set, g given, log *slog.Logger) (clusterspec.Spec, error) {
	spec, err := s.Describe(g.base, Image{}, g.flags, log)
	spec = spec.Merge(g.flags)
	return spec, cmp.Or(err, spec.Validate())
}

func resolve(t *testing.T, s Set, g given) resolved {
	t.Helper()
	var text strings.Builder
	spec, err := describe(s, g, slog.New(slog.NewTextHandler(&text, &slog.HandlerOptions{Level: slog.LevelWarn})))
	require.NoError(t, err)
	r := resolved{Users: map[string]string{}, TLS: spec.Stores, values: spec.Values(), log: text.String()}
	for _, a := range spec.Users {
		if a.Mechanism == "" {
			r.Users[a.User] = a.Password
		} else {
			r.Accounts = append(r.Accounts, a)
		}
	}
	require.NotContains(t, r.log, "-secret")
	return r
}

func TestHostNamesAndPorts(t *testing.T) {
	for _, c := range []struct {
		vendor                         dockerimage.Vendor
		environ, listeners, advertised string
	}{
		{dockerimage.Wurstmeister, "KAFKA_ADVERTISED_HOST_NAME=kafka", "PLAINTEXT://:9092", "PLAINTEXT://kafka:9092"},
		{dockerimage.AnyVendor, "KAFKA_ADVERTISED_HOST_NAME=::1\nKAFKA_PORT=9094", "PLAINTEXT://:9094", "PLAINTEXT://[::1]:9094"},
		{dockerimage.Wurstmeister, "KAFKA_HOST_NAME=kafka\nKAFKA_ADVERTISED_PORT=29092", "PLAINTEXT://kafka:9092", "PLAINTEXT://kafka:29092"},
		{dockerimage.Wurstmeister, "HOSTNAME_COMMAND=hostname", "PLAINTEXT://:9092", "PLAINTEXT://_{HOSTNAME_COMMAND}:9092"},
		{dockerimage.Wurstmeister, "KAFKA_ADVERTISED_HOST_NAME=old\nKAFKA_LISTENERS=A://:1\nKAFKA_ADVERTISED_LISTENERS=A://new:1", "A://:1", "A://new:1"},
		{dockerimage.Wurstmeister, "KAFKA_ADVERTISED_HOST_NAME=old\nKAFKA_LISTENERS=A://:1", "A://:1", ""},
		{dockerimage.Confluent, "KAFKA_PORT=1\nKAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:2", "PLAINTEXT://:2", "PLAINTEXT://kafka:2"},
		{dockerimage.AnyVendor, "KAFKA_PORT=tcp://10.0.0.1:9092", "", ""},
		{dockerimage.Bitnami, "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:2", "PLAINTEXT://:9092", "PLAINTEXT://kafka:2"},
		{dockerimage.Bitnami, "KAFKA_PORT=1", "", ""},
		{dockerimage.Apache, "KAFKA_CFG_LISTENERS=A://:1", "", ""},
	} {
		s := add(t, container(t, c.vendor, c.environ))
		require.Equal(t, []string{c.listeners, c.advertised}, []string{s.Get("listeners"), s.Get("advertised.listeners")}, c.environ)
	}

	// With Docker's socket, the image asks for the published port.
	s := add(t, container(t, dockerimage.Wurstmeister, "KAFKA_ADVERTISED_HOST_NAME=kafka", "/var/run/docker.sock", ""))
	require.Equal(t, "PLAINTEXT://kafka:_{PORT_COMMAND}", s.Get("advertised.listeners"))

	// What a file only implies gives way to a variable.
	s = Set{}
	require.NoError(t, s.AddFile(mounts(t, "/f", "port=9093\nadvertised.host.name=old")+"/f"))
	require.Equal(t, "PLAINTEXT://old:9093", s.Get("advertised.listeners"))
	_, err := s.AddContainer(container(t, dockerimage.Confluent, "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://new:1"))
	require.NoError(t, err)
	r := resolve(t, s, given{})
	require.Equal(t, map[string]string{"listeners": "PLAINTEXT://:1", "advertised.listeners": "PLAINTEXT://new:1"}, r.values)
	require.Empty(t, r.log)
}

func TestTopicSeparators(t *testing.T) {
	for separator, list := range map[string]string{
		",": `"a:1:1, b:2:1:compact,delete"`, " ": "a:1:1 b:2:1:compact,delete", ";": "a:1:1;b:2:1:compact,delete;",
		"\n": "a:1:1\nb:2:1:compact,delete\n", `$'\n'`: "a:1:1\nb:2:1:compact,delete",
	} {
		s := Set{}
		image, err := s.AddContainer(Container{Environ: []string{"KAFKA_CREATE_TOPICS=" + list, "KAFKA_CREATE_TOPICS_SEPARATOR=" + separator}})
		require.NoError(t, err)
		require.Equal(t, "a:1:1,b:2:1:compact,delete", image.Topics)
		require.Empty(t, s)
	}
}

// The image's create-topics.sh passes each field to kafka-topics through eval.
func TestTopicListWithOptions(t *testing.T) {
	for list, want := range map[string]string{
		"a:2:1:compact --config=retention.ms=1":                         "a:2:1:compact:retention.ms=1",
		"a:2:1:delete  --config retention.ms=1 --config=segment.ms=2,b": "a:2:1:delete:retention.ms=1:segment.ms=2,b",
		"a:2:1 --config=retention.ms=1":                                 "a:2:1:retention.ms=1",
		`a:2:1:compact --config="segment.ms=2" --config 'flush.ms=3'`:   "a:2:1:compact:segment.ms=2:flush.ms=3",
		"a:2:1:compact,delete --config=retention.ms=1;b--config:1:1":    "a:2:1:compact,delete:retention.ms=1,b--config:1:1",
		"a:2:1 --config=cleanup.policy=compact,delete --if-not-exists":  "a:2:1:cleanup.policy=compact,delete",
	} {
		require.Equal(t, want, TopicList(list, []string{"KAFKA_CREATE_TOPICS_SEPARATOR=;"}), list)
	}
	for _, list := range []string{"a:2:1:compact --config", "a:2:1:compact --config=flush.ms", "a:2:1 --config=flush.ms=3 --other"} {
		_, err := clusterspec.ParseTopics(TopicList(list, nil))
		require.ErrorIs(t, err, clusterspec.ErrTopicSyntax, list)
	}
}

func TestLastTopicOptionWins(t *testing.T) {
	image := Image{Topics: TopicList("a:1:1:delete --config=flush.ms=1 --config=cleanup.policy=compact", nil)}
	spec, err := Set{}.Describe(clusterspec.Spec{}, image, clusterspec.Spec{}, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	require.Equal(t, []string{"flush.ms=1", "cleanup.policy=compact"}, spec.Topics[0].Configs)
}

func TestBitnamiNames(t *testing.T) {
	const environ = `KAFKA_MAX_MESSAGE_BYTES=2000
		KAFKA_CFG_MESSAGE_MAX_BYTES=1000
		KAFKA_SEGMENT_BYTES=2000000
		KAFKA_NUM_PARTITIONS=3
		KAFKA_MIN_INSYNC_REPLICAS=2
		KAFKA_CFG_AUTO_CREATE_TOPICS_ENABLE_FILE=/run/secrets/auto
		KAFKA_CFG_MAX_REQUEST_SIZE=2000`
	want := map[string]string{"message.max.bytes": "2000", "log.segment.bytes": "2000000", "num.partitions": "3", "auto.create.topics.enable": "false"}
	r := resolve(t, add(t, container(t, dockerimage.Bitnami, environ, "/run/secrets/auto", "false\n")), given{})
	require.Equal(t, want, r.values)
	require.Contains(t, r.log, "name it KAFKA_CFG_MIN_INSYNC_REPLICAS")
	require.NotContains(t, r.log, "no broker config")

	want["min.insync.replicas"] = "2" // the image may be another
	require.Equal(t, want, resolve(t, add(t, container(t, dockerimage.AnyVendor, environ, "/run/secrets/auto", "false\n")), given{}).values)
}

func TestBitnamiMountedProperties(t *testing.T) {
	const path = "/bitnami/kafka/config/server.properties"
	c, s := container(t, dockerimage.Bitnami, "KAFKA_CFG_NUM_PARTITIONS=2", path, "listeners=SSL://:1"), Set{}
	require.NoError(t, s.AddContainerFile(c, path))
	_, err := s.AddContainer(c)
	require.NoError(t, err)
	r := resolve(t, s, given{})
	require.Equal(t, map[string]string{"listeners": "SSL://:1"}, r.values)
	require.Contains(t, r.log, "KAFKA_CFG_NUM_PARTITIONS is ignored")
}

func TestVariablesAreReadAsProperties(t *testing.T) {
	s := add(t, Container{Environ: []string{"KAFKA_LISTENERS=A://:1,\\\n  B://:2", `KAFKA_SSL_PRINCIPAL_MAPPING_RULES=RULE:CN=(\\w+)/$1/`}})
	require.Equal(t, "A://:1,B://:2", s.Get("listeners"))
	require.Equal(t, `RULE:CN=(\w+)/$1/`, s.Get("ssl.principal.mapping.rules"))
}

func TestBuiltInClasses(t *testing.T) {
	for _, class := range []string{"kafka.security.auth.SimpleAclAuthorizer", "kafka.security.authorizer.AclAuthorizer"} {
		r := resolve(t, add(t, container(t, dockerimage.Confluent, "KAFKA_AUTHORIZER_CLASS_NAME="+class+`
			KAFKA_SUPER_USERS=User:admin;User:CN=a,OU=b
			KAFKA_PRINCIPAL_BUILDER_CLASS=org.apache.kafka.common.security.auth.DefaultPrincipalBuilder
			KAFKA_SASL_LOGIN_CALLBACK_HANDLER_CLASS=com.example.Login`)), given{})
		require.Equal(t, map[string]string{
			"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users": "User:admin;User:CN=a,OU=b",
		}, r.values)
	}
	_, err := describe(add(t, container(t, dockerimage.Confluent, "KAFKA_PRINCIPAL_BUILDER_CLASS=com.example.Builder")), given{}, slog.New(slog.DiscardHandler))
	require.ErrorContains(t, err, "cannot load class")
}
