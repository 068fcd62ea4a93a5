package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestIgnoredFilesAreReported(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("needs git")
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	for patterns, want := range map[string]string{
		"go.work":                     "kafkatest/go.work",
		"*test":                       "kafkatest/franzgo_test.go kafkatest/go.work kafkatest/go.sum kafkatest/go.mod",
		"go.work\n!kafkatest/go.work": "",
	} {
		t.Run(patterns, func(t *testing.T) {
			r := newRepository(t, ".", tree{"go.mod": billing, "go.work": "go 1.21\nuse .\n", ".gitignore": patterns})
			require.NoError(t, exec.Command("git", "init", r.top).Run())
			if want == "" {
				require.NotContains(t, r.setUp(), "git ignores")
				return
			}
			require.Contains(t, r.setUp(), "\tgit add -f "+want+"\n")
			require.NoError(t, os.Remove(filepath.Join(r.dir, "kafkatest", "go.work")))
			require.Contains(t, r.setUp(), "\tgit add -f kafkatest/go.work\n", "a later run writes only this file")
		})
	}
}
