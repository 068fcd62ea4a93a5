package servicetest

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/run/gobuild"
	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

// Otherwise a first build would make the program look so expensive that its subtests run in turn.
func TestCompilerIsNoChildOfTheService(t *testing.T) {
	binary.UseGo(t)
	dir, err := filepath.Abs("../internal/run/gobuild/testdata/programs/echo")
	require.NoError(t, err)
	before := childrensCPU()
	_, compilerBefore := gobuild.Spent()
	_, err = gobuild.Build(dir)
	require.NoError(t, err)
	_, compiler := gobuild.Spent()
	require.Less(t, childrensCPU()-before, (compiler-compilerBefore)/2)
}
