//go:build long || e2e

package cli

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// interruptLoad leaves a data directory as a kill does after the first of three records.
func interruptLoad(t *testing.T) (dir, file string) {
	const line = `{"value":"a","headers":{"h":"1"}}` + "\n"
	dir = t.TempDir()
	start(t, "-data-dir", dir, "-load", writeFile(t, "orders.jsonl", line)).kill()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "loading", "orders"), nil, 0o600))
	return dir, writeFile(t, "orders.jsonl", line+line+`{"value":"b"}`)
}

func TestInterruptedLoadResumes(t *testing.T) {
	t.Parallel()
	dir, file := interruptLoad(t)
	p := start(t, "-data-dir", dir)
	p.await("partly loaded", "orders")
	require.NoError(t, produce(t, p.client(), "orders", "from a client"))
	p.kill()

	for _, message := range []string{"resuming", "-load skipped"} {
		p = start(t, "-data-dir", dir, "-load", file)
		p.await(message, "orders")
		require.Equal(t, []string{"a", "from a client", "a", "b"}, consumeUntil(t, p.client(kgo.ConsumeTopics("orders")), "b"))
		p.kill()
	}
}

func TestInterruptedLoadFailsAfterRecordsWereDeleted(t *testing.T) {
	t.Parallel()
	dir, file := interruptLoad(t)
	p := start(t, "-data-dir", dir)
	_, err := p.admin().DeleteRecords(limited(t), kadm.OffsetsList{{Topic: "orders", At: 1}}.Offsets())
	require.NoError(t, err)
	p.kill()
	fails(t, 1, "partly loaded", "-data-dir", dir, "-load", file)

	// The error advises these steps.
	p = start(t, "-data-dir", dir)
	_, err = p.admin().DeleteTopic(limited(t), "orders")
	require.NoError(t, err)
	p.kill()
	p = start(t, "-data-dir", dir, "-load", file)
	require.Equal(t, []string{"a", "a", "b"}, consumeUntil(t, p.client(kgo.ConsumeTopics("orders")), "b"))
}
