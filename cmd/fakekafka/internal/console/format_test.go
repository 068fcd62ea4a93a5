package console

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLogsHaveNoControlCharacters(t *testing.T) {
	for _, json := range []bool{false, true} {
		var out strings.Builder
		slog.New(newHandler(&out, slog.LevelInfo, json)).Info("group \u009b31m", "client", "\u009b31m")
		require.Equal(t, 2, strings.Count(out.String(), `\u009b31m`), out.String())
		require.Equal(t, 1, strings.Count(out.String(), "\n"))
	}
}
