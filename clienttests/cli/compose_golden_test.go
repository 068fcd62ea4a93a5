//go:build long || e2e

package cli

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var update = flag.Bool("update", false, "rewrite the files resolved.golden in testdata/compose")

// varying matches the ports and the directory that differ between runs.
var varying = regexp.MustCompile(`(localhost:|127\.0\.0\.1:)\d+|(for clients: ).*`)

// requireResolved compares the services, brokers, settings and topics of a Compose file with
// resolved.golden in its directory. It finds unintended changes; other tests check the values.
func (p *process) requireResolved(dir string, opts ...kgo.Opt) {
	p.t.Helper()
	services, _, _ := strings.Cut(p.startup(), "\nTry it")
	m, admin := p.metadata(opts...), p.admin(opts...)
	lines := []string{strings.TrimSpace(services), ""}
	if !slices.Contains(p.cmd.Args, "-data-dir") { // which has a random ID
		lines = append(lines, "cluster ID "+m.Cluster)
	}
	add := func(heading string, resources kadm.ResourceConfigs, err error, source kmsg.ConfigSource) {
		require.NoError(p.t, err)
		var own []string
		for _, c := range resources[0].Configs {
			if c.Source == source {
				own = append(own, "  "+c.Key+"="+c.MaybeValue())
			}
		}
		lines = append(append(lines, heading), slices.Sorted(slices.Values(own))...)
	}
	for _, b := range m.Brokers {
		configs, err := admin.DescribeBrokerConfigs(limited(p.t), b.NodeID)
		add(fmt.Sprint("broker ", b.NodeID), configs, err, kmsg.ConfigSourceStaticBrokerConfig)
	}
	for _, topic := range m.Topics.Sorted() {
		configs, err := admin.DescribeTopicConfigs(limited(p.t), topic.Topic)
		heading := fmt.Sprintf("topic %s:%d:%d", topic.Topic, len(topic.Partitions), topic.Partitions.NumReplicas())
		add(heading, configs, err, kmsg.ConfigSourceDynamicTopicConfig)
	}
	got := varying.ReplaceAllString(strings.Join(lines, "\n")+"\n", "$1$2*")
	path := filepath.Join(dir, "resolved.golden")
	if *update {
		require.NoError(p.t, os.WriteFile(path, []byte(got), 0o600))
	}
	want, err := os.ReadFile(path)
	require.NoError(p.t, err)
	require.Equal(p.t, string(want), got, "if the change is intended, run the test with -update")
}
