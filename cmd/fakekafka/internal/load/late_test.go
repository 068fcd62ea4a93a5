package load

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
)

func TestLateInputKeepsThePlaceOfEachRecord(t *testing.T) {
	var lines strings.Builder
	for i := range 40 {
		place := []string{`"key": null`, fmt.Sprintf(`"key": "k%d"`, i), `"key": "a", "partition": 1`}[i%3]
		fmt.Fprintf(&lines, `{%s, "value": "%d"}`+"\n", place, i)
	}
	path := filepath.Join(t.TempDir(), "in.jsonl")
	require.NoError(t, os.WriteFile(path, []byte(lines.String()), 0o600))
	in, err := Read(Options{Files: []string{path}}, clusterspec.Spec{}, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	start := func(late *Late) *fakekafka.Cluster {
		k := fakekafka.Start(t, fakekafka.Topic("in", 3), in.Option())
		_, err := in.AppendSpread(k, late, false, func() error { return nil }, nil)
		require.NoError(t, err)
		return k
	}
	values := func(k *fakekafka.Cluster) (byPartition [3][]string) {
		for _, r := range k.Topic("in").Records() {
			byPartition[r.Partition] = append(byPartition[r.Partition], string(r.Value))
		}
		return byPartition
	}
	var late Late
	want, k := values(start(nil)), start(&late)
	for p, early := range values(k) {
		require.NotEmpty(t, early)
		require.Equal(t, want[p][:(len(want[p])+1)/2], early)
	}
	require.NoError(t, late.Produce())
	require.Equal(t, want, values(k))
}
