// Command toolbox is the container image's entry point and its versions of Kafka's command-line
// tools. The name by which it is called selects the program.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// A tool writes its result to stdout and warnings to stderr.
type tool func(args []string, stdout, stderr io.Writer) error

var tools = map[string]tool{
	"kafka-topics":              topicsTool,
	"kafka-broker-api-versions": apiVersionsTool,
	"kafka-cluster":             clusterTool,
	"kafka-storage":             storageTool,
	"zookeeper-server-start":    zookeeperTool,
	"cub":                       cubTool,
}

func main() {
	name := strings.TrimSuffix(filepath.Base(os.Args[0]), ".sh")
	if name == "fakekafka-entrypoint" || name == "run" {
		os.Exit(entrypoint(os.Args[1:]))
	}
	os.Exit(runTool(name, os.Args[1:], os.Stdout, os.Stderr))
}

// runTool returns the exit code, which is 1 for every error, as in Kafka's tools.
func runTool(name string, args []string, stdout, stderr io.Writer) int {
	err := errors.New("fakekafka's image has no such tool")
	if t := tools[name]; t != nil {
		err = t(args, stdout, stderr)
	}
	if err == nil || errors.Is(err, flag.ErrHelp) {
		return 0
	}
	fmt.Fprintf(stderr, "%s: %s\n", name, textfmt.HideSecrets(err.Error()))
	return 1
}
