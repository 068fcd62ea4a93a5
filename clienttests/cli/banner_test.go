//go:build long || e2e

package cli

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheBannersCommandsWork(t *testing.T) {
	t.Parallel()
	schema := writeFile(t, "orders.avsc", `{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}`)
	for topics, want := range map[string]string{
		"orders": "greetings", "orders,users:1:compact,notes": "notes", "orders,greetings:1:compact": "greetings-2",
	} {
		s := serve(t, "-schema-registry", "0", "-schema", schema, "-topic", topics)
		topic := regexp.MustCompile(`echo (?:'hello' |hello)\| fakekafka produce (\S+)`).FindStringSubmatch(s.announced)[1]
		require.Equal(t, want, topic)
		require.Contains(t, s.announced, "fakekafka consume "+topic+" ")
		s.run(0, "hello\n", "produce "+topic)
		require.Equal(t, "hello\n", s.consume(topic))
	}
}

func TestTheBannerNamesTheFlagForAMissingTopic(t *testing.T) {
	t.Parallel()
	for _, config := range []string{"auto.create.topics.enable=false", "default.replication.factor=3", "log.cleanup.policy=compact"} {
		flags := []string{"-config", config, "-topic", "users:1:compact"}
		banner := launch(t, command(t, nil, append(flags, "-http", "0", "-port", "0")...)).startup()
		require.NotContains(t, banner, "fakekafka produce")

		s := serve(t, append(flags, "-topic", submatch(t, `Try it after a restart with -topic (\S+)`, banner))...)
		s.run(0, "hello\n", "produce "+submatch(t, `fakekafka produce (\S+)`, s.announced))
	}
}

func TestTheBannerUsesAStoredTopicWithoutAutomaticCreation(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	serve(t, "-data-dir", dir, "-topic", "notes").kill()
	s := serve(t, "-data-dir", dir, "-config", "auto.create.topics.enable=false")
	require.Contains(t, s.announced, "fakekafka produce notes ")
	s.run(0, "hello\n", "produce notes")
}
