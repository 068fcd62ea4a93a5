package main

import (
	"fmt"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// pseudo runs a step whose API is not one of Kafka's.
func (r *runner) pseudo(s *Step) (any, error) {
	j, err := r.expand(s.Request)
	if err != nil {
		return nil, err
	}
	o, ok := j.(*tree.Object)
	if !ok {
		return nil, fmt.Errorf("%s: want a request object", s.API)
	}
	switch s.API {
	case "@Raw":
		return r.raw(o)
	case "@DeadLetters":
		return r.deadLetters(o)
	case "@Records":
		return r.records(o)
	case "@TxnLog":
		return r.txnLog(o)
	case "@OffsetsTopic":
		return r.groupLogs(o)
	}
	return nil, fmt.Errorf("unknown pseudo api %q", s.API)
}
