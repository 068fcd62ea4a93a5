package metadata

// PartitionInfo is a snapshot of a partition.
type PartitionInfo struct {
	Partition                              int32
	Leader                                 int
	LogStart, LastStable, EndOffset, Bytes int64
}

// DescribeTopic returns a snapshot of each partition of a topic.
func (st *Store) DescribeTopic(name string) (partitions []PartitionInfo, internal bool, err error) {
	t, err := st.findTopic(name)
	if err != nil {
		return nil, false, err
	}
	partitions = make([]PartitionInfo, len(t.Partitions))
	for i, p := range t.Partitions {
		p.Mu.Lock()
		partitions[i] = PartitionInfo{
			Partition: int32(i), Leader: int(p.State.Load().Leader),
			LogStart: p.Log.LogStart(), LastStable: p.Log.LastStable(), EndOffset: p.Log.HighWatermark(), Bytes: p.Log.Size(),
		}
		p.Mu.Unlock()
	}
	return partitions, t.Internal, nil
}
