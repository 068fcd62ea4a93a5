//go:build (long || e2e) && unix

package cli

import (
	"os"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

func TestExploreFindsASkippedFinalFlush(t *testing.T) {
	long.Only(t)
	t.Parallel()
	const restart = "restart-before:worker/Produce/out#2"
	collects := func(mode, flags string, code int, texts ...string) {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			args := strings.Fields("explore -log-level info -start-limit 50s -settle 50s -out out " + flags)
			ends(t, command(t, []string{"GORACE=atexit_sleep_ms=0"}, append(args, "--", os.Args[0], "collector", mode)...), code, texts...)
		})
	}
	collects("skips", "-core -faults restart", 1, "-replay '"+restart, "records are missing")
	collects("flushes", "-replay "+restart, 0, "1 schedule passed")
}

func TestExploreLeadsWithCommitsWithoutOutput(t *testing.T) {
	long.Only(t)
	t.Parallel()
	const lead = "the run without faults failed: the worker committed its input, but "
	explores(t, "-out out", relayCommand("-buffer"), 2, lead+"wrote its output only when it was stopped")
	explores(t, "-topic out -check false", relayCommand("-buffer"), 2, lead+"the check command failed")
	explores(t, "-topic out -check false", relayCommand(), 2, "the run without faults failed: the check command failed")
}
