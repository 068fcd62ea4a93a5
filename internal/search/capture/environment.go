package capture

import (
	"os"
	"path/filepath"
	"runtime"
)

// This file has the methods of testing.TB that change files or the process.

func (t *T) TempDir() string {
	dir, err := os.MkdirTemp(os.Getenv("GOTMPDIR"), "explore")
	t.must(err)
	t.Cleanup(func() { t.must(os.RemoveAll(dir)) })
	return dir
}

func (t *T) Setenv(key, value string) {
	t.must(t.config.ProcessWide("Setenv"))
	t.setenv(key, value)
}

func (t *T) setenv(key, value string) {
	old, had := os.LookupEnv(key)
	t.must(os.Setenv(key, value))
	t.Cleanup(func() {
		if had {
			t.must(os.Setenv(key, old))
		} else {
			t.must(os.Unsetenv(key))
		}
	})
}

func (t *T) Chdir(dir string) {
	t.must(t.config.ProcessWide("Chdir"))
	old, err := os.Getwd()
	t.must(err)
	t.must(os.Chdir(dir))
	t.Cleanup(func() { t.must(os.Chdir(old)) })
	if runtime.GOOS == "windows" { // it has no PWD
		return
	}
	if !filepath.IsAbs(dir) {
		dir, err = os.Getwd()
		t.must(err)
	}
	t.setenv("PWD", dir)
}

func (t *T) must(err error) {
	if err != nil {
		t.Fatal(err)
	}
}
