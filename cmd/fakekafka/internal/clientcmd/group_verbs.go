package clientcmd

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/text/display"
)

const seekUsage = "NAME -to start|end|OFFSET|TIME [-topic TOPIC] [-dry-run]"

// groupVerbs returns the verbs of "fakekafka groups", and defines their flags.
func groupVerbs(fs *flag.FlagSet) []verb {
	s := new(seek)
	s.register(fs)
	return []verb{
		{"seek", seekUsage, "to topic topics partition dry-run json", s.check, s.run},
		{"delete", "NAME...", "", nil, deleteGroup},
	}
}

func deleteGroup(ctx context.Context, in *inspection, name string) error {
	err := in.client.call(ctx, http.MethodDelete, groupPath(name), nil, nil)
	switch {
	case err == nil:
		in.env.note("deleted %s", in.named("group", name))
	case statusOf(err) == http.StatusNotFound:
		return fmt.Errorf("%w; %s", err, missingGroupHint(ctx, in.client, name))
	default:
		return fmt.Errorf("cannot delete group %q: %w", display.Bounded(name), err)
	}
	return nil
}

// seek is "fakekafka groups seek", which resets a group's offsets.
type seek struct {
	to        position
	topics    []string
	partition *int32
	dryRun    bool
}

// offsetChange is a row in the response of POST groups/G/offsets.
type offsetChange struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	Old       *int64 `json:"old"`
	New       int64  `json:"new"`
}

func (s *seek) register(fs *flag.FlagSet) {
	fs.Func("to", "seek: the new `position` in each partition: start, end, an offset, "+timeForms, func(value string) error {
		var ok bool
		// rpk takes a number for a Unix time. As an offset, it would skip all records.
		switch s.to, ok = parsePosition(value, time.Now()); {
		case !ok || strings.HasPrefix(value, "+"): // that would look like a shift
			return errors.New("expected start, end, an offset, " + timeForms)
		case s.to.offset >= 1e12:
			return notATime(time.UnixMilli(s.to.offset))
		case s.to.offset >= 1e9:
			return notATime(time.Unix(s.to.offset, 0))
		}
		return nil
	})
	fs.Func("topic", "seek: move the offsets of these `topics`, separated by commas (default: all in which the group has an offset)", func(list string) error {
		for topic := range strings.SplitSeq(list, ",") {
			if topic == "" { // as from a variable that is not set; it must not select all
				return errors.New("a name is empty")
			} else if !slices.Contains(s.topics, topic) {
				s.topics = append(s.topics, topic)
			}
		}
		return nil
	})
	alias(fs, "topics", "topic")
	partitionFlag(fs, &s.partition, "seek: move only the partition with this `number`")
	fs.BoolVar(&s.dryRun, "dry-run", false, "seek: print the offsets, and change nothing")
}

func (s *seek) check(names []string) error {
	switch {
	case s.to.kind == "" || len(names) > 1:
		return errors.New("seek takes one group and its new position; use: fakekafka groups seek " + seekUsage)
	case s.partition != nil && len(s.topics) == 0:
		return errors.New("-partition needs -topic")
	}
	return nil
}

func (s *seek) run(ctx context.Context, in *inspection, group string) error {
	switch err := in.client.call(ctx, http.MethodGet, groupPath(group), nil, new(struct{})); {
	case statusOf(err) == http.StatusNotFound && len(s.topics) == 0:
		return fmt.Errorf("%w; %s", err, missingGroupHint(ctx, in.client, group))
	case statusOf(err) == http.StatusNotFound: // the reset creates it
		in.warning = fmt.Sprintf("there was no group %q, so a reset creates it; %s", display.Bounded(group), missingGroupHint(ctx, in.client, group))
	case err != nil:
		return err
	}
	if len(s.topics) > 1 && !s.dryRun { // each takes a request, and a wrong one must change nothing
		if _, err := s.reset(ctx, in.client, group, true); err != nil {
			return err
		}
	}
	changes, err := s.reset(ctx, in.client, group, s.dryRun)
	if err != nil {
		return err
	}
	in.tables.start("TOPIC", "PARTITION", "OLD", "NEW")
	for _, c := range changes {
		in.tables.row(c.Topic, c.Partition, offsetCell(c.Old), c.New)
	}
	in.note = "moved the offsets of " + in.named("group", group)
	if s.dryRun {
		in.note = "this was a dry run, so " + in.named("group", group) + " is unchanged"
	}
	in.fields["changes"], err = json.Marshal(changes)
	return err
}

func (s *seek) reset(ctx context.Context, c *client, group string, dryRun bool) (changes []offsetChange, _ error) {
	body := map[string]any{"to": s.to.kind, "partition": s.partition, "dry_run": dryRun}
	switch s.to.kind {
	case atOffset:
		body["offset"] = s.to.offset
	case atTime:
		body["time"] = s.to.time
	}
	topics := s.topics
	if len(topics) == 0 {
		topics = []string{""}
	}
	for _, topic := range topics {
		body["topic"] = topic
		var response struct{ Changes []offsetChange }
		if err := c.post(ctx, groupPath(group)+"/offsets", body, &response); err != nil {
			return nil, err
		}
		changes = append(changes, response.Changes...)
	}
	return changes, nil
}
