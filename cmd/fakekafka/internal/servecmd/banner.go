package servecmd

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/server"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/shell"
)

// announce prints the ready line and the addresses. Scripts read up to the first blank line.
func (s *session) announce() {
	w, first := s.Stdout, s.servers[0]
	fmt.Fprintf(w, "fakekafka ready on %s\n", first.Cluster().Bootstrap())
	printAddresses(w, first)
	for _, other := range s.servers[1:] {
		fmt.Fprintf(w, "\ncluster %s ready on %s\n", display.OneLine(other.Name), other.Cluster().Bootstrap())
		printAddresses(w, other)
	}
	s.printComposeTable(w)
	storage := "Data is kept only with -data-dir."
	if first.DataDir != "" && len(s.servers) > 1 {
		storage = "Data is kept in subdirectories of " + filepath.Dir(first.DataDir) + "."
	} else if first.DataDir != "" {
		storage = "Data is kept in " + first.DataDir + "."
	}
	fmt.Fprintf(w, "\n%s\nPress Ctrl-C to stop. %s\n", s.tryIt(first), storage)
}

// printAddresses prints the addresses that the ready line does not have.
func printAddresses(w io.Writer, s *server.Server) {
	k := s.Cluster()
	if len(k.Addrs()) > 1 {
		fmt.Fprintf(w, "brokers: %s\n", strings.Join(k.Addrs(), " "))
	}
	if all := k.Listeners(); len(all) > 1 || all[0].Protocol != fakekafka.Plaintext {
		for _, l := range all {
			fmt.Fprintf(w, "listener %s (%s): %s\n", l.Name, l.Protocol, strings.Join(l.Addrs, " "))
		}
	}
	if s.TLSFiles.CA != "" {
		fmt.Fprintf(w, "TLS files for clients: %s\n", filepath.Dir(s.TLSFiles.CA))
	}
	if s.Web != nil {
		fmt.Fprintf(w, "web page and HTTP API: %s\n", s.PageURL())
	}
	if s.RegistryURL != nil {
		fmt.Fprintf(w, "schema registry: %s\n", s.RegistryURL)
	}
}

// tryIt returns the paragraph with commands that produce to and consume from a server.
func (s *session) tryIt(to *server.Server) string {
	k := to.Cluster()
	topic, missing := exampleTopic(k, to.Spec.Topics)
	if topic == "" {
		return "Try it after a restart with -topic " + missing + " (no topic accepts plain text, and a producer cannot create one)."
	}
	client := func(sh shell.Shell, subcommand, kcatMode string) string {
		if to.Web != nil {
			return "fakekafka " + subcommand + " " + topic + clientArgs(to)
		}
		// Our own commands need the HTTP API.
		return fmt.Sprintf("kcat -b %s -t %s %s", k.Bootstrap()+s.flags.KcatArgs(sh, k.Listeners()[0], to.Spec.Values(), to.TLSFiles), topic, kcatMode)
	}
	text := "Try it in another terminal:"
	for _, line := range shell.Lines(func(sh shell.Shell) string { return sh.Echo("hello", client(sh, "produce", "-P")) }) {
		text += "\n  " + line.Label("produce") + ":  " + line.Text
	}
	for _, line := range shell.Lines(func(sh shell.Shell) string { return client(sh, "consume", "-C -e") }) {
		text += "\n  " + line.Label("consume") + ":  " + line.Text
	}
	return text
}

// exampleTopic returns a topic that accepts plain text without a key. A topic with a schema does
// not, and neither does a compacted one. If none exists and a producer cannot create one,
// exampleTopic returns the value of -topic that adds one instead.
func exampleTopic(k *fakekafka.Cluster, topics []clusterspec.Topic) (topic, missing string) {
	registry, defaults := core.Of(k).Registry(), core.Of(k).Embedded().Meta.ClusterValues()
	compactByDefault := slices.Contains(defaults.List("log.cleanup.policy"), "compact")
	rejects := func(topic string) bool {
		info, _ := k.Topic(topic).Describe()
		policy, own := info.Configs["cleanup.policy"]
		compacted := strings.Contains(policy, "compact") || (info.Name != "" && !own && compactByDefault)
		hasSchema := registry != nil && registry.Has(schemas.Value.Subject(topic))
		return compacted || hasSchema || strings.HasPrefix(topic, "-") // that would be read as a flag
	}
	for _, spec := range topics {
		if !rejects(spec.Name) {
			return spec.Name, ""
		}
	}
	topic = "greetings"
	for n := 2; rejects(topic); n++ {
		topic = fmt.Sprint("greetings-", n)
	}
	creatable := defaults.Bool("auto.create.topics.enable") && defaults.Int("default.replication.factor") <= len(k.Addrs())
	if creatable && !compactByDefault {
		return topic, ""
	}
	for _, other := range k.Topics() { // from -load or the data directory
		if !strings.HasPrefix(other.Name, "_") && !rejects(other.Name) {
			return other.Name, ""
		}
	}
	if compactByDefault {
		topic += ":1:delete"
	}
	return "", topic
}

// clientArgs returns the flags with which produce and consume reach a server. It does not reveal
// the user's own token.
func clientArgs(s *server.Server) (args string) {
	url := s.PageURL()
	if s.Page.Token != "" {
		args = " -http-token TOKEN"
	}
	// On another port, the commands reject the default as soon as a second broker takes that port.
	hasDefaultPort := strings.HasSuffix(s.Cluster().Bootstrap(), ":"+server.DefaultPort)
	switch {
	case hasDefaultPort && url == "http://"+server.DefaultPageAddr:
		return args
	case strings.ContainsAny(url, "#["):
		return ` -http "` + url + `"` + args
	}
	return " -http " + url + args
}
