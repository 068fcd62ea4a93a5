package explorecmd

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/cmdline"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/judge"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// promiseFlags say what the worker promises about its output topics.
type promiseFlags struct{ topics, guarantees, ids, deadLetters cmdline.List }

func (f *promiseFlags) register(fs *flag.FlagSet) {
	fs.Var(&f.topics, "out", "compare this output `topic` with that of a run without faults; repeatable or comma-separated")
	fs.Var(&f.guarantees, "promise", "at-least-once (the default), exactly-once, order-per-key or last-per-key; TOPIC=`PROMISE` is for one topic; repeatable or comma-separated")
	fs.Var(&f.ids, "id", "what identifies a record: content (the default), key, header:NAME or json:PATH; TOPIC=`ID` is for one topic; repeatable")
	fs.Var(&f.deadLetters, "dead-letter", "a record that the worker parks in this `topic` is not lost; repeatable or comma-separated")
}

// resolve returns the promises. A value for one topic replaces the values for all topics.
func (f *promiseFlags) resolve() (promises []judge.Promise, _ error) {
	var topics []string
	for _, topic := range textfmt.SplitTrimmed(f.topics.String(), ",") {
		if topic == "" && len(f.topics) > 0 {
			return nil, errors.New("-out: a topic's name is empty")
		} else if topic != "" && !slices.Contains(topics, topic) {
			topics = append(topics, topic)
		}
	}
	if len(topics) == 0 && len(f.guarantees)+len(f.ids) > 0 {
		return nil, errors.New("-promise and -id need an output topic; give -out TOPIC")
	}
	deadLetters, err := f.deadLetterTopics(topics)
	if err != nil {
		return nil, err
	}
	guarantees, err := f.guaranteesByTopic(topics)
	if err != nil {
		return nil, err
	}
	ids, err := f.idsByTopic(topics)
	if err != nil {
		return nil, err
	}
	for _, topic := range topics {
		id, ok := ids[topic]
		if !ok {
			id = ids[allTopics]
		}
		own, ok := guarantees[topic]
		if !ok {
			own = guarantees[allTopics]
		}
		for _, g := range own {
			promises = append(promises, judge.Promise{Topic: topic, Guarantee: g, ID: id, DeadLetter: strings.Join(deadLetters, ",")})
		}
	}
	return promises, nil
}

func (f *promiseFlags) deadLetterTopics(out []string) ([]string, error) {
	if len(f.deadLetters) == 0 {
		return nil, nil
	}
	topics := textfmt.SplitTrimmed(f.deadLetters.String(), ",")
	for _, topic := range topics {
		switch {
		case topic == "":
			return nil, errors.New("-dead-letter: a topic's name is empty")
		case len(out) == 0:
			return nil, errors.New("-dead-letter needs an output topic; give -out TOPIC")
		case slices.Contains(out, topic):
			return nil, fmt.Errorf("-dead-letter %s: that is an -out topic", topic)
		}
	}
	return topics, nil
}

// createTopics creates the output and dead-letter topics, because not every client creates them.
func createTopics(k *fakekafka.Cluster, promises []judge.Promise, partitions int) error {
	for _, p := range promises {
		flag := "-out"
		for name := range strings.SplitSeq(strings.TrimSuffix(p.Topic+","+p.DeadLetter, ","), ",") {
			if topic := k.Topic(name); topic.Partitions() == 0 {
				if err := topic.Create(partitions); err != nil {
					return fmt.Errorf("%s: cannot create topic %q: %w", flag, name, errors.Unwrap(err))
				}
			}
			flag = "-dead-letter"
		}
	}
	return nil
}

const allTopics = ""

func (f *promiseFlags) guaranteesByTopic(topics []string) (map[string][]judge.Guarantee, error) {
	byTopic := map[string][]judge.Guarantee{}
	for _, value := range f.guarantees {
		topic := allTopics // in out=exactly-once,order-per-key, both are for that topic
		for _, item := range textfmt.SplitTrimmed(value, ",") {
			if name, rest, named := strings.Cut(item, "="); named {
				if topic, item = name, rest; !slices.Contains(topics, topic) {
					return nil, fmt.Errorf("-promise %s: %q is not an -out topic", value, topic)
				}
			}
			switch g := judge.Guarantee(strings.ReplaceAll(strings.ToLower(item), "_", "-")); {
			case g != judge.AtLeastOnce && g != judge.ExactlyOnce && g != judge.OrderPerKey && g != judge.LastPerKey:
				return nil, fmt.Errorf("-promise %s: give at-least-once, exactly-once, order-per-key or last-per-key", value)
			case !slices.Contains(byTopic[topic], g):
				byTopic[topic] = append(byTopic[topic], g)
			}
		}
	}
	if byTopic[allTopics] == nil {
		byTopic[allTopics] = []judge.Guarantee{judge.AtLeastOnce}
	}
	return byTopic, nil
}

func (f *promiseFlags) idsByTopic(topics []string) (map[string]string, error) {
	byTopic := map[string]string{}
	for _, value := range f.ids {
		topic, id, named := strings.Cut(value, "=")
		if !named || strings.Contains(topic, ":") { // a header's name may have an equals sign
			topic, id = allTopics, value
		} else if !slices.Contains(topics, topic) {
			return nil, fmt.Errorf("-id %s: %q is not an -out topic", value, topic)
		}
		kind, argument, _ := strings.Cut(id, ":")
		if id != "content" && id != "key" && (argument == "" || kind != "header" && kind != "json") {
			return nil, fmt.Errorf("-id %s: give content, key, header:NAME or json:PATH", value)
		}
		if _, repeated := byTopic[topic]; repeated {
			return nil, fmt.Errorf("-id %s: a topic can have only one; use -id TOPIC=ID for each topic", value)
		}
		byTopic[topic] = id
	}
	return byTopic, nil
}
