package inject

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/fakekafka/fakekafka/internal/broker/datadir"
)

// dataCopy is one cluster's copy of the scenario's data directory.
type dataCopy struct {
	mu   sync.Mutex
	root string
}

// create is CopyDataDir into a new temporary directory.
func (c *dataCopy) create(configured string) (string, error) {
	root, err := os.MkdirTemp("", "explore")
	if err != nil {
		return "", err
	}
	c.mu.Lock()
	c.root = root
	c.mu.Unlock()
	return CopyDataDir(root, configured)
}

// CopyDataDir copies the configured directory, which need not exist, into root. It returns the copy.
func CopyDataDir(root, configured string) (string, error) {
	dir := filepath.Join(root, "data")
	if _, err := os.Stat(configured); errors.Is(err, fs.ErrNotExist) {
		return dir, nil
	}
	if err := datadir.Copy(dir, configured); err != nil {
		return "", fmt.Errorf("DataDir(%q): cannot copy it for a run: %w", configured, err)
	}
	return dir, nil
}

func (c *dataCopy) remove() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.root != "" {
		_ = os.RemoveAll(c.root) // it is in the temporary directory
	}
}
