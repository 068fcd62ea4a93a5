package gobuild

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// This file makes the go command use its local build cache. With a cache program, it keeps no executable.

// noCacheProgram has the form of a variable, and that of a line in the file of "go env -w".
const noCacheProgram = "GOCACHEPROG="

// localCache is the go command's own build cache.
type localCache struct {
	dir      string
	settings string // a temporary file that replaces that of "go env -w", or ""
}

// openLocalCache returns the cache of the go command in dir. The caller must close it.
func openLocalCache(dir string) (localCache, error) {
	printed, err := Go(dir, "env", "-json", "GOCACHE", "GOCACHEPROG", "GOENV")
	if err != nil {
		return localCache{}, err
	}
	var env struct{ GOCACHE, GOCACHEPROG, GOENV string }
	if err := json.Unmarshal([]byte(printed), &env); err != nil {
		return localCache{}, fmt.Errorf("go env: %w", err)
	}
	c := localCache{dir: env.GOCACHE}
	if env.GOCACHEPROG == "" {
		return c, nil
	}
	// An empty variable does not override a file. An empty value in the user's file overrides both its
	// earlier lines and GOROOT/go.env.
	if err := c.copySettings(env.GOENV, noCacheProgram); err != nil {
		c.close()
		return localCache{}, fmt.Errorf("cannot turn GOCACHEPROG off for this build: %w", err)
	}
	return c, nil
}

// copySettings adds a line to a copy of a file, which need not exist. Only the user can read the copy,
// because a setting may have a password.
func (c *localCache) copySettings(path, line string) error {
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	file, err := os.CreateTemp("", "fakekafka-goenv-")
	if err != nil {
		return err
	}
	c.settings = file.Name()
	_, err = fmt.Fprintf(file, "%s\n%s\n", text, line)
	return errors.Join(err, file.Close())
}

// variables returns what a go command needs to use the cache.
func (c localCache) variables() []string {
	if c.settings == "" {
		return nil
	}
	return []string{"GOENV=" + c.settings}
}

func (c localCache) close() {
	if c.settings != "" {
		_ = os.Remove(c.settings) // the system removes temporary files too
	}
}
