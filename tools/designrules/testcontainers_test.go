package designrules

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A user of package kafka must not compile the schema libraries. The layers keep the registry out of
// the root module's packages that it can reach, so its direct imports decide.
func TestOnlyRedpandaLinksTheRegistry(t *testing.T) {
	importers := map[string]bool{}
	for dir, files := range read(t, filepath.Join("..", "..", "clients", "testcontainers")).files {
		for _, f := range files {
			for _, imp := range f.Imports {
				p := strings.Trim(imp.Path.Value, `"`)
				if withinAny(p, []string{module + "/schemaregistry", module + "/clients/testcontainers/redpanda"}) {
					importers[dir] = true
				}
			}
		}
	}
	assert.Equal(t, map[string]bool{"redpanda": true}, importers)
}

// Its dependencies would raise the workspace's versions and slow down "go test work".
func TestTestcontainersIsOutsideTheWorkspace(t *testing.T) {
	work, err := os.ReadFile(filepath.Join("..", "..", "go.work"))
	require.NoError(t, err)
	assert.NotContains(t, string(work), "testcontainers")
}
