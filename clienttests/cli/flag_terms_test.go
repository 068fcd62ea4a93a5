//go:build long || e2e

package cli

import "testing"

func TestStartupErrorsNameFlags(t *testing.T) {
	t.Parallel()
	fails(t, 1, "-brokers 3", "-topic", "a:1:3")
	fails(t, 2, `topic "a" with 0 partitions`, "-topic", "a:0")
	fails(t, 2, "-max-memory 512", "-max-memory", "512")
}
