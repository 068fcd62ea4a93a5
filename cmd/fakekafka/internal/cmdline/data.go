package cmdline

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"strconv"

	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/text/jsonl"
)

// This file has the flags for topics, records and schemas.

func (f *Flags) registerData(fs *flag.FlagSet) {
	fs.Var(&f.topics, "topic", "create a `topic`, given as NAME[:PARTITIONS[:REPLICAS]][:KEY=VALUE...], such as orders:6 or users:1:cleanup.policy=compact; repeatable or comma-separated")
	fs.Var((*List)(&f.load.Files), "load", "produce the records in a JSON `file`; TOPIC=FILE sets the topic (default: each record's \"topic\", or else the file's name); repeatable")
	fs.Var((*List)(&f.load.Formats), "load-format", "how -load reads ambiguous files, as comma-separated `words`: "+jsonl.FormatWords+"; FILE=WORDS sets it for one file; repeatable")
	fs.Func("partitioner", "place the keys of -load and of the HTTP API as this `client` does: java (the default), librdkafka or sarama", func(name string) error {
		f.load.PartitionerGiven = true
		return f.load.Partitioner.Set(name)
	})
	fs.Func("data-dir", "keep topics, records and groups in this `directory` across restarts (default: memory only)", func(dir string) error {
		if f.server.DataDir = dir; dir == "" { // probably an unset shell variable
			return errors.New("the path is empty")
		}
		return nil
	})
	fs.BoolVar(&f.server.Fsync, "fsync", false, "with -data-dir, flush every write to the device so that it survives a power failure")
}

func (f *Flags) addTopics(spec *clusterspec.Spec) error {
	var byFlag [][]clusterspec.Topic
	lastFlag := map[string]int{}
	for i, value := range f.topics {
		topics, err := clusterspec.ParseTopics(value)
		if err != nil || len(topics) == 0 {
			return fmt.Errorf("-topic %s: %w", value, clusterspec.ErrTopicSyntax)
		}
		for _, t := range topics { // a later flag replaces an earlier one, as a test's does its module's
			lastFlag[t.Name] = i
		}
		byFlag = append(byFlag, topics)
	}
	for i, topics := range byFlag {
		spec.Topics = append(spec.Topics, slices.DeleteFunc(topics, func(t clusterspec.Topic) bool { return lastFlag[t.Name] != i })...)
	}
	return nil
}

func (f *Flags) registerRegistry(fs *flag.FlagSet) {
	r := &f.spec.Registry
	fs.Func("schema-registry", "serve a schema registry on this `address` or port, such as 8081; 0 chooses a free port", func(value string) (err error) {
		if r.Addr, err = parseHTTPAddr(value); err != nil {
			return errors.New("expected HOST:PORT or a port, such as 8081")
		}
		return nil
	})
	fs.Var((*List)(&r.Files), "schema", "register an .avsc, .avro, .proto or .json `file`, or all in a directory; SUBJECT=FILE sets the subject (default for orders.avsc: orders-value); repeatable")
	TextFlag(fs, &r.Compatibility, "schema-compatibility", "default compatibility `level`, such as NONE or FULL_TRANSITIVE (default BACKWARD)")
	fs.BoolFunc("schema-allow-invalid-avro", "accept Avro schemas with an invalid default or namespace, as Confluent's registry did before 8.0.5", func(value string) error {
		allow, err := strconv.ParseBool(value)
		r.AllowInvalidAvro = &allow
		return errors.Unwrap(err)
	})
	fs.Var((*List)(&r.Hosts), "schema-registry-host", "also accept requests for this host `name`, such as that of a container; repeatable")
	fs.Var((*List)(&r.Users), "schema-registry-user", "require basic authentication and add a user, `NAME:PASSWORD`; repeatable")
}
