package clientcmd

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/partitioner"
	"github.com/fakekafka/fakekafka/internal/text/jsonl"
	"github.com/fakekafka/fakekafka/internal/text/shell"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

var produceIntro = `fakekafka produce writes records to a topic of a running fakekafka. Each line of
FILE or of standard input is one value. If the schema registry has a subject for
the topic, the records are encoded.

Usage:
  fakekafka produce [flags] TOPIC [FILE]

Examples:
  echo hello | fakekafka produce greetings
` + jsonExample() + `  fakekafka produce -json orders orders.jsonl

Flags:
`

func jsonExample() (text string) {
	const command = "fakekafka produce orders -key ada -header source=web"
	for _, line := range shell.Lines(func(sh shell.Shell) string { return sh.Echo(`{"total": 12}`, command) }) {
		text += "  " + line.String() + "\n"
	}
	return text
}

// producer is "fakekafka produce".
type producer struct {
	json      bool
	format    jsonl.Format
	separator string
	file      string

	key                    []byte
	headers                []jsonl.Header
	partition              *int32
	partitioner            *partitioner.Partitioner // nil leaves the choice to the broker
	keySchema, valueSchema string
	raw                    bool
}

func (p *producer) register(fs *flag.FlagSet) {
	fs.BoolVar(&p.json, "json", false, `read records as -load does, such as {"key":"k","value":"v"} or the output of consume -json`)
	fs.Func("load-format", "like -json, with `words` that decide ambiguous input: "+jsonl.FormatWords, func(words string) error {
		p.json = true
		return p.format.Set(words)
	})
	separatorFlag(fs, &p.separator, "split each line into key and value at the first occurrence of this `text`")
	fs.Func("key", "`key` of the records that have none", func(key string) error {
		p.key = append([]byte{}, key...)
		return nil
	})
	fs.Func("header", "add the header `name=value` to each record; can be repeated", func(header string) error {
		name, value, ok := strings.Cut(header, "=")
		if !ok {
			return errors.New("expected NAME=VALUE")
		}
		p.headers = append(p.headers, jsonl.Header{Key: name, Value: append([]byte{}, value...)})
		return nil
	})
	partitionFlag(fs, &p.partition, "write all records to the partition with this `number`")
	fs.Func("partitioner", "place keys as this `client` does: java, librdkafka or sarama (default: the broker's -partitioner)", func(name string) error {
		p.partitioner = new(partitioner.Partitioner)
		return p.partitioner.Set(name)
	})
	fs.StringVar(&p.keySchema, "key-schema", "", "encode keys under this `subject`[@VERSION][#MESSAGE] instead of TOPIC-key")
	fs.StringVar(&p.valueSchema, "value-schema", "", "encode values under this `subject`[@VERSION][#MESSAGE] instead of TOPIC-value")
	fs.BoolVar(&p.raw, "raw", false, "do not encode the records, even if the topic has a subject")
}

func (p *producer) check(args []string) (string, error) {
	return checkTopic("produce", args, p.checkRest)
}

// checkRest validates the flags and the arguments after the topic.
func (p *producer) checkRest(args []string) error {
	switch {
	case len(args) > 1:
		return errors.New("produce takes a topic and at most one file; to send text, use: echo TEXT | fakekafka produce TOPIC")
	case p.separator != "" && p.json:
		return errors.New("-key-separator is for plain lines; for JSON events, use -load-format key:FIELD")
	case p.separator != "" && p.key != nil:
		return errors.New("give either -key or -key-separator")
	case p.raw && p.keySchema+p.valueSchema != "":
		return errors.New("-raw cannot be combined with a schema")
	case len(args) == 1 && args[0] != "-":
		p.file = args[0]
	}
	return nil
}

func (p *producer) run(ctx context.Context, env Env, c *client, topic string) error {
	input := env.Stdin
	if p.file != "" {
		f, err := os.Open(p.file)
		if err != nil {
			return fmt.Errorf("%w; to send text, use: echo TEXT | fakekafka produce TOPIC", err)
		}
		defer f.Close()
		input = f
	} else if isTerminal(input) {
		env.note("producing to %s; type one record per line, and end with Ctrl-D or Ctrl-C", c.place(topic))
	}
	s := &sender{ctx: ctx, env: env, client: c, topic: topic, partitioner: p.partitioner, checked: map[string]bool{}}
	input = flushingReader{input, s}
	warn := func(text string) { env.note("warning: %s", text) }
	next := newLineReader(input, p.separator, warn).next
	if p.json {
		next = jsonl.NewReader(input, jsonl.Options{Format: p.format, Warn: warn}).Next
	}
	var err error
	for err == nil {
		var r jsonl.Record
		if r, err = next(); err == nil {
			err = s.add(p.complete(r))
		}
	}
	// The records before an invalid one are sent too, however the input was split into reads.
	err = cmp.Or(s.flush(), err)
	s.checkRetention()
	if usesTopicsSubjects := !p.raw && p.keySchema+p.valueSchema == ""; usesTopicsSubjects && s.produced > 0 {
		s.checkSubjects()
	}
	if err != io.EOF {
		return fmt.Errorf("%w (%s)", err, s.outcome())
	}
	env.note("produced %s to %s", textfmt.Count(int(s.produced), "record"), c.place(topic))
	return nil
}

// complete applies the flags to a record.
func (p *producer) complete(r jsonl.Record) jsonl.Record {
	if r.Key == nil {
		r.Key = p.key
	}
	r.Headers, r.Partition = slices.Concat(r.Headers, p.headers), cmp.Or(p.partition, r.Partition)
	r.KeyForm, r.ValueForm = p.form(r.KeyForm, p.keySchema), p.form(r.ValueForm, p.valueSchema)
	return r
}

func (p *producer) form(own jsonl.Form, schema string) jsonl.Form {
	if p.raw || own.Binary {
		return jsonl.Form{Binary: true} // the broker never encodes base64
	}
	own.Schema = cmp.Or(own.Schema, schema)
	return own
}

// flushingReader sends the pending records before each read, which may block. Records that arrive
// slowly are therefore sent at once, and those of a file in batches.
type flushingReader struct {
	input  io.Reader
	sender *sender
}

func (r flushingReader) Read(b []byte) (int, error) {
	if err := r.sender.flush(); err != nil {
		return 0, err
	}
	return r.input.Read(b)
}
