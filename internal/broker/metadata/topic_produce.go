package metadata

import (
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/partitionlog"
)

const batchHeaderBytes = 61

// ErrPartialWrite is part of the error of a write that has failed after its first batch.
var ErrPartialWrite = errors.New("some of the records may have been written")

// ProduceTo appends records to a partition and returns the offset of the first. Like a producer,
// it splits them into batches that the topic accepts. If a record is invalid, none is appended.
func (st *Store) ProduceTo(name string, index int32, recs []partitionlog.Record) (int64, error) {
	batches, err := st.prepare(name, index, recs, 1) // the append validates the first batch
	if err != nil {
		return 0, err
	}
	return st.AppendBatches(name, index, batches)
}

// ProduceInTransaction appends a transactional record and the marker that commits or aborts it. No
// coordinator knows the transaction.
func (st *Store) ProduceInTransaction(name string, index int32, rec partitionlog.Record, commit bool) error {
	const producerID = 1 << 62 // far above the IDs of clients
	p, err := st.openPartition(name, index)
	if err != nil {
		return err
	}
	batch, err := partitionlog.BuildBatch([]partitionlog.Record{rec}, partitionlog.BatchOptions{Transactional: true, ProducerID: producerID})
	if err != nil {
		return err
	}
	code := p.Update(func(l *partitionlog.Log) wire.Code {
		now := st.appendTime(l, st.testAppendTime(l.Config(), batch), batch)
		verified, _ := l.BeginVerification(now, batch, 0)
		// This origin needs no sequence numbers.
		_, e := l.Append(now, batch, partitionlog.AppendOptions{Origin: partitionlog.OriginCoordinator, Verification: verified})
		if e == nil {
			_, e = l.AppendMarker(now, partitionlog.Marker{ProducerID: producerID, Commit: commit})
		}
		if e != nil {
			return wire.Code(e.Code)
		}
		return wire.None
	})
	if code != wire.None {
		return fmt.Errorf("%s-%d rejected the record: %s", name, index, code)
	}
	return nil
}

// PrepareBatches encodes records for AppendBatches, and returns an error if the partition would
// reject one of them. The batches share no memory with the records.
func (st *Store) PrepareBatches(name string, index int32, recs []partitionlog.Record) ([][]byte, error) {
	return st.prepare(name, index, recs, 0)
}

// prepare builds batches. An append cannot be undone, so it validates those from firstChecked on
// against an empty log.
func (st *Store) prepare(name string, index int32, recs []partitionlog.Record, firstChecked int) ([][]byte, error) {
	p, err := st.openPartition(name, index)
	if err != nil {
		return nil, err
	}
	if err := st.checkRoom(name); err != nil {
		return nil, err
	}
	cfg := p.logConfig()
	batches, err := buildBatches(recs, min(cfg.MaxMessageBytes, cfg.SegmentBytes))
	if err != nil {
		return nil, err
	}
	for _, batch := range batches {
		st.Guard.Count(len(batch))
	}
	scratch := st.Codecs.Get().(*partitionlog.Codecs)
	defer st.Codecs.Put(scratch)
	var duplicate []byte // an append can change its batch
	for _, batch := range batches[firstChecked:] {
		duplicate = append(duplicate[:0], batch...)
		now := st.testAppendTime(cfg, batch)
		empty := partitionlog.New(cfg, now, rand.New(new(rand.PCG)))
		o := partitionlog.AppendOptions{Origin: partitionlog.OriginClient, Codecs: scratch}
		if _, e := empty.Append(st.appendTime(empty, now, batch), duplicate, o); e != nil {
			return nil, rejectedRecords(name, index, e)
		}
	}
	return batches, nil
}

// AppendBatches appends the result of PrepareBatches and returns the offset of the first record.
func (st *Store) AppendBatches(name string, index int32, batches [][]byte) (first int64, err error) {
	p, err := st.openPartition(name, index)
	if err != nil {
		return 0, err
	}
	scratch := st.Codecs.Get().(*partitionlog.Codecs)
	defer st.Codecs.Put(scratch)
	cfg := p.logConfig()
	for i, batch := range batches {
		res, e := p.Append(st.testAppendTime(cfg, batch), batch, partitionlog.AppendOptions{Origin: partitionlog.OriginClient, Codecs: scratch})
		switch {
		case e != nil && i > 0:
			return 0, fmt.Errorf("%w; %w", rejectedRecords(name, index, e), ErrPartialWrite)
		case e != nil:
			return 0, rejectedRecords(name, index, e)
		case i == 0:
			first = res.BaseOffset
		}
		p.noteInput(res.LastOffset)
	}
	return first, nil
}

func (p *Partition) logConfig() partitionlog.Config {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.log.Config()
}

// openPartition finds a partition of a cluster that has not been closed.
func (st *Store) openPartition(name string, index int32) (*Partition, error) {
	if err := st.Runner.CheckOpen(); err != nil {
		return nil, err
	}
	return st.findPartition(name, index)
}

func rejectedRecords(name string, index int32, e *partitionlog.AppendError) error {
	return fmt.Errorf("%s-%d rejected the records: %s", name, index, e.Reason)
}

// buildBatches encodes records as one or more batches of at most limit bytes. A record that does
// not fit gets a batch of its own.
func buildBatches(recs []partitionlog.Record, limit int) ([][]byte, error) {
	room := limit - limit/16 - batchHeaderBytes // the topic's codec can enlarge random data
	var batches [][]byte
	for {
		n := 0
		for free := room; n < len(recs); n++ {
			if free -= maxEncodedSize(&recs[n]); free < 0 && n > 0 {
				break
			}
		}
		batch, err := partitionlog.BuildBatch(recs[:n], partitionlog.BatchOptions{})
		if err != nil {
			return nil, err
		}
		batches = append(batches, batch)
		if recs = recs[n:]; len(recs) == 0 {
			return batches, nil
		}
	}
}

// maxEncodedSize returns the size of a record in a batch if every varint has its maximum length.
func maxEncodedSize(r *partitionlog.Record) int {
	const recordOverhead, headerOverhead = 36, 10
	n := recordOverhead + len(r.Key) + len(r.Value)
	for _, h := range r.Headers {
		n += headerOverhead + len(h.Key) + len(h.Value)
	}
	return n
}
