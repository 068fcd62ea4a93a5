//go:build (long || e2e) && unix

package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

func TestExploreHidesSecrets(t *testing.T) {
	long.Only(t)
	t.Parallel()
	const secret = "horse7"
	page := filepath.Join(t.TempDir(), "report.html")
	flags := []string{
		"-out", "out", "-faults", "crash-after", "-core", "-max-failures", "1", "-html", page, "-log-level", "debug",
		"-tls", "-user", "alice:" + secret, "-user", "SCRAM-SHA-256=bob:" + secret, "-oauth-token", "carol:" + secret,
		"-schema-registry", "0", "-schema-registry-user", "dan:" + secret, "-config", "delegation.token.secret.key=" + secret,
		"-setup", "true " + secret,
	}
	worker := []string{"--", "sh", writeFile(t, "start.sh", `echo "$@"; exec "$@"`), os.Args[0], "worker", "-job", "-commit-first", "-password", secret}
	search := exploreCommand(t, flags, worker)
	stdout, stderr := ends(t, search, 1, "FAILURE: worker crashed", "-user 'alice:[hidden]'", "-commit-first -password [hidden]")
	html, err := os.ReadFile(page)
	require.NoError(t, err)
	for _, text := range []string{stdout, stderr, string(html)} {
		require.NotContains(t, text, secret)
	}

	_, line, _ := strings.Cut(stdout, "\n  replay: ")
	line, _, _ = strings.Cut(line, "\n\n")
	replay := func(line string) *exec.Cmd {
		cmd := exec.CommandContext(limited(t), "sh", "-c", line)
		cmd.Env = append(search.Env, "PATH="+filepath.Dir(search.Path)+":"+os.Getenv("PATH"))
		return cmd
	}
	ends(t, replay(line), 2, "-user has [hidden]", "write the value there")
	ends(t, replay(strings.ReplaceAll(line, "[hidden]", secret)), 1, regexp.MustCompile(`FAILURE: .*`).FindString(stdout))
}

func TestExploreHidesAPasswordInTheOutputOfASetup(t *testing.T) {
	t.Parallel()
	flags := []string{"-out", "out", "-user", "alice:horse7", "-setup", "echo no login with horse7; false"}
	ends(t, exploreCommand(t, flags, relayCommand()), 2, "no login with [hidden]")
}

func TestExploreHidesTheVariablesOfACommand(t *testing.T) {
	t.Parallel()
	const secret = "wJalr/K7MDENG"
	worker := []string{"--", "env", "STORE_SK=" + secret, "sh", "-c", `echo "no login with $STORE_SK"; exec "$0" worker -job -commit-first`, os.Args[0]}
	for _, format := range []string{"text", "json"} {
		t.Run(format, func(t *testing.T) {
			long.Only(t)
			t.Parallel()
			page := filepath.Join(t.TempDir(), "report.html")
			flags := []string{"-out", "out", "-replay", "crash-after:worker/OffsetCommit/g#2", "-html", page, "-log-level", "debug", "-log-format", format}
			stdout, stderr := ends(t, exploreCommand(t, flags, worker), 1, "STORE_SK=[hidden]", "no login with [hidden]")
			html, err := os.ReadFile(page)
			require.NoError(t, err)
			require.NotContains(t, stdout+stderr+string(html), secret)
		})
	}
}

func TestExploreHidesWholeScriptsAndValues(t *testing.T) {
	long.Only(t)
	t.Parallel()
	const secret = "s3cr3t"
	page := filepath.Join(t.TempDir(), "report.html")
	flags := []string{
		"-out", "out", "-topic", "audit-trail", "-replay", "crash-after:worker/OffsetCommit/g#2", "-html", page, "-log-level", "debug",
		"-setup", "true --token \\\n" + secret + " postgres://app:" + secret + "@db", "-check", "PGPASSWORD=" + secret + " true",
	}
	// The script has its own quotes, braces and line break.
	script := "brokers={brokers}\n" + `printf '%s\n' "$OPTS" "$PEM" "$JWT" "writes to $AUDIT"; "$0" worker -brokers "${brokers}" -job -commit-first`
	worker := []string{
		"--", "env", "OPTS=servers={brokers},info=id:" + secret, "PEM=-----BEGIN-----\n" + secret + "-line\n-----END-----",
		"JWT=" + strings.Repeat(secret, 100), "AUDIT=audit-trail", "sh", "-c", script, os.Args[0], "-u", "me:" + secret,
	}
	stdout, stderr := ends(t, exploreCommand(t, flags, worker), 1, "-setup '[hidden]' -check '[hidden]'", "sh -c 'brokers=[hidden]'", "writes to audit-trail")
	require.Equal(t, 1, strings.Count(stdout, "add its -replay flag to your own command"), stdout)
	html, err := os.ReadFile(page)
	require.NoError(t, err)
	require.NotContains(t, stdout+stderr+string(html), secret)
}
