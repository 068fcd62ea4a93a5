package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

const brokerPath = "/usr/bin/fakekafka"

// entrypoint starts the broker if there are no arguments or they are flags. Otherwise it runs
// them as a command. It returns the exit code.
func entrypoint(args []string) int {
	run := runCommand
	if len(args) == 0 || strings.HasPrefix(args[0], "-") {
		run = runBroker
	}
	code, err := run(args, os.Environ())
	switch {
	case err == nil:
		return code
	case errors.Is(err, exec.ErrNotFound) || errors.Is(err, fs.ErrNotExist):
		code = 127
	default:
		code = 126
	}
	fmt.Fprintln(os.Stderr, "fakekafka:", textfmt.HideSecrets(err.Error()))
	return code
}

// runBroker runs the broker and returns its exit code.
func runBroker(flags, environ []string) (int, error) {
	formatted, err := formatFlags(formatFile)
	if err != nil {
		return 0, err
	}
	command, env := brokerCommand(append(formatted, flags...), environ)
	return runFiltered(command, env, func(output io.Reader) { relayOutput(os.Stdout, output, dockerimage.ReadVariables(env)) })
}

// brokerCommand adds the defaults of Kafka's images to the user's flags. It returns the command
// and its environment.
func brokerCommand(flags, environ []string) (command, env []string) {
	vars := dockerimage.ReadVariables(environ)
	given := func(names ...string) bool {
		return slices.ContainsFunc(flags, func(arg string) bool {
			name, _, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
			return strings.HasPrefix(arg, "-") && slices.Contains(names, name)
		})
	}
	sets := func(setting string) bool {
		return slices.ContainsFunc(flags, func(arg string) bool { return strings.Contains(arg, setting+"=") })
	}
	command, env = []string{brokerPath, "-env"}, environ
	if vars[dockerimage.OwnImageVariable] == "" { // a start script has cleared the image's environment
		env = append(slices.Clip(env), dockerimage.OwnImageVariable+"=1")
	}

	dir := dataDirOf(vars)
	if !given("data-dir") {
		command = append(command, "-data-dir", dir)
		// These variables can name other directories than the one that has the data.
		env = slices.DeleteFunc(slices.Clone(env), func(pair string) bool {
			return dockerimage.ReadVariables([]string{pair}).Setting(logDirSettings...) != ""
		})
	}
	// DescribeLogDirs reports this variable. It would override a file, and the setting log.dir.
	namesLogDir := given("config-file") || sets("log.dir") || dockerimage.ReadVariables(env).Setting(logDirSettings...) != ""
	if !namesLogDir {
		env = append(slices.Clip(env), "KAFKA_LOG_DIRS="+dir)
	}

	port := vars.Setting("port")
	namesListeners := vars.Setting("listeners", "advertised.listeners", "advertised.host.name", "advertised.port", "host.name") != "" ||
		(port != "" && strings.Trim(port, "0123456789") == "") || // Kubernetes sets it to a URL
		given("listen", "listener", "config-file") || sets("listeners")
	if !namesListeners {
		if given("port") {
			command = append(command, "-listen", "0.0.0.0")
		} else {
			command = append(command, "-listen", ":9092")
		}
		vendor := dockerimage.Confluent
		if vars.StartBitnami() {
			vendor = dockerimage.Bitnami
		}
		if host := vendor.Defaults().Image.Advertise; host != "" && !given("advertise") {
			command = append(command, "-advertise", host)
		}
	}
	return append(command, flags...), env
}
