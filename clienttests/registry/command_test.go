//go:build long

package registry

import (
	"bufio"
	"os/exec"
	"regexp"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

var (
	readyLine    = regexp.MustCompile(`^fakekafka ready on (\S+)`)
	registryLine = regexp.MustCompile(`(?i)registry.*(http://[\w.:]+)`)
)

// startCommand runs the command on free ports. It returns a job with the addresses, and a function
// that kills the command.
func startCommand(t *testing.T, args []string) (j job, kill func()) {
	cmd := exec.Command(binary.Path(t), append(args, "-http", "off", "-port", "0", "-schema-registry", "0")...)
	lines := bufio.NewScanner(must(cmd.StdoutPipe()))
	cmd.Stderr = cmd.Stdout
	require.NoError(t, cmd.Start())
	var reading sync.WaitGroup
	kill = func() {
		_ = cmd.Process.Kill()
		reading.Wait()
		_ = cmd.Wait()
	}
	t.Cleanup(kill)
	for j.URL == "" || j.Bootstrap == "" {
		require.True(t, lines.Scan(), "the command ended")
		t.Log(lines.Text())
		if m := readyLine.FindStringSubmatch(lines.Text()); m != nil {
			j.Bootstrap = m[1]
		} else if m := registryLine.FindStringSubmatch(lines.Text()); m != nil {
			j.URL = m[1]
		}
	}
	reading.Go(func() {
		for lines.Scan() { // a full pipe would block the command
		}
	})
	return j, kill
}
