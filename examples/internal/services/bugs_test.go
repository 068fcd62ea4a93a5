//go:build soak

package services

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
)

var virtualTime = flag.Bool("virtual-time", false, "build the services with the tag faketime")

// A bug replaces text that occurs once in service.go.
type bug struct {
	Name, Replace, With string
	Want                string // a regular expression for the output
	Survives            bool   // docs/reference/servicetest.md lists its kind under "What it cannot find"
}

// TestBugs puts each bug into its service, whose test must then fail. It needs POSTGRES_URL.
func TestBugs(t *testing.T) {
	var building sync.Mutex // a build would slow the other tests down
	for _, service := range []string{"ledger", "batcher", "transactor", "enricher", "archiver"} {
		if service == "ledger" && *virtualTime { // it is a child process
			continue
		}
		text, err := os.ReadFile(filepath.Join(service, "testdata", "bugs.json"))
		require.NoError(t, err)
		var bugs []bug
		require.NoError(t, json.Unmarshal(text, &bugs))
		for _, b := range bugs {
			t.Run(service+"/"+b.Name, func(t *testing.T) {
				t.Parallel()
				binary := func() string {
					building.Lock()
					defer building.Unlock()
					return b.build(t, service)
				}()
				cmd := exec.Command(binary, "-test.v", "-test.timeout=10m")
				cmd.Env = append(os.Environ(), "FAKEKAFKA_SOAK_TESTS=1")
				if *virtualTime {
					cmd.Env = append(cmd.Env, "GOMAXPROCS=16")
				}
				out, err := cmd.CombinedOutput()
				t.Logf("%s", out)
				require.Equal(t, b.Survives, err == nil, "whether the bug survives")
				require.True(t, regexp.MustCompile(b.Want).Match(out), "the output does not match %q", b.Want)
			})
		}
	}
}

// build returns the test binary of a service with the bug.
func (b bug) build(t *testing.T, service string) string {
	testcache.Disable(t)
	dir, original := t.TempDir(), filepath.Join(service, "service.go")
	mutant, overlay, binary := filepath.Join(dir, "service.go"), filepath.Join(dir, "overlay.json"), filepath.Join(dir, "test.exe")
	source, err := os.ReadFile(original)
	require.NoError(t, err)
	require.Equal(t, 1, strings.Count(string(source), b.Replace))
	require.NoError(t, os.WriteFile(mutant, []byte(strings.Replace(string(source), b.Replace, b.With, 1)), 0o600))
	require.NoError(t, os.WriteFile(overlay, fmt.Appendf(nil, `{"Replace":{%q:%q}}`, original, mutant), 0o600))
	tags, env := "-tags=long,postgres", os.Environ()
	if *virtualTime {
		tags, env = tags+",faketime", append(env, "CGO_ENABLED=0")
	}
	cmd := exec.Command("go", "test", "-c", "-vet=off", "-ldflags=-s -w", tags, "-overlay", overlay, "-o", binary, "./"+service)
	cmd.Env = env
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return binary
}
