//go:build long || e2e

package cli

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestInvalidAvroNeedsItsFlag(t *testing.T) {
	t.Parallel()
	schema := writeFile(t, "orders.avsc", `{"type":"record","name":"Order","fields":[{"name":"note","type":"string","default":null}]}`)
	fails(t, 2, "-schema-allow-invalid-avro", "-schema-registry", "0", "-schema", schema)
	url := start(t, "-schema-registry", "0", "-schema", schema, "-schema-allow-invalid-avro").registryURL()
	subjects, err := registryClient(t, url).Subjects(limited(t))
	require.NoError(t, err)
	require.Equal(t, []string{"orders-value"}, subjects)
}
