package fakekafka_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

const oldSeed = `{"value": "old", "timestamp": "2020-01-01T00:00:00Z"}` + "\n"

func TestLoadLiftsOnlyTheDefaultRetention(t *testing.T) {
	t.Parallel()
	recent := fmt.Sprintf(`{"value": "recent", "timestamp": %d}`, time.Now().UnixMilli())
	for name, c := range map[string]struct {
		options []fk.Option
		file    string
		kept    int
	}{
		"old":               {[]fk.Option{fk.Topic("t", 1)}, oldSeed, 1},
		"recent":            {[]fk.Option{fk.Topic("t", 1)}, recent, 1},
		"zero":              {[]fk.Option{fk.Topic("t", 1)}, `{"value": "v", "timestamp": 0}`, 1},
		"one of two":        {[]fk.Option{fk.Topic("t", 1)}, oldSeed + `{"value": "v"}`, 2},
		"no timestamps":     {[]fk.Option{fk.Topic("t", 1)}, `{"value": "v"}`, 0},
		"the topic's limit": {[]fk.Option{fk.Topic("t", 1, fk.With("retention.ms", "604800000"))}, oldSeed, 0},
		"the broker's":      {[]fk.Option{fk.Topic("t", 1), fk.Config("log.retention.hours", "168")}, oldSeed, 0},
	} {
		t.Run(name, func(t *testing.T) {
			k := fk.Start(t, c.options...)
			k.Topic("t").Load(strings.NewReader(c.file))
			k.FastForward(8 * 24 * time.Hour)
			require.Len(t, k.Topic("t").Records(), c.kept)
		})
	}
}

func TestLoadLiftsTheRetentionOfItsScopeOnly(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("t", 1))
	scoped := k.Scope(t, fk.Topic("t", 1)).Topic("t")
	scoped.Load(strings.NewReader(oldSeed))
	k.Topic("t").Produce(fk.V("old").At(longAgo))
	k.FastForward(time.Minute)
	require.Len(t, scoped.Records(), 1)
	require.Empty(t, k.Topic("t").Records())
}

func TestFailedLoadKeepsTheRetention(t *testing.T) {
	t.Parallel()
	k, err := fk.New(fk.Topic("t", 1))
	require.NoError(t, err)
	defer k.Close()
	require.Error(t, k.Topic("t").Load(strings.NewReader(oldSeed+`{"value": "v", "partition": 9}`)))
	info, err := k.Topic("t").Describe()
	require.NoError(t, err)
	require.Empty(t, info.Configs)
}

func TestLoadSaysHowToTestRetention(t *testing.T) {
	t.Parallel()
	for _, seed := range []string{oldSeed, fmt.Sprintf(`{"value": "v", "timestamp": %d}`, time.Now().UnixMilli())} {
		log := faketb.New(t)
		k := fk.Start(log, fk.Topic("t", 1))
		topic := k.Topic("t")
		topic.Load(strings.NewReader(seed))
		require.Len(t, log.Logs(), 1)
		require.Contains(t, log.Logs()[0], "to test retention, set retention.ms on the topic")

		topic.SetConfig("retention.ms", "604800000")
		k.FastForward(8 * 24 * time.Hour)
		require.Empty(t, topic.Records())
		require.Empty(t, log.End())
	}
}
