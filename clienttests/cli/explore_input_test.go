//go:build long || e2e

package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

func TestExploreSaysWhenTheInputHasOnePartition(t *testing.T) {
	t.Parallel()
	const note = "note: the input has records in only one partition"
	flags := strings.Fields("-out out -replay " + crashAfterProduce)
	ends(t, exploreCommand(t, flags, relayCommand()), 0, note)

	more := writeFile(t, "more.jsonl", `{"key": "b", "value": 3}`+"\n"+`{"key": "c", "value": 4}`+"\n"+`{"key": "d", "value": 5}`)
	stdout, _ := ends(t, exploreCommand(t, append(flags, "-load", "in="+more), relayCommand()), 0, "the input gets 2 partitions")
	require.NotContains(t, stdout, note)
}

func TestExploreShowsTheOffsetResetOnRequest(t *testing.T) {
	long.Only(t)
	t.Parallel()
	const note = "auto.offset.reset=latest"
	// The worker that skips its input never commits, so only the limit ends its run.
	const flags = "-out out -wait-limit 3s -replay crash-before:worker/Produce/out#1"
	explores(t, flags, relayCommand(), 0, note, "-offset-reset")
	explores(t, flags+" -offset-reset", relayCommand(), 1, "FAILURE: worker crashed")
	stdout, _ := ends(t, exploreCommand(t, strings.Fields(flags+" -offset-reset"), relayCommand("-earliest")), 0)
	require.NotContains(t, stdout, note)
}
