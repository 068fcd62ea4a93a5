package web_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/web"
)

// unsafeName is a test whose name is neither a file name nor HTML text.
type unsafeName struct{ *faketb.TB }

func (unsafeName) Name() string { return "TestX/../<b>" }

func TestSaveChartOnFailure(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	k.Join("billing", fakekafka.Member{ClientID: "worker", Topics: []string{"orders"}})
	k.Group("billing").AwaitStable(t, 1)
	dir := filepath.Join(t.TempDir(), "artifacts")

	passed := faketb.New(t)
	web.SaveChartOnFailure(passed, k, dir)
	require.Empty(t, passed.End())
	require.NoDirExists(t, dir)

	var log string
	fail := func(dir string) {
		tb := unsafeName{faketb.New(t)}
		web.SaveChartOnFailure(tb, k, dir)
		tb.Error("failed")
		require.Equal(t, "failed", tb.End())
		log = strings.Join(tb.Logs(), "\n")
	}
	requireSaved := func(name string) {
		require.Contains(t, log, filepath.Join(dir, name))
		html, err := os.ReadFile(filepath.Join(dir, name))
		require.NoError(t, err)
		require.Contains(t, string(html), `"members":["worker"]`)
		require.NotContains(t, string(html), "<b>")
	}
	fail(dir)
	requireSaved("TestX_b_.html")

	k.Close()
	t.Setenv("FAKEKAFKA_ARTIFACTS", dir)
	fail("")
	requireSaved("TestX_b_-2.html")

	fail(filepath.Join(dir, "TestX_b_.html"))
	require.Contains(t, log, "cannot save")
}
