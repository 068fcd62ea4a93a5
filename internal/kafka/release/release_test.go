package release

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

func find(t *testing.T, name string) *Release {
	r, err := Find(name)
	require.NoError(t, err)
	return r
}

func TestDefaultIsNotNewest(t *testing.T) {
	var unset *Release
	r := find(t, "4.3")
	require.Equal(t, "4.3", unset.String())
	require.Equal(t, "4.4", Newest().String())
	for _, key := range wire.Keys() {
		require.Equal(t, fmt.Sprint(r.Advertised(key)), fmt.Sprint(unset.Advertised(key)), key)
		require.Equal(t, fmt.Sprint(wire.Advertised(key)), fmt.Sprint(Newest().Advertised(key)), key)
	}
	for key, version := range map[wire.Key]int16{wire.ApiVersions: 5, wire.TxnOffsetCommit: 6, wire.DeleteGroups: 3} {
		require.True(t, Newest().Has(key, version), key)
		require.False(t, unset.Has(key, version), key)
		require.False(t, unset.WithLegacy().Has(key, version), key)
		require.False(t, unset.Capped(map[wire.Key]int16{key: version}).Has(key, version), key)
	}
	require.Equal(t, wire.Features(), r.Features())
	require.False(t, r.ChangesConfigs())
	require.Contains(t, fmt.Sprint(Newest().Features()), "{metadata.version 7 33 33} {share.version 0 2 2}")
	require.Empty(t, find(t, "2.8").Features())
}

func TestFitting(t *testing.T) {
	type caps = map[wire.Key]int16
	require.Nil(t, Fitting(nil))
	require.Nil(t, Fitting(caps{wire.ApiVersions: 4, wire.DeleteGroups: -1, 93: -1}))
	require.Nil(t, Fitting(caps{wire.InitProducerID: 6, 67: 0}), "neither release has these")
	require.Same(t, Newest(), Fitting(caps{wire.ApiVersions: 4, wire.TxnOffsetCommit: 6}))
	require.Same(t, Newest(), Fitting(caps{wire.ApiVersions: 9}))
}

func TestOlderRanges(t *testing.T) {
	require.Equal(t, "0 12 true", fmt.Sprint(find(t, "2.8").Advertised(wire.Fetch)))
	require.Equal(t, "0 13 true", fmt.Sprint(find(t, "v3.1.0").Advertised(wire.Fetch)))
	require.False(t, find(t, "3.6").Has(wire.ConsumerGroupHeartbeat, 0), "an unstable version")
	require.True(t, find(t, "4.0").Has(wire.ConsumerGroupHeartbeat, 1))
	for _, name := range strings.Fields("3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3") {
		require.True(t, find(t, name).Has(wire.Produce, 9), name)
	}
}

func TestUnknownRelease(t *testing.T) {
	for _, name := range []string{"", "2.7", "3", "3.10", "3.1.x", "7.6.0", "#"} {
		_, err := Find(name)
		require.ErrorContains(t, err, "choose from 2.8, 3.0,", name)
	}
}

func TestOldestVersions(t *testing.T) {
	require.Subset(t, find(t, "3.9").min, map[wire.Key]int16{wire.CreateTopics: 0})
	require.Subset(t, find(t, "4.0").min, map[wire.Key]int16{wire.CreateTopics: 2})
	require.Subset(t, Newest().min, map[wire.Key]int16{wire.CreateTopics: 2})
	require.NotContains(t, find(t, "3.6").min, wire.ConsumerGroupHeartbeat)
}

func TestBefore(t *testing.T) {
	var unlimited *Release
	require.True(t, find(t, "3.9").Capped(map[wire.Key]int16{wire.Fetch: 12}).Before(4, 0))
	require.False(t, find(t, "4.0").Before(4, 0))
	require.False(t, find(t, "4.0").Before(3, 9))
	require.False(t, unlimited.Before(4, 3))
	require.True(t, unlimited.Before(4, 4))
}

func TestJarsMatchRecordedBrokers(t *testing.T) {
	for _, name := range []string{"3.6", "3.9", "4.0", "4.1", "4.4"} {
		r := find(t, name)
		_, live, err := parseRanges(r.rows("apis"))
		require.NoError(t, err)
		for _, key := range wire.Keys() {
			want, listed := live[key]
			_, got, ok := r.Advertised(key)
			require.Equal(t, listed, ok, "%s %s", name, key)
			require.True(t, !ok || got == want, "%s %s: got %d, want %d", name, key, got, want)
		}
	}
}

func TestUnrecordedReleaseUsesNextProfile(t *testing.T) {
	for name, recorded := range map[string]string{"2.8": "3.6", "3.5": "3.6", "3.7": "3.9", "3.8": "3.9"} {
		require.Equal(t, find(t, recorded).profile, find(t, name).profile, name)
	}
	require.Equal(t, "[{metadata.version 1 19 19}]", fmt.Sprint(find(t, "3.7").Features()))
	require.Contains(t, fmt.Sprint(find(t, "4.2").Features()), "{metadata.version 7 29 29} {share.version 0 1 1}")
}

func TestTablesTolerateCRLF(t *testing.T) {
	crlf := strings.NewReplacer("\n", "\r\n")
	for line := range strings.Lines(ranges) {
		if jar, apis, _ := strings.Cut(crlf.Replace(line), " "); jar != "#" {
			want := find(t, jar)
			got, err := parse(want.name, apis)
			require.NoError(t, err)
			require.Equal(t, want, got)
		}
	}

	want, got := find(t, "4.1"), find(t, "4.1")
	got.profile = crlf.Replace(got.profile)
	require.NoError(t, got.loadUnstable())
	require.Equal(t, want.unstableFeatures, got.unstableFeatures)
	require.Equal(t, want.unstableMax, got.unstableMax)
	_, wantRemoved := want.Configs("broker")
	_, gotRemoved := got.Configs("broker")
	require.NotEmpty(t, wantRemoved)
	require.Equal(t, wantRemoved, gotRemoved)
}
