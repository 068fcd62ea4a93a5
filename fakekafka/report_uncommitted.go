package fakekafka

// reportUncommitted has nothing to report, because a handle reads committed records.
func (k *Cluster) reportUncommitted() {}
