//go:build (long || e2e) && unix

package cli

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

func TestExploreNamesTheCauseOfAFailedCheck(t *testing.T) {
	long.Only(t)
	t.Parallel()
	charges := filepath.Join(t.TempDir(), "charges")
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		before, _ := os.ReadFile(charges) // it is missing at first
		assert.NoError(t, os.WriteFile(charges, append(before, 'x'), 0o600))
	}))
	defer server.Close()
	cmd := exploreCommand(t, []string{
		"-topic", "in:1", "-topic", "out", "-proxy", "shop=" + server.Listener.Addr().String(), "-replay", "crash-after:worker/External/shop+POST+%2Fcharges#1",
		"-setup", `rm -f "$CHARGES"`, "-check", `test "$(cat "$CHARGES")" = xx`,
	}, relayCommand("-job", "-url", "http://{proxy:shop}/charges"))
	cmd.Env = append(cmd.Env, "CHARGES="+charges)
	ends(t, cmd, 1, "\n  cause: the step \"shop POST /charges\" took effect 3 times instead of 2, because it was repeated after a restart; make it idempotent",
		"    worker: started", "    --- FAULT: worker crashed after its 1st call (shop POST /charges) ---\n")
}
