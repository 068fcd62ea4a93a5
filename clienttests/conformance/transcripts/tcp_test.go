//go:build long

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// TestScenariosOverTCP replays the scenarios of over-tcp.txt on the command, at Kafka's timings.
func TestScenariosOverTCP(t *testing.T) {
	long.Only(t)
	text, err := os.ReadFile("../over-tcp.txt")
	require.NoError(t, err)
	var files []string
	for line := range strings.Lines(string(text)) {
		if id := strings.TrimSpace(line); id != "" && id[0] != '#' {
			files = append(files, "../golden/"+id+".json")
		}
	}
	scenarios, err := loadScenarios("../golden", files...)
	require.NoError(t, err)
	known, err := readDifferences("..", false, true)
	require.NoError(t, err)
	inMemory, err := readDifferences("..", false, false)
	require.NoError(t, err)
	for id := range inMemory {
		if known[id] == nil {
			assert.Contains(t, files, "../golden/"+id+".json", "only TCP can show that this scenario matches")
		}
	}

	path := binary.Path(t)
	var running errgroup.Group // the scenarios mostly wait, so GOMAXPROCS would be too low a limit
	running.SetLimit(6)
	for _, sc := range scenarios {
		running.Go(func() error {
			t.Run(sc.id, func(t *testing.T) {
				if err := replayOnFakekafka(t.Context(), path, runner{sc: sc}, known); err != nil {
					t.Error(err)
				}
			})
			return nil
		})
	}
	running.Wait()
}

func TestCommandCountsFailures(t *testing.T) {
	const step = `"steps": [{"api": "ListGroups", "version": 0, "expect": {"ErrorCode": CODE, "Groups": []}}]`
	for _, tc := range []struct {
		name, scenario string
		failed         int
	}{
		{"match", `{` + strings.Replace(step, "CODE", "0", 1) + `}`, 0},
		{"unlisted difference", `{` + strings.Replace(step, "CODE", "15", 1) + `}`, 1},
		{"broker does not start", `{"needs": {"num.partitions": "many"}, "steps": []}`, 1},
	} {
		t.Run(tc.name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "scenario.json")
			require.NoError(t, os.WriteFile(file, []byte(tc.scenario), 0o644))
			// This one passes only if its listed differences occur.
			const listed = "../golden/consumer-groups/leave-of-six-log.json"
			var c command
			require.NoError(t, c.run(t.Context(), []string{"fakekafka", "-default-timings", "-binary", binary.Path(t), file, listed}))
			assert.Equal(t, tc.failed, c.failed)
			assert.Equal(t, 2-tc.failed, c.passed)
		})
	}
	assert.EqualError(t, new(command).run(t.Context(), []string{"fakekafka", "-run", "nothing", "../old-requests"}), "no scenario is selected")
}
