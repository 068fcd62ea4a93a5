package designrules

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Users combine a released module with a newer root, so each internal package that it imports must
// stay compatible. Only package redpanda may link the schema libraries.
func TestTestcontainersImports(t *testing.T) {
	const standin = "clients/testcontainers/internal/standin"
	shared := []string{"fakekafka", "internal/clusterspec", "internal/containerhooks", "internal/kafka/dockerimage"}
	settings := append([]string{standin, "internal/kafka/config", "internal/kafka/listener"}, shared...)
	want := map[string][]string{"internal/standin": shared, "kafka": settings, "redpanda": append(slices.Clip(settings), "schemaregistry")}
	packages := read(t, filepath.Join("..", "..", "clients", "testcontainers")).files
	require.Len(t, packages, len(want))
	for dir, files := range packages {
		for _, f := range files {
			for _, imp := range f.Imports {
				if p, ours := strings.CutPrefix(strings.Trim(imp.Path.Value, `"`), module+"/"); ours {
					assert.Contains(t, want[dir], p, "%s may not import it", dir)
				}
			}
		}
	}
}

// Its dependencies would raise the workspace's versions and slow down "go test work".
func TestTestcontainersIsOutsideTheWorkspace(t *testing.T) {
	work, err := os.ReadFile(filepath.Join("..", "..", "go.work"))
	require.NoError(t, err)
	assert.NotContains(t, string(work), "testcontainers")
}
