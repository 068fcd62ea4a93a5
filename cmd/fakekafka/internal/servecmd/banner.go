package servecmd

import (
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/server"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/clusterspec"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/schemas"
	"github.com/fakekafka/fakekafka/internal/text/display"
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
	produce, consume := s.tryIt(first)
	fmt.Fprintf(w, `
Try it in another terminal:
  produce:  echo 'hello' | %s
  consume:  %s
Press Ctrl-C to stop. %s
`, produce, consume, storage)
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

// tryIt returns commands that produce to and consume from a server.
func (s *session) tryIt(to *server.Server) (produce, consume string) {
	k := to.Cluster()
	topic := exampleTopic(k, to.Spec.Topics)
	if to.Web == nil { // our own commands need the HTTP API
		kcat := fmt.Sprintf("kcat -b %s -t %s", k.Bootstrap()+s.flags.KcatArgs(k.Listeners()[0], to.Spec.Values(), to.TLSFiles), topic)
		return kcat + " -P", kcat + " -C -e"
	}
	args := topic + clientArgs(to)
	return "fakekafka produce " + args, "fakekafka consume " + args
}

// exampleTopic returns a topic that accepts plain text without a key. A topic with a schema does
// not, and neither does a compacted one.
func exampleTopic(k *fakekafka.Cluster, topics []clusterspec.Topic) string {
	registry := core.Of(k).Registry()
	accepts := func(topic string) bool {
		info, _ := k.Topic(topic).Describe()
		hasSchema := registry != nil && registry.Has(schemas.Value.Subject(topic))
		return !hasSchema && !strings.Contains(info.Configs["cleanup.policy"], "compact")
	}
	for _, spec := range topics {
		if accepts(spec.Name) {
			return spec.Name
		}
	}
	topic := "greetings" // the producer creates it
	for n := 2; !accepts(topic); n++ {
		topic = fmt.Sprint("greetings-", n)
	}
	return topic
}

// clientArgs returns the flags with which produce and consume reach a server. It does not reveal
// the user's own token.
func clientArgs(s *server.Server) (args string) {
	url := s.PageURL()
	if s.Page.Token != "" {
		args = " -http-token TOKEN"
	}
	switch {
	case url == "http://"+server.DefaultPageAddr:
		return args
	case strings.ContainsAny(url, "#["):
		return ` -http "` + url + `"` + args
	}
	return " -http " + url + args
}
