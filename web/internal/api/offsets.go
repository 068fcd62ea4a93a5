package api

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// getCommitted reads any partition, whereas a group's description has only those that count as lag.
// The group need not exist.
func (s *server) getCommitted(r *http.Request) (any, error) {
	q := parseQuery(r, "topic", "partition")
	topic, partition := q.partition()
	if q.err != nil {
		return nil, q.err
	}
	state, _, err := s.lookUpGroup(s.k.Group(r.PathValue("group")))
	if err != nil {
		return nil, err
	}
	topic = s.k.Name(topic)
	for _, o := range state.Offsets {
		if o.Topic == topic && o.Partition == partition && o.Offset >= 0 { // in Kafka, -1 means none
			return object{"offset": o.Offset}, nil
		}
	}
	return object{"offset": nil}, nil
}

type offsetReset struct {
	To        string     `json:"to"`
	Topic     string     `json:"topic"`
	Partition *int32     `json:"partition"`
	Offset    *int64     `json:"offset"`
	Time      *time.Time `json:"time"`
	DryRun    bool       `json:"dry_run"`
}

type offsetChange struct {
	topicPartition
	Old *int64 `json:"old"`
	New int64  `json:"new"`
}

func (o *offsetReset) validate() error {
	switch {
	case !slices.Contains([]string{"earliest", "latest", "offset", "time"}, o.To):
		return errors.New(`"to" must be earliest, latest, offset or time`)
	case (o.To == "offset") != (o.Offset != nil), (o.To == "time") != (o.Time != nil):
		return errors.New(`"offset" goes with "to": "offset", and "time" goes with "to": "time"`)
	case o.Offset != nil && *o.Offset < 0:
		return errors.New("the offset must not be negative")
	case o.Partition != nil && o.Topic == "":
		return errors.New("a partition needs a topic")
	}
	return nil
}

// offsets returns the new offsets in one topic. Like kafka-consumer-groups.sh, it moves an offset
// outside the log to the nearest end.
func (o *offsetReset) offsets(t *fakekafka.TopicHandle) (map[int32]int64, error) {
	info, err := t.Describe()
	if err != nil {
		return nil, notFound(err)
	}
	offsets := map[int32]int64{}
	for _, p := range info.Partitions {
		if o.Partition != nil && *o.Partition != p.Partition {
			continue
		}
		offset := p.LogStart
		switch {
		case o.To == "latest":
			offset = p.EndOffset
		case o.To == "offset":
			offset = *o.Offset
		case o.To == "time" && o.Time.UnixMilli() > 0:
			if offset, err = t.OffsetAt(p.Partition, *o.Time); err != nil {
				return nil, conflict(err)
			}
		}
		offsets[p.Partition] = min(max(offset, p.LogStart), p.EndOffset)
	}
	if len(offsets) == 0 {
		return nil, notFound(fmt.Errorf("topic %q has no partition %d", info.Name, *o.Partition))
	}
	return offsets, nil
}

func (s *server) resetOffsets(r *http.Request) (any, error) {
	var reset offsetReset
	if err := decode(r, &reset); err != nil {
		return nil, err
	}
	if err := reset.validate(); err != nil {
		return nil, err
	}
	g := s.k.Group(r.PathValue("group"))
	state, _, err := s.lookUpGroup(g)
	if err != nil {
		return nil, err
	} else if len(state.Members) > 0 {
		return nil, conflict(errors.New("the group has members, which would overwrite the offsets; " + stopAdvice))
	}
	before := s.describeGroup(g).Offsets
	topics := []string{s.k.Name(reset.Topic)}
	if reset.Topic == "" {
		topics = slices.Compact(convert(before, func(o groupOffset) string { return o.Topic }))
	}
	if len(topics) == 0 {
		return nil, errors.New("the group has no committed offsets; name a topic")
	}
	old := map[topicPartition]*int64{}
	for _, o := range before {
		old[o.topicPartition] = o.Committed
	}
	changes, byTopic := []offsetChange{}, map[string]map[int32]int64{}
	for _, topic := range topics {
		if byTopic[topic], err = reset.offsets(s.k.Topic(topic)); err != nil {
			return nil, err
		}
		for _, p := range sorted.Keys(byTopic[topic]) {
			tp := topicPartition{topic, p}
			changes = append(changes, offsetChange{tp, old[tp], byTopic[topic][p]})
		}
	}
	if !reset.DryRun {
		for _, topic := range topics {
			if err := g.SetCommitted(topic, byTopic[topic]); err != nil {
				return nil, conflict(err)
			}
		}
	}
	return struct {
		group
		Changes []offsetChange `json:"changes"`
	}{s.describeGroup(g), changes}, nil
}
