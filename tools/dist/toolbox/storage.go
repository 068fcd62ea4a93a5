package main

import (
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/security/authn"
)

// formatFile passes the result of "kafka-storage format" to the entry point, as a JSON array of the
// broker's flags. It is outside the data directory, which the broker creates itself.
const formatFile = "/tmp/fakekafka-format.json"

var storageOptions = map[string]arity{
	"cluster-id": oneValue, "t": oneValue, "config": oneValue, "c": oneValue, "add-scram": manyValues, "S": manyValues,
	"ignore-formatted": noValue, "g": noValue, "standalone": noValue, "s": noValue,
}

// storageTool is kafka-storage, with only the commands random-uuid and format.
func storageTool(args []string, stdout, _ io.Writer) error {
	o, rest, err := parseOptions(storageOptions, args, stdout)
	switch {
	case err != nil:
		return err
	case slices.Equal(rest, []string{"random-uuid"}):
		fmt.Fprintln(stdout, randomUUID())
		return nil
	case slices.Equal(rest, []string{"format"}):
		return format(o, dataDirOf(dockerimage.ReadVariables(os.Environ())), formatFile, stdout)
	}
	return errors.New("fakekafka's version of this tool has only the commands random-uuid and format")
}

// randomUUID returns an ID in Kafka's text form. It never looks like an option.
func randomUUID() string {
	for {
		var id [16]byte
		rand.Read(id[:])
		if text := base64.RawURLEncoding.EncodeToString(id[:]); text[0] != '-' {
			return text
		}
	}
}

// format writes the flags for the cluster ID and the users to path, unless dataDir has a cluster or
// was formatted before. It does not read --config, because the settings come from the variables.
func format(o options, dataDir, path string, stdout io.Writer) error {
	id := cmp.Or(o.get("cluster-id"), o.get("t"))
	if id == "" {
		return errors.New("format needs --cluster-id")
	}
	flags := []string{"-cluster-id", id}
	for _, credential := range slices.Concat(o["add-scram"], o["S"]) {
		accounts := authn.ParseCredentials(credential, "")
		if len(accounts) != 1 || authn.CheckUser(accounts[0].User, accounts[0].Password) != nil || strings.Contains(accounts[0].User, ":") {
			return errors.New("--add-scram: give SCRAM-SHA-256=[name=NAME,password=PASSWORD], or the same for SCRAM-SHA-512, with no colon in the name")
		}
		flags = append(flags, "-user", accounts[0].Mechanism+"="+accounts[0].User+":"+accounts[0].Password)
	}
	if exists(path) || hasCluster(dataDir) {
		if !o.has("ignore-formatted") && !o.has("g") {
			return fmt.Errorf("%s is already formatted; use --ignore-formatted to skip it", dataDir)
		}
		fmt.Fprintf(stdout, "%s is already formatted.\n", dataDir)
		return nil
	}
	data, err := json.Marshal(flags)
	if err != nil {
		return err
	}
	fmt.Fprintf(stdout, "Formatting %s\n", dataDir)
	return os.WriteFile(path, data, 0o644)
}

// formatFlags returns the flags that format has written to path, if any.
func formatFlags(path string) (flags []string, err error) {
	if !exists(path) { // also if this user cannot enter its directory
		return nil, nil
	}
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(data, &flags); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return flags, nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
