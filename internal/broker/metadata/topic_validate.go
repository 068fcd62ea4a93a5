package metadata

import (
	"fmt"
	"math/rand/v2"

	"github.com/fakekafka/fakekafka/partitionlog"
)

// CheckRecord returns the reason why a topic would reject a record, without appending it.
func (st *Store) CheckRecord(topic string, r partitionlog.Record) error {
	p, err := st.findPartition(topic, 0)
	if err != nil {
		return err
	}
	p.mu.Lock()
	cfg := p.log.Config()
	p.mu.Unlock()
	codecs := st.Codecs.Get().(*partitionlog.Codecs)
	defer st.Codecs.Put(codecs)
	batch, err := partitionlog.BuildBatch([]partitionlog.Record{r}, partitionlog.BatchOptions{Codecs: codecs})
	if err != nil {
		return err
	}
	now := st.testAppendTime(cfg, batch)
	empty := partitionlog.New(cfg, now, rand.New(new(rand.PCG)))
	_, rejected := empty.Append(st.appendTime(empty, now, batch), batch, partitionlog.AppendOptions{Origin: partitionlog.OriginClient, Codecs: codecs})
	if rejected == nil {
		return nil
	}
	reason := rejected.Reason
	if len(rejected.Records) > 0 {
		reason = rejected.Records[0].Message // Reason has the index in our batch, and the caller has its own number
	}
	return fmt.Errorf("the topic rejects the record: %s", reason)
}
