package config

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestUnsetBoundIsRelaxedToAdmitValue(t *testing.T) {
	t.Parallel()
	start := func(static map[string]string) (*Cluster, error) {
		return New(Start{Static: static, PerBroker: map[int32]map[string]string{1: {}}})
	}
	for _, c := range []struct {
		name, value, bound string
		boundDefault       string // Kafka's default for the bound
		enforced           bool   // New rejects a value outside the bound
	}{
		{"group.consumer.heartbeat.interval.ms", "100", "group.consumer.min.heartbeat.interval.ms", "5000", true},
		{"group.share.heartbeat.interval.ms", "20000", "group.share.max.heartbeat.interval.ms", "15000", true},
		{"group.streams.session.timeout.ms", "6000", "group.streams.min.session.timeout.ms", "45000", true},
		{"group.consumer.session.timeout.ms", "90000", "group.consumer.max.session.timeout.ms", "60000", true},
		{"group.consumer.assignment.interval.ms", "20000", "group.consumer.max.assignment.interval.ms", "15000", true},
		{"group.share.record.lock.duration.ms", "1000", "group.share.min.record.lock.duration.ms", "15000", true},
		{"group.share.partition.max.record.locks", "9000", "group.share.max.partition.max.record.locks", "4000", true},
		{"group.streams.num.standby.replicas", "5", "group.streams.max.standby.replicas", "2", true},
		{"group.max.session.timeout.ms", "1000", "group.min.session.timeout.ms", "6000", false},
		{"transaction.state.log.replication.factor", "1", "transaction.state.log.min.isr", "2", false},
	} {
		cluster, err := start(map[string]string{c.name: c.value})
		require.NoError(t, err, c.name)
		require.Equal(t, c.value, cluster.Broker(1).String(c.bound))
		require.Equal(t, c.value, *cluster.defaultOf(brokerDef(c.bound)), "the relaxed bound is reported as a default")

		cluster, err = start(map[string]string{c.name: c.value, c.bound: c.boundDefault})
		if c.enforced {
			require.ErrorContains(t, err, c.bound)
		} else {
			require.NoError(t, err)
			require.Equal(t, c.boundDefault, cluster.Broker(1).String(c.bound))
		}

		cluster, err = start(map[string]string{"num.partitions": "2"})
		require.NoError(t, err)
		require.Equal(t, c.boundDefault, cluster.Broker(1).String(c.bound), "other clusters keep the default")
	}
	cluster, err := start(map[string]string{"group.consumer.heartbeat.interval.ms": "6000"})
	require.NoError(t, err)
	require.Equal(t, 5000, cluster.Broker(1).Int("group.consumer.min.heartbeat.interval.ms"), "a value within the bounds does not change them")
}
