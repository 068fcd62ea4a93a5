//go:build long || e2e

package cli

import (
	"bufio"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

// BenchmarkComposeReady measures the time from the start of the process to its ready line.
func BenchmarkComposeReady(b *testing.B) {
	bin := binary.Path(b)
	for _, name := range []string{"apache-default", "apache-three", "confluent-registry", "two-clusters"} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				cmd := exec.Command(bin, "-compose", composeDir(name), "-port", "0", "-http", "0")
				stdout, err := cmd.StdoutPipe()
				require.NoError(b, err)
				require.NoError(b, cmd.Start())
				line, err := bufio.NewReader(stdout).ReadString('\n')
				b.StopTimer()
				_, _ = cmd.Process.Kill(), cmd.Wait()
				require.NoError(b, err)
				require.Contains(b, line, "ready on")
				b.StartTimer()
			}
		})
	}
}
