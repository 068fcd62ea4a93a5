package clientcmd

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/page/cursor"
)

// snapshot limits consume without -follow to the records that the topic had at its start. The HTTP
// API reads each page up to the current end, which moves if a producer is running.
type snapshot struct {
	ends []int64 // by partition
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
	unread := slices.DeleteFunc(c.Positions, func(at cursor.Position) bool { return !s.covers(at.Partition, at.Offset) })
	p.Resume = cursor.Cursor{Topic: c.Topic, Positions: unread}.String()
	if len(unread) == 0 {
		p.Next = ""
	}
	return nil
}

// lostBefore returns the partitions whose records were deleted or truncated before a page could
// return them. The page was read at the cursor from, and now describes the topic after that. s is
// nil with -follow.
func (s *snapshot) lostBefore(p *page, from string, now topicInfo) (partitions []int32) {
	first := map[int32]int64{}
	for _, r := range slices.Backward(p.Records) {
		first[r.Partition] = r.Offset
	}
	unread, _ := cursor.Parse(from) // the first page has none
	for _, at := range unread.Positions {
		if int(at.Partition) >= len(now.Partitions) { // the topic was replaced, which the next page reports
			continue
		}
		log := now.Partitions[at.Partition]
		offset, found := first[at.Partition]
		wasDeleted := log.Start > at.Offset && !(found && offset == at.Offset)
		if wasTruncated := s != nil && log.End < s.ends[at.Partition]; wasDeleted || wasTruncated {
			partitions = append(partitions, at.Partition)
		}
	}
	return partitions
}
