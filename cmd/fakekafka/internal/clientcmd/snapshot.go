package clientcmd

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/text/cursor"
)

// snapshot limits consume without -follow to the records that the topic had at its start. The HTTP
// API reads each page up to the current end, which moves if a producer is running.
type snapshot struct {
	ends   []int64           // by partition
	unread []cursor.Position // the next record of each partition that has not reached its end
}

func newSnapshot(info topicInfo, committed bool) *snapshot {
	s := new(snapshot)
	for _, p := range info.Partitions {
		if committed {
			s.ends = append(s.ends, p.Stable)
		} else {
			s.ends = append(s.ends, p.End)
		}
	}
	return s
}

func (s *snapshot) covers(partition int32, offset int64) bool {
	return int(partition) < len(s.ends) && offset < s.ends[partition]
}

// advance removes the later records from a page, and the finished partitions from its cursor. It
// clears Next when all are finished.
func (s *snapshot) advance(p *page) error {
	c, ok := cursor.Parse(p.Resume)
	if !ok {
		return errOtherRelease
	}
	p.Records = slices.DeleteFunc(p.Records, func(r record) bool { return !s.covers(r.Partition, r.Offset) })
	s.unread = slices.DeleteFunc(c.Positions, func(at cursor.Position) bool { return !s.covers(at.Partition, at.Offset) })
	p.Resume = cursor.Cursor{Topic: c.Topic, Positions: s.unread}.String()
	if len(s.unread) == 0 {
		p.Next = ""
	}
	return nil
}

// loss describes records of the snapshot that were removed before a page could return them, or
// returns "". It must precede advance. now describes the topic after the page was read.
func (s *snapshot) loss(p *page, now topicInfo) string {
	first := map[int32]int64{}
	for _, r := range slices.Backward(p.Records) {
		first[r.Partition] = r.Offset
	}
	for _, at := range s.unread {
		if int(at.Partition) >= len(now.Partitions) { // the topic was replaced, which the next page reports
			continue
		}
		log := now.Partitions[at.Partition]
		offset, found := first[at.Partition]
		wasRead := found && offset == at.Offset
		if log.Start > at.Offset && !wasRead {
			return fmt.Sprintf("records from offset %d of %s-%d were deleted", at.Offset, now.Name, at.Partition)
		}
		if log.End < s.ends[at.Partition] {
			return fmt.Sprintf("%s-%d was truncated", now.Name, at.Partition)
		}
	}
	return ""
}
