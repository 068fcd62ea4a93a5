package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// buildTimes measures "go test" of the one-record tests in testdata/build: first with a build cache
// that has only the standard library and franz-go, and then after each of seven edits.
func buildTimes() error {
	module, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/fakekafka/fakekafka/tools/bench").Output()
	if err != nil {
		return fmt.Errorf("finding the module; run this in a checkout: %w", err)
	}
	tmp, err := os.MkdirTemp("", "bench-build-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp)
	for out.round = 0; out.round <= 7; out.round++ {
		for _, target := range []string{"null", "kfake", "fakekafka"} {
			took, err := editAndTest(filepath.Join(strings.TrimSpace(string(module)), "testdata", "build", target), tmp)
			switch {
			case err != nil:
				return err
			case out.round > 0:
				rec{"build", target}.put("after_edit", took.Seconds(), "s", 1)
			case target != "null": // its first run fills the cache for the others
				rec{"build", target}.put("first", took.Seconds(), "s", 1)
			}
		}
	}
	return nil
}

// editAndTest times "go test" of a package with a new file, which only an overlay contains.
func editAndTest(dir, tmp string) (time.Duration, error) {
	edit, overlay := filepath.Join(tmp, "edit.go"), filepath.Join(tmp, "overlay.json")
	files, _ := json.Marshal(map[string]any{"Replace": map[string]string{filepath.Join(dir, "edit_test.go"): edit}})
	source := fmt.Appendf(nil, "package produce\n\nfunc init() { println(%d) }\n", out.round)
	if err := errors.Join(os.WriteFile(edit, source, 0o600), os.WriteFile(overlay, files, 0o600)); err != nil {
		return 0, err
	}
	cmd := exec.Command("go", "test", "-overlay", overlay)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "GOWORK=off", "GOFLAGS=", "GOCACHE="+filepath.Join(tmp, "cache"))
	began := time.Now()
	if output, err := cmd.CombinedOutput(); err != nil {
		return 0, fmt.Errorf("go test in %s: %w\n%s", dir, err, output)
	}
	return time.Since(began), nil
}
