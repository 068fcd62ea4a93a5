package main

import (
	"context"
	"flag"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/cmdline"
)

const secret = "s3cr3t"

func TestErrorsHideSecrets(t *testing.T) {
	t.Parallel()
	// The arguments are separated by commas, and X stands for the secret.
	for line, says := range map[string]string{
		"topics,-http,http://127.0.0.1:97a0/#token=X":                          "expected a URL",
		"produce,t,-header,Authorization: Bearer X":                            "NAME=VALUE",
		"consume,t,-http-token:X":                                              "not defined: -http-token:",
		"repair,-dry-run=X":                                                    "-dry-run",
		"explore,-proxy,db=postgres://alice:X@localhost,--,worker":             "NAME=HOST:PORT",
		"-log-format,json,-schema-registry,http://X@localhost:8081":            "such as 8081",
		"http://127.0.0.1:9780/#token=X":                                       "is not a flag",
		"-port,0,-schema-registry,0,-schema,http://localhost:1/a.avsc?token=X": "-schema",
		"-oauth=alice:X":                        "-oauth",
		"-oauth,alice:X":                        "the argument after -oauth",
		"-user alice:X":                         "not defined: -user",
		"---user=alice:X":                       "bad flag syntax",
		"-user,alice,-X":                        "NAME:PASSWORD",
		"-user,alice:a,bob:X":                   "the argument after -user",
		"-http-token=,X":                        "the argument after -http-token",
		"-schema-registry-user,alice,X":         "NAME:PASSWORD",
		"-config,ssl.key.password,X":            "the argument after -config",
		"-config,ssl.key.password=,X":           "the argument after -config",
		"-config,ssl.key.password X":            "KEY=VALUE",
		"-config,ssl.key.password:X==":          "KEY=VALUE",
		"run,-user,alice:a,bob:X,--,pytest":     "not found",
		"run,-user,alice:a,bob:a/X,--,pytest":   "[hidden]",
		"run,--,DB_PASSWORD=X,pytest":           "not found",
		"run,--,GH_PAT=X,pytest":                "not found",
		"explore,-out,out,--,GH_PAT=X,worker":   "cannot run the worker",
		"explore,-out,out,--,SK={brokers}:X,a":  "SK=[hidden]",
		"explore,-out,out,--,a {run} -u me:X":   "cannot run the worker",
		"run,--,./worker -u \"me:X\"":           "[hidden]",
		"explore,-out,out,--,python3 worker.py": "give each argument separately",
		"run,--,GH_PAT=X,tox":                   "put env before variables",
		"run,--,pytest -x":                      `"pytest -x"`,
		"run,-user,alice:a,--,no-such-command":  "no-such-command",
		"-http,X":                               "flag -http",
		"-user,alice:X,-brokers,-tls":           `invalid value "-tls" for flag -brokers`,
		"produce,t,-header,a=X,-header,oops":    `invalid value "oops" for flag -header`,
		"-user,alice:X,-tls,orders":             `"orders" is not a flag`,
	} {
		said := failure(t, strings.Split(strings.ReplaceAll(line, "X", secret), ",")...)
		require.Contains(t, said, says, line)
		require.NotContains(t, said, secret, line)
	}
}

// A URL with a secret can reach any flag by mistake. The test omits those that accept any path, and
// adds an invalid topic, so that no broker starts.
func TestNoFlagRepeatsTheSecretOfAURL(t *testing.T) {
	t.Parallel()
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for _, section := range new(cmdline.Flags).Sections() {
		section.VisitAll(func(f *flag.Flag) {
			if slices.Contains([]string{"data-dir", "tls-dir"}, f.Name) {
				return
			}
			for _, value := range []string{"http://alice:X@localhost:1", "alice:X@localhost:1", "http://localhost:1/#token=X"} {
				var said strings.Builder
				arg := "-" + f.Name + "=" + strings.ReplaceAll(value, "X", secret)
				require.NotZero(t, run(ended, []string{arg, "-topic", "not valid"}, io.Discard, &said), arg)
				assert.NotContains(t, said.String(), secret, arg)
			}
		})
	}
}
