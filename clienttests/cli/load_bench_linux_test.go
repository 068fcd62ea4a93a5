//go:build long || e2e

package cli

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

// BenchmarkLoadMillion runs the command on a file of a million small records. Besides the wall time
// it reports the process's CPU time and peak resident memory.
func BenchmarkLoadMillion(b *testing.B) {
	bin := binary.Path(b)
	dir := b.TempDir()
	path, schema := filepath.Join(dir, "orders.jsonl"), filepath.Join(dir, "orders.avsc")
	file, err := os.Create(path)
	require.NoError(b, err)
	w := bufio.NewWriter(file)
	for i := range 1_000_000 { // of 114 bytes each
		fmt.Fprintf(w, `{"key":"customer-%05d","value":{"id":"o-%07d","cents":%d,"status":"placed"},"headers":{"source":"website"}}`+"\n",
			i%50_000, i, 1000+i%9000)
	}
	require.NoError(b, w.Flush())
	require.NoError(b, file.Close())
	require.NoError(b, os.WriteFile(schema, []byte(`{"type":"record","name":"Order","fields":[
		{"name":"id","type":"string"},{"name":"cents","type":"long"},{"name":"status","type":"string"}]}`), 0o600))

	for _, name := range []string{"json", "avro", "data-dir"} {
		b.Run(name, func(b *testing.B) {
			var seconds, peakKiB float64
			for b.Loop() {
				flags := map[string][]string{"avro": {"-schema-registry", "0", "-schema", schema}, "data-dir": {"-data-dir", b.TempDir()}}[name]
				cmd := exec.Command(bin, slices.Concat([]string{"run", "-log-level", "info", "-topic", "orders:6", "-load", path}, flags, []string{"--", "true"})...)
				out, err := cmd.CombinedOutput()
				require.NoError(b, err, "%s", out)
				require.Contains(b, string(out), "records=1000000")
				seconds += (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
				peakKiB = max(peakKiB, float64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss))
			}
			b.ReportMetric(seconds/float64(b.N), "cpu-s/op")
			b.ReportMetric(peakKiB/1024, "peak-MiB")
		})
	}
}
