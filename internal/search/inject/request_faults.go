package inject

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

func (in *injector) disconnect(r *request) bool {
	in.mu.Lock()
	r.failed = true
	in.mu.Unlock()
	if r.call == nil {
		return true
	}
	if in.watcher != nil { // the client may react before the remaining hooks run
		in.watcher.Released(r.call)
	}
	r.call.Disconnect()
	return true
}

// reject marks the request for the rule that attach installed.
func (in *injector) reject(r *request) bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	r.failed = true
	in.rejected[r.call.ID] = r.fault.ErrorCode()
	return true
}

// rejection returns the error with which a request is to fail, or 0.
func (in *injector) rejection(c *fakekafka.Call) fakekafka.ErrorCode {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.rejected[c.ID]
}

func (in *injector) rejectFetch(c *fakekafka.Call) {
	resp, ok := c.Response.(*kmsg.FetchResponse)
	code := schedule.RetriableErrors[fakekafka.Fetch]
	if !ok || in.rejection(c) != code {
		return
	}
	for _, t := range resp.Topics {
		for i, p := range t.Partitions {
			t.Partitions[i] = failedPartition(p.Partition, code)
		}
	}
}

func failedPartition(index int32, code fakekafka.ErrorCode) kmsg.FetchResponseTopicPartition {
	failed := kmsg.NewFetchResponseTopicPartition()
	failed.Partition, failed.ErrorCode = index, int16(code)
	failed.HighWatermark, failed.RecordBatches = -1, []byte{}
	return failed
}

func (in *injector) delay(r *request) bool {
	d := in.limits.Delay
	if r.API != fakekafka.Produce {
		d /= 3
	}
	in.sleep(r.client, d, nil)
	return true
}
