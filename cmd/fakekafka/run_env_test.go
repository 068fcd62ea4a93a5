package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
)

// TestRunHidesTheVariablesOfAnotherBroker is also its own child, which prints its environment.
func TestRunHidesTheVariablesOfAnotherBroker(t *testing.T) {
	const childVariable = "PRINT_ENVIRONMENT"
	if os.Getenv(childVariable) != "" {
		fmt.Println("\n" + strings.Join(os.Environ(), "\n"))
		return
	}
	t.Setenv(childVariable, "1")
	for _, name := range []string{"FAKEKAFKA_HTTP_URL", "FAKEKAFKA_HTTP_TOKEN", "FAKEKAFKA_TLS_DIR", "SCHEMA_REGISTRY_URL"} {
		t.Setenv(name, "inherited")
	}
	has := func(page, prefix string) bool {
		var stdout, stderr brokertest.LogBuffer
		args := []string{"run", "-http", page, "--", os.Args[0], "-test.run=^" + t.Name() + "$"}
		require.Zero(t, run(t.Context(), args, &stdout, &stderr), stderr.String())
		return strings.Contains(stdout.String(), "\n"+prefix)
	}
	require.False(t, has("off", "FAKEKAFKA_HTTP_"))
	require.False(t, has("off", "FAKEKAFKA_TLS_DIR="))
	require.True(t, has("off", "SCHEMA_REGISTRY_URL=inherited"), "a user's own registry")
	require.True(t, has("0", "FAKEKAFKA_HTTP_URL=http://127.0.0.1:"))
}
