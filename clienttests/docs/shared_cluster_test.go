package docs

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

const sharedClusterPage = "shared-clusters.md"

// The page's file has a TestMain, so it cannot share the binary of TestGuide.
func TestSharedClusterPage(t *testing.T) {
	long.Only(t)
	t.Parallel()
	blocks := parseBlocks(sharedClusterPage, readText(t, "../../docs", sharedClusterPage))
	require.Len(t, blocks, 1)
	g, dir := readGuide(t), t.TempDir()
	writeFile(t, dir, "quickstart/service.go", g.services[franzGo])
	writeFile(t, dir, "quickstart/service_test.go", g.helpers.code)
	writeFile(t, dir, "quickstart/shared_test.go", blocks[0].code)

	// TestMain runs once, so both runs use one cluster.
	out := goTestAsUser(t, dir, "-v", "-count=2", "./quickstart")
	require.Equal(t, 2, strings.Count(out, "--- PASS"), out)

	neverCommits, err := replace(franzCommit, "return nil").apply(g.services[franzGo])
	require.NoError(t, err)
	writeFile(t, dir, "quickstart/service.go", neverCommits)
	workspace := []string{"GOWORK=" + filepath.Join(dir, "go.work")}
	out, err = goIn(t, dir, workspace, "test", "-vet=off", "-ldflags=-s -w", "./quickstart")
	require.Error(t, err, out)
	require.Regexp(t, `committed up to offset 1; .* got: no committed offset`, out)
}
