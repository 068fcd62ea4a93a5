package compose

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/script"
)

// servers are the tools in the images of brokers and registries that run until they are stopped.
var servers = regexp.MustCompile(`^(connect-(distributed|standalone|mirror-maker)|kafka-(mirror-maker|run-class|rest-start|verifiable-.*|.*console-(share-)?consumer)|ksql-server-start)$`)

// longSleep is the number of seconds from which sleep keeps a container alive rather than waits for another.
const longSleep = 600

// isIdler reports whether a program only keeps its container alive.
func (s *service) isIdler(c script.Call) bool {
	switch flags := parseArguments(c.Args); c.Name {
	case "sleep":
		text := strings.Join(c.Args, "")
		seconds, err := strconv.ParseFloat(strings.TrimRight(text, "smhd"), 64) // it accepts "infinity"
		if i := strings.IndexAny(text, "mhd"); i >= 0 {
			seconds *= map[byte]float64{'m': 60, 'h': 3600, 'd': 86400}[text[i]]
		}
		return err == nil && seconds >= longSleep
	case "tail":
		return flags.has("f", "F", "follow")
	case "cat":
		return len(c.Args) == 0 && (s.Tty || s.StdinOpen)
	}
	return false
}

// isServer reports whether a program works until it is stopped.
func isServer(c script.Call) bool {
	switch flags := parseArguments(c.Args); c.Name {
	case "kcat", "kafkacat":
		return flags.has("C", "G") && !flags.has("e")
	case "rpk":
		return len(c.Args) > 1 && (c.Args[0] == "connect" || c.Args[1] == "consume")
	}
	return servers.MatchString(c.Name)
}

var (
	endlessLoop = regexp.MustCompile(`\bwhile\s+(true\b|:|sleep\b)`)
	endOfLoop   = regexp.MustCompile(`\b(break|exit)\b`)
)

// idles returns what keeps a container alive without a program of its own, or "".
func (s *service) idles(command []string) string {
	text := strings.Join(command, " ")
	switch {
	case len(command) == 1 && slices.Contains([]string{"sh", "bash"}, path.Base(text)) && (s.Tty || s.StdinOpen):
		return "a shell"
	case endlessLoop.MatchString(text) && !endOfLoop.MatchString(text):
		return "a loop"
	}
	return ""
}

// isCustom reports whether a program is neither the image's nor the system's, so that it may do anything.
func isCustom(c script.Call) bool {
	dir, _ := path.Split(c.Path)
	return !isOfImage(c.Path) && !slices.Contains([]string{"", "/bin/", "/sbin/", "/usr/bin/", "/usr/sbin/", "/usr/local/bin/"}, dir)
}

// startsRegistry recognizes the start scripts of the registries' images.
func startsRegistry(c script.Call) bool {
	return slices.Contains([]string{"schema-registry-start", "schema-registry-run-class", "registry"}, c.Name) || strings.Contains(c.Path, "karapace") ||
		strings.HasPrefix(c.Name, "python") && strings.Contains(strings.Join(c.Args, " "), "karapace") ||
		isOfImage(c.Path) && slices.Contains([]string{"run", "launch", "entrypoint"}, c.Name)
}

// seemsToStartRegistry decides about a registry's image.
func (s *service) seemsToStartRegistry() bool {
	if s.setup.startsRegistry || len(s.commandLine()) == 0 {
		return true
	}
	isConfigured := slices.ContainsFunc(s.environ(), func(pair string) bool {
		return strings.HasPrefix(pair, "SCHEMA_REGISTRY_KAFKA") || strings.HasPrefix(pair, "KARAPACE_")
	})
	return s.setup.opaque && (isConfigured || len(s.Ports) > 0)
}

var (
	separators = regexp.MustCompile(`[^a-z0-9]+`)
	topicTools = regexp.MustCompile(`(^|/)(topicctl|jikkou|julie-ops|kafka-topology-builder|kafka-gitops)([:@]|$)`)
	setupWords = []string{"init", "initializer", "initialize", "setup", "create", "creator", "creation", "bootstrap", "provision", "provisioner", "provisioning"}
	// otherSubjects are the things other than topics that a setup service may be named after.
	otherSubjects = []string{"connect", "connector", "connectors", "debezium", "schema", "schemas", "cert", "certs", "ssl", "tls", "db", "ui"}
)

// warnOfUnreadSetup warns about a service that probably creates topics with a program of its own.
func (p *project) warnOfUnreadSetup(groups []*group) {
	beforeBrokers := map[*service]bool{}
	for _, g := range groups {
		for _, s := range withDependencies(g.brokers) {
			beforeBrokers[s] = true
		}
	}
	for _, s := range p.filter(func(s *service) bool { return s.active && s.role == other && !beforeBrokers[s] }) {
		s.warnIfSetupIsUnread()
	}
}

func (s *service) warnIfSetupIsUnread() {
	if !s.setup.incomplete && len(s.setup.actions) == 0 && s.seemsToCreateTopics() {
		s.skip("it probably creates topics, but its commands cannot be read; use -topic")
	}
}

func (s *service) seemsToCreateTopics() bool {
	has := func(text string, words ...string) bool {
		return slices.ContainsFunc(separators.Split(strings.ToLower(text), -1), func(word string) bool { return slices.Contains(words, word) })
	}
	name, command := s.Name+" "+s.ContainerName, strings.Join(s.commandLine(), " ")
	needsOnlyBrokers := len(s.DependsOn) > 0 && !slices.ContainsFunc(s.dependencies(), func(d *service) bool { return d.role == other })
	switch {
	case topicTools.MatchString(s.Image), has(command, "topic", "topics") && has(command, "create") && !strings.Contains(command, "auto"):
		return true
	case len(s.Ports) > 0:
		return false
	case has(name, "topic", "topics"):
		return has(name, setupWords...) || strings.HasSuffix(s.Name, "topics")
	}
	return has(name, setupWords...) && !has(name, otherSubjects...) && (needsOnlyBrokers || has(name, "kafka", "redpanda"))
}
