//go:build (long || e2e) && unix

package cli

import (
	"os"
	"testing"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// Only the holder of a lock consumes. After its crash, worker-1 waits and worker-2 takes over.
func TestExploreWithAStandby(t *testing.T) {
	long.Only(t)
	t.Parallel()
	const script = `if test {instance} = worker-2; then
			until test -e {dir}/free; do sleep 0.1; done
		elif ! mkdir {dir}/lock; then
			touch {dir}/free
			exec sleep 600
		fi
		exec "$0" worker`
	explores(t, "-out out -instances 2 -wait-limit 8s -replay crash-after:worker-1/Produce/out#1", []string{"--", "sh", "-c", script, os.Args[0]}, 0)
}
