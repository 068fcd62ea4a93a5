package binary

import (
	"os/exec"
	"testing"

	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
)

// UseGo prepares a test that runs the go command. The test then runs each time, because go test does not
// see what that command reads. It is skipped if there is no go command, as under Wine.
func UseGo(tb testing.TB) {
	tb.Helper()
	if _, err := exec.LookPath("go"); err != nil {
		tb.Skip("needs a Go toolchain for this system")
	}
	testcache.Disable(tb)
}
