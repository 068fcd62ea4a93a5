package broker_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestSetConfigNamesALaterRelease(t *testing.T) {
	t.Parallel()
	start := func(version string) *fakekafka.Cluster {
		k, err := fakekafka.New(fakekafka.Version(version), fakekafka.Topic("t", 1))
		require.NoError(t, err)
		t.Cleanup(func() { k.Close() })
		return k
	}
	for _, c := range []struct{ version, name, value, later string }{
		{"4.3", "errors.deadletterqueue.topic.name", "dlq.t", "4.4"},
		{"4.3", "errors.deadletterqueue.copy.record.enable", "true", "4.4"},
		{"3.9", "consumer.session.timeout.ms", "50000", "4.3"},
	} {
		require.ErrorContains(t, start(c.version).Group("g").SetConfig(c.name, c.value), "a later release has it: select version "+c.later)
		require.NoError(t, start(c.later).Group("g").SetConfig(c.name, c.value))
	}
	k := start("4.3")
	require.ErrorContains(t, k.Topic("t").SetConfig("errors.deadletterqueue.group.enable", "true"), "select version 4.4")
	require.NoError(t, start("4.4").Topic("t").SetConfig("errors.deadletterqueue.group.enable", "true"))
	for _, name := range []string{"no.such.config", "share.auto.offset.reset"} {
		err := k.Group("g").SetConfig(name, "invalid")
		require.Error(t, err)
		require.NotContains(t, err.Error(), "release")
	}
}
