package fakekafka_test

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestLoadWarnsIfRetentionDeletesItsRecords(t *testing.T) {
	const old, fresh = `{"key":"k","value":"v","timestamp":"2020-01-01T00:00:00Z"}`, `{"key":"k","value":"v"}`
	for _, c := range []struct{ line, config, fix string }{
		{old, "cleanup.policy=delete", ""},
		{old, "cleanup.policy=compact,delete", ""},
		{old, "retention.ms=86400000", "retention.ms=-1"},
		{fresh, "retention.bytes=0", "retention.bytes=-1"},
		{fresh, "retention.bytes=1000", ""},
		{fresh, "cleanup.policy=delete", ""},
		{old, "retention.ms=-1", ""},
		{old, "cleanup.policy=compact", ""},
		{old, "message.timestamp.type=LogAppendTime", ""},
	} {
		var log bytes.Buffer
		name, value, _ := strings.Cut(c.config, "=")
		k, err := fakekafka.New(fakekafka.Topic("t", 1, fakekafka.With(name, value)), warningsTo(&log))
		require.NoError(t, err)
		require.NoError(t, k.Topic("t").Load(strings.NewReader(c.line)))
		require.NoError(t, k.Topic("t").ApplyRetention())
		require.Equal(t, c.fix != "", len(k.Topic("t").Records()) == 0, "%v", c)
		k.Close()
		require.Equal(t, c.fix != "", log.Len() > 0, "%v: %s", c, &log)
		require.Contains(t, log.String(), c.fix)
	}
}

func TestProduceWarnsOfRetentionOncePerTopic(t *testing.T) {
	var log bytes.Buffer
	k, err := fakekafka.New(fakekafka.Topic("a", 1), fakekafka.Topic("b", 1), warningsTo(&log))
	require.NoError(t, err)
	for _, topic := range []string{"a", "a", "b"} {
		require.NoError(t, k.Topic(topic).Produce(fakekafka.V("fresh")))
		require.NoError(t, k.Topic(topic).Produce(fakekafka.Record{Timestamp: k.Now().Add(-8 * 24 * time.Hour)}))
	}
	k.Close()
	require.Equal(t, 2, strings.Count(log.String(), "retention.ms=-1"), "%s", &log)
}

func warningsTo(log *bytes.Buffer) fakekafka.Option {
	return fakekafka.Logger(slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn})))
}
