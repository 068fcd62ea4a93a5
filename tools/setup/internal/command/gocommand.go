package main

import (
	"bytes"
	"fmt"
	"os/exec"
	"strings"
)

// goCommand runs go in dir, outside any workspace, and returns its standard output.
func goCommand(dir string, args ...string) ([]byte, error) {
	cmd := exec.Command("go", args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "GOWORK=off")
	return output(cmd)
}

func output(cmd *exec.Cmd) ([]byte, error) {
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	text, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s in %s: %w\n%s", strings.Join(cmd.Args[:3], " "), cmd.Dir, err, bytes.TrimSpace(stderr.Bytes()))
	}
	return text, nil
}
