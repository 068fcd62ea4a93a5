package main

import (
	"fmt"
	"os"
	"path/filepath"
)

// installBackend installs a fixed release of the Python package's build backend into a virtual
// environment. A wheel names that release, so another one would change its checksum.
func (r *release) installBackend() error {
	if _, err := run(r.tmp, nil, "python3", "-m", "venv", "venv"); err != nil {
		return err
	}
	requirements := filepath.Join(r.root, "tools", "dist", "requirements.txt")
	if _, err := run(r.tmp, nil, r.python(), "-m", "pip", "install", "--no-compile", "--requirement", requirements); err != nil {
		return fmt.Errorf("the wheels need Python 3.14 or later and a package index: %w", err)
	}
	return nil
}

func (r *release) python() string { return filepath.Join(r.tmp, "venv", "bin", "python") }

// wheel builds the Python package around a compiled command.
func (r *release) wheel(t target, binary []byte) (artifact, error) {
	command, out := filepath.Join(r.tmp, "command"), filepath.Join(r.tmp, "wheel-"+t.String())
	if err := os.WriteFile(command, binary, 0o666); err != nil {
		return artifact{}, err
	}
	env := []string{
		"FAKEKAFKA_WHEEL_BINARY=" + command,
		"FAKEKAFKA_WHEEL_TARGET=" + t.String(),
		"FAKEKAFKA_WHEEL_VERSION=" + r.version,
		fmt.Sprint("SOURCE_DATE_EPOCH=", r.time.Unix()),
	}
	project := filepath.Join(r.root, pythonDir)
	if _, err := run(project, env, r.python(), "-B", "-m", "hatchling", "build", "--target", "wheel", "--directory", out); err != nil {
		return artifact{}, err
	}
	wheels, err := os.ReadDir(out)
	if err != nil {
		return artifact{}, err
	}
	if len(wheels) != 1 {
		return artifact{}, fmt.Errorf("hatchling wrote %d files instead of one", len(wheels))
	}
	data, err := os.ReadFile(filepath.Join(out, wheels[0].Name()))
	return artifact{wheels[0].Name(), data}, err
}
