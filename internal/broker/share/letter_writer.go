package share

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/partitionlog"
	"github.com/fakekafka/fakekafka/sharepartition"
)

// maxLetterBatch bounds the memory of a batch of several letters.
const maxLetterBatch = 1 << 20

// letterWriter is one attempt to write the letters of an outbox.
type letterWriter struct {
	p       *partition
	cfg     *groupConfig
	now     time.Time
	dest    *metadata.Partition
	blocked obstacle

	results []letterResult
}

// letterResult lists the records whose letters had the same outcome.
type letterResult struct {
	text    string
	ranges  []sharepartition.Range
	dropped obstacle // why the letters will never be written, if so
}

func (r letterResult) String() string { return offsetsText(r.ranges...) + ": " + r.text }

// letter is a dead letter with the offset from which it was made.
type letter struct {
	record   partitionlog.Record
	source   sharepartition.Range
	uncopied string // the reason why it lacks the key and value that the group wants
}

// write appends letters in batches until it is blocked. It returns the records that are left.
func (w *letterWriter) write(todo []unsent) []unsent {
	if w.dest == nil {
		return todo
	}
	source := sourceReader{meta: w.p.m.Meta, source: w.p.source}
	w.dest.WithLock(func(l metadata.Locked) { source.limit = l.Log().Config().MaxMessageBytes })
	room := min(w.dest.MaxBatchBytes(), maxLetterBatch)
	for len(todo) > 0 {
		batch := w.nextBatch(todo, &source, room)
		if !w.append(batch) {
			break
		}
		for range batch {
			if todo[0].First++; todo[0].Len() == 0 {
				todo = todo[1:]
			}
		}
	}
	return todo
}

// nextBatch returns the first letters that fit into room bytes, and at least one.
func (w *letterWriter) nextBatch(todo []unsent, source *sourceReader, room int) (batch []letter) {
	room -= batchHeaderBytes
	for _, u := range todo {
		for offset := u.First; offset <= u.Last; offset++ {
			l := w.letterOf(offset, u.Delivery)
			if w.cfg.copyRecords {
				l.record.Key, l.record.Value, l.uncopied = source.read(offset)
			}
			if room -= encodedSize(&l.record, int64(len(batch)), 0); room < 0 && len(batch) > 0 {
				return batch
			}
			batch = append(batch, l)
		}
	}
	return batch
}

// letterOf returns a letter without a key and value. Kafka never copies the record's own headers
// or its timestamp.
func (w *letterWriter) letterOf(offset int64, d sharepartition.Delivery) letter {
	message := "Offset rejected by client."
	if d.Cause == sharepartition.DeliveryLimit {
		message = "Offset delivery count exceeded the threshold."
	}
	header := func(name, value string) partitionlog.Header {
		return partitionlog.Header{Key: "__dlq.errors." + name, Value: []byte(value)}
	}
	return letter{
		source: sharepartition.Range{First: offset, Last: offset, Delivery: d},
		record: partitionlog.Record{Timestamp: w.now.UnixMilli(), Headers: []partitionlog.Header{
			header("topic", w.p.source.Topic),
			header("partition", strconv.Itoa(int(w.p.source.Index))),
			header("offset", strconv.FormatInt(offset, 10)),
			header("group", w.p.group.id),
			header("delivery.count", strconv.Itoa(d.Count)),
			header("message", message),
		}},
	}
}

// append writes one batch and records its outcome. It returns false if the batch must wait.
func (w *letterWriter) append(batch []letter) bool {
	records := make([]partitionlog.Record, len(batch))
	for i := range batch {
		records[i] = batch[i].record
	}
	var failure obstacle
	encoded, err := partitionlog.BuildBatch(records, partitionlog.BatchOptions{})
	if err != nil {
		failure.reason = err.Error()
	} else if _, e := w.dest.AppendIfRoom(w.now.UnixMilli(), encoded, partitionlog.AppendOptions{Origin: partitionlog.OriginClient}); e != nil {
		code := wire.Code(e.Code)
		if code == wire.PolicyViolation || code == wire.KafkaStorageError { // the memory is full, or the disk fails
			w.blocked = obstacle{reason: e.Reason, timeout: noTimeout}
			return false
		}
		failure.reason = fmt.Sprintf("%s: %s", code, e.Reason)
		if code == wire.MessageTooLarge {
			failure.remedy = "raise the topic's max.message.bytes"
		}
	}
	written := w.written()
	for _, l := range batch {
		switch {
		case failure.reason != "":
			w.drop(l.source, failure)
		case l.uncopied != "":
			w.finish(l.source, written+" without key and value, because "+l.uncopied)
		default:
			w.finish(l.source, written)
		}
	}
	return true
}

// written describes a complete letter. It returns "" if there is no partition to write to.
func (w *letterWriter) written() string {
	if w.dest == nil {
		return ""
	}
	return fmt.Sprintf("written to %s-%d", display.Name(w.dest.Topic), w.dest.Index)
}

// drop records that the letters of a range will never be written.
func (w *letterWriter) drop(r sharepartition.Range, why obstacle) {
	result := w.finish(r, fmt.Sprintf("not written to %s: %s", display.Name(w.cfg.letterTopic), why.reason))
	result.dropped = why
}

// finish records the outcome of a range, and returns the result that includes it.
func (w *letterWriter) finish(r sharepartition.Range, text string) *letterResult {
	i := slices.IndexFunc(w.results, func(result letterResult) bool { return result.text == text })
	if i < 0 {
		w.results = append(w.results, letterResult{text: text, ranges: []sharepartition.Range{r}})
		return &w.results[len(w.results)-1]
	}
	result := &w.results[i]
	if last := &result.ranges[len(result.ranges)-1]; last.Last+1 == r.First && last.Delivery == r.Delivery {
		last.Last = r.Last
	} else {
		result.ranges = append(result.ranges, r)
	}
	return result
}
