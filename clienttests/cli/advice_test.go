//go:build long || e2e

package cli

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestAdviceOnLoadedRecords(t *testing.T) {
	t.Parallel()
	file := writeFile(t, "t.jsonl", `{"value":"seed"}`)
	load := func(dir, retention string) []string {
		return []string{"-data-dir", dir, "-load", file, "-topic", "t:retention.ms=" + retention}
	}
	kept := t.TempDir()
	p := start(t, load(kept, "-1")...)
	p.kill()
	require.NotContains(t, p.log(), "WARN")
	require.Equal(t, 1, recordsAfterEightDays(t, kept))

	lost := t.TempDir()
	p = start(t, load(lost, "86400000")...)
	p.await("set retention.ms=-1 on the topic")
	p.kill()
	require.Zero(t, recordsAfterEightDays(t, lost))

	p = start(t, load(lost, "86400000")...)
	p.await("delete the topic and restart to load it again")
	_, err := p.admin().DeleteTopic(t.Context(), "t")
	require.NoError(t, err)
	p.kill()
	p = start(t, load(lost, "-1")...)
	require.Equal(t, []string{"seed"}, consumeUntil(t, p.client(kgo.ConsumeTopics("t")), "seed"))
}
