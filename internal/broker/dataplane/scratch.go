package dataplane

import (
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/recordstream"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// scratch is a request's memory for decompression. A small batch can hold a very large record, so
// its buffers grow only if the memory guard has room.
type scratch struct {
	*partitionlog.Codecs
	pool   concurrent.Pool
	denial *error // nil without a guard
}

func (h *Handler) borrowScratch() scratch {
	s := scratch{Codecs: h.Meta.Codecs.Get().(*partitionlog.Codecs), pool: h.Meta.Codecs}
	if guard := h.Meta.Guard; guard != nil {
		denial := new(error)
		s.denial = denial
		recordstream.Set(s.Codecs, &recordstream.Stream{Hold: func(bytes int) error {
			if *denial == nil {
				*denial = guard.CheckBuffer(bytes)
			}
			return *denial
		}})
	}
	return s
}

// takeDenial returns the guard's error if a buffer has not fit since the last call. The log reports
// that as a batch that it cannot read.
func (s scratch) takeDenial() (err error) {
	if s.denial != nil {
		err, *s.denial = *s.denial, nil
	}
	return err
}

func (s scratch) release() {
	recordstream.Set(s.Codecs, nil)
	s.pool.Put(s.Codecs)
}
