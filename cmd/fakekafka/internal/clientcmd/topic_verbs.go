package clientcmd

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

const (
	createUsage        = "NAME... [-partitions N] [-replicas N] [-config NAME=VALUE]"
	addPartitionsUsage = "NAME -num N"
)

// topicVerbs returns the verbs of "fakekafka topics", and defines their flags.
func topicVerbs(fs *flag.FlagSet) []verb {
	c, g := new(creation), new(growth)
	c.register(fs)
	positiveFlag(fs, &g.added, "num", "add-partitions: the `number` of partitions to add")
	alias(fs, "n", "num")
	return []verb{
		{"create", createUsage, "partitions p replicas r config c if-not-exists", c.check, c.run},
		{"add-partitions", addPartitionsUsage, "num n", g.check, g.run},
		{"empty", "NAME...", "", nil, emptyTopic},
		{"delete", "NAME...", "", nil, deleteTopic},
	}
}

// creation is "fakekafka topics create".
type creation struct {
	partitions, replicas int64 // 0 for the broker's default
	configs              map[string]string
	mayExist             bool
}

func (c *creation) register(fs *flag.FlagSet) {
	positiveFlag(fs, &c.partitions, "partitions", "create: the `number` of partitions (default: the broker's num.partitions)")
	positiveFlag(fs, &c.replicas, "replicas", "create: the `number` of replicas (default: the broker's default.replication.factor)")
	c.configs = map[string]string{}
	fs.Func("config", "create: a topic config as `NAME=VALUE`; can be repeated", func(pair string) error {
		name, value, ok := strings.Cut(pair, "=")
		if c.configs[name] = value; !ok {
			return errors.New("expected NAME=VALUE")
		}
		return nil
	})
	fs.BoolVar(&c.mayExist, "if-not-exists", false, "create: leave a topic that exists as it is, instead of failing")
	alias(fs, "p", "partitions")
	alias(fs, "r", "replicas")
	alias(fs, "c", "config")
}

func (*creation) check(names []string) error {
	if strings.Contains(strings.Join(names, ""), ":") { // the syntax of the broker's flag -topic
		return errors.New("a topic's name has no colon; use: fakekafka topics create " + createUsage)
	}
	return nil
}

func (c *creation) run(ctx context.Context, in *inspection, name string) error {
	body := map[string]any{"name": name, "partitions": cmp.Or(c.partitions, int64(in.client.cluster.DefaultPartitions)), "configs": c.configs}
	if c.replicas > 0 {
		body["replicas"] = c.replicas
	}
	var t topicInfo
	err := in.client.post(ctx, "topics", body, &t)
	if err == nil {
		in.env.note("created %s, with %s and %s", in.named("topic", name), textfmt.Count(int(t.PartitionCount), "partition"), textfmt.Count(t.Replicas, "replica"))
	} else if c.mayExist && statusOf(err) == http.StatusConflict {
		if _, missing := in.client.describe(ctx, name); missing == nil { // a lack of memory has the same status
			in.env.note("%s exists, and is left as it is", in.named("topic", name))
			return nil
		}
	}
	return err
}

// growth is "fakekafka topics add-partitions".
type growth struct{ added int64 }

func (g *growth) check([]string) error {
	if g.added == 0 {
		return errors.New("give the number of partitions to add; use: fakekafka topics add-partitions " + addPartitionsUsage)
	}
	return nil
}

func (g *growth) run(ctx context.Context, in *inspection, name string) error {
	t, err := in.client.describe(ctx, name)
	if err != nil {
		return err
	}
	if g.added > maxPartitions-int64(t.PartitionCount) {
		return fmt.Errorf("topic %q has %s, and the limit is %d", name, textfmt.Count(int(t.PartitionCount), "partition"), maxPartitions)
	}
	if err := in.client.post(ctx, topicPath(name)+"/partitions", map[string]any{"count": int64(t.PartitionCount) + g.added}, &t); err != nil {
		return err
	}
	in.env.note("%s now has %d partitions", in.named("topic", name), t.PartitionCount)
	return nil
}

func emptyTopic(ctx context.Context, in *inspection, name string) error {
	t, err := in.client.describe(ctx, name)
	if err != nil {
		return err
	}
	if err := in.client.call(ctx, http.MethodDelete, topicPath(name)+"/records", nil, nil); err != nil {
		return err
	}
	in.env.note("deleted %s from %s", textfmt.Count(int(t.Records), "record"), in.named("topic", name))
	if rest := t.unreadable(nil); rest != "" {
		return errors.New("records remain, because " + rest)
	}
	return nil
}

func deleteTopic(ctx context.Context, in *inspection, name string) error {
	err := in.client.call(ctx, http.MethodDelete, topicPath(name), nil, nil)
	if err == nil {
		in.env.note("deleted %s", in.named("topic", name))
	}
	return err
}
