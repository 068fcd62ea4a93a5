//go:build long

package main

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// Two fakekafka brokers must show no difference, so the comparison itself creates none.
func TestOursBesideOurs(t *testing.T) {
	t.Parallel()
	other, err := startOurs(map[string]string{"group.min.session.timeout.ms": "100", "offsets.retention.check.interval.ms": "400",
		"transaction.abort.timed.out.transaction.cleanup.interval.ms": "300"})
	require.NoError(t, err)
	t.Cleanup(func() { other.Close() })
	var out bytes.Buffer
	err = run([]string{"-kafka", other.Bootstrap(), "-n", "2", "-seed", "7"}, &out)
	require.NoError(t, err, out.String())
	require.Contains(t, out.String(), " 0 differences")
}

func TestOptions(t *testing.T) {
	t.Parallel()
	_, err := parse(nil)
	require.ErrorContains(t, err, "-kafka is missing")
	_, err = parse([]string{"-kafka", "x:1", "-areas", "logs"})
	require.ErrorContains(t, err, `no area is called "logs"; there are log, sessions,`)
	o, err := parse([]string{"-kafka", "x:1", "-areas", "classic,log"})
	require.NoError(t, err)
	require.Len(t, o.areas, 2)
}

// A group read that differs is repeated on both brokers. Another area's write can change the response of
// either one, so a new response must not be compared with an old one.
func TestGroupReadsAreRepeatedOnBothBrokers(t *testing.T) {
	t.Parallel()
	var both [2]*side
	for i := range both {
		k, err := startOurs(nil)
		require.NoError(t, err)
		t.Cleanup(k.Close)
		both[i], err = newSide(k.Bootstrap(), "p-")
		require.NoError(t, err)
		t.Cleanup(both[i].close)
		if i == 1 {
			k.On(fakekafka.ListGroups).Times(1).Fail(fakekafka.UnknownServerError)
		}
	}
	s := &session{kafka: both[0], ours: both[1]}
	d, err := s.exchange(0, kmsg.NewPtrListGroupsRequest(), kmsg.NewPtrListGroupsRequest(), nil)
	require.NoError(t, err)
	require.Nil(t, d)
}
