package web_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/web"
)

// endedTest runs cleanups at once.
type endedTest struct {
	testing.TB
	failed bool
	log    string
}

func (e *endedTest) Name() string                    { return "TestX/../<b>" }
func (e *endedTest) Failed() bool                    { return e.failed }
func (e *endedTest) Cleanup(f func())                { f() }
func (e *endedTest) Logf(format string, args ...any) { e.log = fmt.Sprintf(format, args...) }

func TestSaveChartOnFailure(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	k.Join("billing", fakekafka.Member{ClientID: "worker", Topics: []string{"orders"}})
	k.Group("billing").AwaitStable(t, 1)
	dir := filepath.Join(t.TempDir(), "artifacts")

	web.SaveChartOnFailure(&endedTest{TB: t}, k, dir)
	require.NoDirExists(t, dir)

	failed := &endedTest{TB: t, failed: true}
	requireSaved := func(name string) {
		require.Contains(t, failed.log, filepath.Join(dir, name))
		html, err := os.ReadFile(filepath.Join(dir, name))
		require.NoError(t, err)
		require.Contains(t, string(html), `"members":["worker"]`)
		require.NotContains(t, string(html), "<b>")
	}
	web.SaveChartOnFailure(failed, k, dir)
	requireSaved("TestX_b_.html")

	k.Close()
	t.Setenv("FAKEKAFKA_ARTIFACTS", dir)
	web.SaveChartOnFailure(failed, k, "")
	requireSaved("TestX_b_-2.html")

	web.SaveChartOnFailure(failed, k, filepath.Join(dir, "TestX_b_.html"))
	require.Contains(t, failed.log, "cannot save")
}
