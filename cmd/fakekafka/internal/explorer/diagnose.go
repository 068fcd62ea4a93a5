package explorer

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// This file explains why a run did not do its work.

func (r *run) notStarted(how string) error {
	first := r.workers[0]
	if err := first.Err(); err != nil && r.exited() { // the supervisor retries all other errors
		return r.cannotRun(err)
	}
	if r.k.Requests(fakekafka.AnyAPI).From(first.Process().Name()).Count() > 0 {
		hint := r.inputHint()
		if r.k.RequiresAuthentication() {
			hint += ", and the brokers require a login"
		}
		return fmt.Errorf("the worker connected and %s, but consumed nothing; %s", how, hint)
	}
	return fmt.Errorf("the worker %s and sent no request; %s", how, r.connectionHint())
}

// connectionHint asks about the worker's address only if nothing shows that it has the right one.
func (r *run) connectionHint() string {
	rejected := slices.ContainsFunc(r.k.Diagnoses(), func(d fakekafka.Diagnosis) bool {
		return d.Kind == fakekafka.DiagnosisRejectedConnection
	})
	switch {
	case rejected && r.tlsDir != "":
		return "a broker rejected a connection; the files for TLS are in FAKEKAFKA_TLS_DIR"
	case rejected:
		return "a broker rejected a connection"
	case r.hasPlaceholder("{brokers}"):
		return "its arguments had the brokers' addresses"
	case r.fixed != nil:
		return "does it connect to " + r.k.Bootstrap() + " or to KAFKA_BOOTSTRAP_SERVERS? -listen sets the first"
	}
	return "does it read KAFKA_BOOTSTRAP_SERVERS? If it takes the address as an argument, write {brokers} there. If its address is fixed, give it to -listen"
}

// behind describes the groups that have uncommitted records, or else returns err.
func (r *run) behind(groups []string, err error) error {
	var lines []string
	for _, id := range groups {
		g := r.k.Group(id)
		for _, p := range g.LagByPartition() {
			if p.Lag > 0 {
				lines = append(lines, fmt.Sprintf("group %s has a lag of %d in %s-%d", display.Name(id), p.Lag, p.Topic, p.Partition))
			}
		}
	}
	if len(lines) == 0 {
		text := err.Error()
		if failed, ok := errors.AsType[*wait.Error](err); ok { // omit the duration of the last poll
			text = cmp.Or(strings.TrimSpace(failed.Saw), text)
		}
		first, _, _ := strings.Cut(text, "\n")
		return errors.New(first)
	}
	return errors.New(few(lines, "\n"))
}

// writtenTopics returns the sorted topics that have grown since the workers started. Unlike a search in
// Go, it counts the records of every client, because an outbox relay cannot be one of the workers.
func (r *run) writtenTopics() []string {
	sizes := topicSizes(r.k)
	maps.DeleteFunc(sizes, func(topic string, n int64) bool { return n == r.input[topic] })
	return slices.Sorted(maps.Keys(sizes))
}

// missingOutput returns an error if the workers have written nothing to a topic with a promise.
// Every schedule would keep that promise.
func (r *run) missingOutput(groups []string) error {
	written := r.writtenTopics()
	for _, p := range r.Scenario.Promises {
		if slices.Contains(written, p.Topic) {
			continue
		}
		text := fmt.Sprintf("the worker wrote nothing to -out %s", p.Topic)
		switch {
		case len(written) > 0:
			return fmt.Errorf("%s; it wrote to %s", text, few(written, ", "))
		case len(r.input) == 0 || !r.readsInput(groups):
			return fmt.Errorf("%s and read no records; %s", text, r.inputHint())
		}
		return fmt.Errorf("%s or to any other topic", text)
	}
	return nil
}

// UnusedProxy returns an error if a proxy had no step, so that the search has tested nothing about
// its server. The run without faults cannot decide that, because a worker may call a server only after
// an error, for example to park a record.
func (c *Config) UnusedProxy(result *report.Report) error {
	calls := slices.Collect(maps.Keys(result.Calls))
	for _, p := range c.Proxies {
		if !slices.ContainsFunc(calls, func(name string) bool { return strings.HasPrefix(name, p.Name+" ") }) {
			return fmt.Errorf("the worker sent no request through -proxy %s in any run, so no fault reached that server; %s", p.Name, c.proxyHint(p))
		}
	}
	return nil
}

// proxyHint asks about the address only if the worker's arguments lack it.
func (c *Config) proxyHint(p Proxy) string {
	if c.hasPlaceholder("{proxy:"+p.Name+"}") || c.hasPlaceholder("{proxy:"+p.Name+":port}") {
		return "its arguments had the proxy's address, so load records that make it call the server, or remove the proxy"
	}
	return fmt.Sprintf("connect it to {proxy:%s} or %s instead of %s, or remove the proxy", p.Name, ProxyVariable(p.Name), p.Addr)
}

func (c *Config) hasPlaceholder(text string) bool {
	return slices.ContainsFunc(c.Command, func(arg string) bool { return slices.Contains(placeholder.FindAllString(arg, -1), text) })
}

func (r *run) inputHint() string {
	if len(r.input) == 0 {
		return "no topic has records (-load TOPIC=FILE adds some)"
	}
	return "the input is in " + few(slices.Sorted(maps.Keys(r.input)), ", ") + " (-load TOPIC=FILE sets the topic)"
}

// readsInput reports whether a group of the workers reads a topic with records. It is true for
// workers without a group, because their topics are not known.
func (r *run) readsInput(ids []string) bool {
	return len(ids) == 0 || slices.ContainsFunc(ids, func(id string) bool {
		return slices.ContainsFunc(r.k.Group(id).LagByPartition(), func(p fakekafka.PartitionLag) bool { return p.EndOffset > 0 })
	})
}

// withEvidence adds the cluster's diagnoses to an error. A rejected connection comes first, because the
// error is then only its consequence. The search adds the timeline and the workers' output.
func (r *run) withEvidence(err error) error {
	var lead, b strings.Builder
	for _, d := range r.k.Diagnoses() {
		if d.Kind == fakekafka.DiagnosisRejectedConnection {
			lead.WriteString(d.Message + "\n")
		} else {
			b.WriteString("\ndiagnosis: " + d.Message)
		}
	}
	if r.output.String() == "" {
		b.WriteString("\nthe worker printed nothing")
	}
	return fmt.Errorf("%s%w%s", &lead, err, &b)
}

func few(items []string, separator string) string {
	const limit = 8
	if len(items) > limit {
		items = append(items[:limit:limit], fmt.Sprintf("and %d more", len(items)-limit))
	}
	return strings.Join(items, separator)
}
