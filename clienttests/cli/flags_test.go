//go:build long || e2e

package cli

import (
	"net"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
)

func TestTopicForms(t *testing.T) {
	t.Parallel()
	p := start(t, "-brokers", "2", "-config", "num.partitions=4", "-max-memory", "1Gi", "-topic", "plain", "-topic", "full:3:2",
		"-topic", " a:1, b : 2,", "-topic", "users:1:cleanup.policy=compact,delete,retention.ms=5000,c:5")
	shapes := map[string][2]int{}
	for name, topic := range p.metadata().Topics {
		shapes[name] = [2]int{len(topic.Partitions), topic.Partitions.NumReplicas()}
	}
	require.Equal(t, map[string][2]int{"plain": {4, 1}, "full": {3, 2}, "a": {1, 1}, "b": {2, 1}, "users": {1, 1}, "c": {5, 1}}, shapes)
	require.Subset(t, p.topicConfigs("users"), []string{"cleanup.policy=compact,delete", "retention.ms=5000"})
	for _, bad := range []string{"", "orders=3", "a:1:1:1", ":3"} {
		fails(t, 2, "NAME:PARTITIONS", "-topic", bad)
	}
}

func (p *process) topicConfigs(topic string) (pairs []string) {
	described, err := p.admin().DescribeTopicConfigs(p.t.Context(), topic)
	require.NoError(p.t, err)
	for _, c := range described[0].Configs {
		pairs = append(pairs, c.Key+"="+c.MaybeValue())
	}
	return pairs
}

func TestLocalhostOnIPv4AndIPv6(t *testing.T) {
	t.Parallel()
	hosts := []string{"127.0.0.1"}
	if l, err := net.Listen("tcp", "[::1]:0"); err == nil {
		l.Close()
		hosts = append(hosts, "::1")
	}
	for _, args := range []string{"-port 0", "-listen 0", "-listen localhost:0", "-listen localhost -port 0"} {
		p := startChild(t, nil, strings.Fields(args)...)
		_, port, _ := net.SplitHostPort(p.addr)
		for _, host := range hosts {
			require.Len(t, p.metadata(kgo.SeedBrokers(net.JoinHostPort(host, port))).Brokers, 1)
		}
		require.Zero(t, p.exitChild(0))
	}
}

func TestConflictingAddressesAreReported(t *testing.T) {
	t.Parallel()
	startChild(t, nil, "-listen", "0", "-listen", "localhost:0").await("-listen is given more than once", "-listener")
	fails(t, 2, "both set the port", "-listen", "0")
	fails(t, 2, "use -listener", "-listen", "PLAINTEXT://localhost:0")
}

func TestReferenceListsEveryFlag(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile(testcache.Input("../../docs/reference/cli.md"))
	require.NoError(t, err)
	inHelp := func(args ...string) (all []string) {
		help, err := command(t, nil, append(args, "-help")...).CombinedOutput()
		require.NoError(t, err)
		for _, m := range regexp.MustCompile(`(?m)^  (-[a-z-]+)`).FindAllSubmatch(help, -1) {
			all = append(all, string(m[1]))
		}
		return all
	}
	// listed has the flags in the first column of the page's tables, by subcommand. Those outside a
	// section "Flags of SUBCOMMAND" are the broker's, under "".
	listed := map[string][]string{}
	for section := range strings.SplitSeq(string(page), "\n## ") {
		heading, _, _ := strings.Cut(section, "\n")
		subcommand, ok := strings.CutPrefix(heading, "Flags of ")
		if !ok {
			subcommand = ""
		}
		for _, cell := range regexp.MustCompile("(?m)^\\| `-[^|]*").FindAllString(section, -1) {
			for _, m := range regexp.MustCompile("`(-[a-z-]+)").FindAllStringSubmatch(cell, -1) {
				listed[subcommand] = append(listed[subcommand], m[1])
			}
		}
	}
	broker, explore := inHelp(), inHelp("explore")
	require.Contains(t, broker, "-topic")
	require.ElementsMatch(t, broker, listed[""])

	require.Contains(t, explore, "-listen")
	require.NotContains(t, explore, "-http")
	own := slices.DeleteFunc(explore, func(name string) bool { return slices.Contains(broker, name) })
	require.Contains(t, own, "-promise")
	require.ElementsMatch(t, own, listed["explore"])

	for _, subcommand := range []string{"produce", "consume", "topics", "groups"} {
		require.ElementsMatch(t, inHelp(subcommand), append(listed[subcommand], "-http", "-http-token"), subcommand)
	}
}

func TestReferenceListsEveryDiagnosis(t *testing.T) {
	t.Parallel()
	// names returns the submatches of pattern between the marker and the next empty line of a file.
	names := func(file, marker, pattern string) (all []string) {
		text, err := os.ReadFile(testcache.Input(file))
		require.NoError(t, err)
		_, rest, _ := strings.Cut(string(text), marker)
		paragraph, _, _ := strings.Cut(rest, "\n\n")
		for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(paragraph, -1) {
			all = append(all, m[1])
		}
		return all
	}
	kinds := names("../../internal/check/diagnose/monitor.go", "// Kinds of findings.", `= "(.+?)"`)
	require.Contains(t, kinds, "similar-topic")
	require.ElementsMatch(t, kinds, names("../../docs/reference/cli.md", "| Diagnosis |", "(?m)^\\| `(.+?)`"))
}
