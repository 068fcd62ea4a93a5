//go:build long || e2e

package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/fakekafka/fakekafka/fakekafka"
)

const oldRecord = `{"value":"seed","timestamp":"2020-01-01T00:00:00Z"}`

// recordsAfterEightDays opens a data directory, lets eight days pass and counts the records of t.
func recordsAfterEightDays(t *testing.T, dir string) int {
	k := fakekafka.Start(t, fakekafka.DataDir(dir))
	defer k.Close()
	k.FastForward(8 * 24 * time.Hour)
	return len(k.Topic("t").Records())
}

func TestLoadedRecordsOutliveDefaultRetention(t *testing.T) {
	t.Parallel()
	for _, flags := range [][]string{nil, {"-topic", "t:3"}} {
		dir := t.TempDir()
		p := start(t, append(flags, "-data-dir", dir, "-load", writeFile(t, "t.jsonl", oldRecord+"\n"+`{"value":"new"}`))...)
		p.kill()
		require.NotContains(t, p.log(), "WARN")
		require.Equal(t, 2, recordsAfterEightDays(t, dir))
	}
}

func TestLoadKeepsTheUsersRetentionAndWarns(t *testing.T) {
	t.Parallel()
	file := writeFile(t, "t.jsonl", `{"value":"seed"}`)
	for warning, flags := range map[string][]string{
		"retention.ms=5000 ":      {"-topic", "t:retention.ms=5000"},
		"retention.ms=604800000 ": {"-config", "log.retention.hours=168"},
		"retention.ms=120000 ":    {"-config-file", writeFile(t, "server.properties", "log.retention.minutes=2")},
		"retention.bytes=4096 ":   {"-config", "log.retention.bytes=4096"},
	} {
		name, _, _ := strings.Cut(warning, "=")
		start(t, append(flags, "-load", file)...).await("WARN", warning, name+"=-1")
	}

	dir := t.TempDir()
	p := start(t, "-data-dir", dir)
	_, err := p.admin().AlterBrokerConfigs(limited(t), []kadm.AlterConfig{{Name: "log.retention.ms", Value: kadm.StringPtr("60000")}})
	require.NoError(t, err)
	p.kill()
	for range 2 { // the second start skips the topic
		p = start(t, "-data-dir", dir, "-load", file)
		p.await("WARN", "retention.ms=60000 ")
		p.kill()
	}
	require.Zero(t, recordsAfterEightDays(t, dir))
	start(t, "-data-dir", dir, "-load", file).await("WARN", "has lost records", "delete the topic")
}

func TestLoadBeyondMaxMemoryWarns(t *testing.T) {
	t.Parallel()
	file := writeFile(t, "t.jsonl", strings.Repeat(`{"value":"`+strings.Repeat("x", 1000)+`"}`+"\n", 3000))
	start(t, "-max-memory", "1m", "-load", file).await("WARN", "dropped", "-max-memory")
}
