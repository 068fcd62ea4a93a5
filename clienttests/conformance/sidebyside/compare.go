package main

import (
	"encoding/hex"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// result is an outcome that has been decoded for comparison.
type result struct {
	status   string // responded, closed or noResponse
	response kmsg.Response
	tree     any
}

// read decodes an outcome as the response to q, and replaces the broker's IDs in it with names.
func (s *side) read(o outcome, q kmsg.Request) result {
	if o.status != responded {
		return result{status: o.status}
	}
	response, err := decode(q, o.frame)
	if err != nil {
		return result{status: responded, tree: &scalar{text: err.Error() + ": " + hex.EncodeToString(o.frame)}}
	}
	t := treeOf(response)
	omitIgnored(response.Key(), t, s.state)
	s.names.normalize(t, func(path string) bool { return ordered[apiField{response.Key(), path}] })
	return result{responded, response, t}
}

func decode(q kmsg.Request, frame []byte) (response kmsg.Response, err error) {
	defer func() { // kmsg can panic on an invalid length
		if x := recover(); x != nil {
			err = fmt.Errorf("not an answer (%v)", x)
		}
	}()
	return rawclient.Decode(q, 1, frame)
}

// firstDifference returns the path of the first difference between two results, and their values
// there. The path is "" if they are equal.
func firstDifference(kafka, ours result) (where, want, got string) {
	switch {
	case kafka.status != ours.status:
		return "the outcome", kafka.status, ours.status
	case kafka.status != responded:
		return "", "", ""
	}
	_, m := tree.Rules{Order: tree.Sorted}.Match(kafka.tree, ours.tree, new(tree.Bindings), "answer")
	if m == nil {
		return "", "", ""
	}
	return m.Path, counted(m.Want), counted(m.Got)
}

// counted prints a tree. The length of a list comes first, because the report truncates the text.
func counted(v any) string {
	if list, ok := v.([]any); ok {
		return fmt.Sprintf("%d entries: %s", len(list), tree.Flat(list))
	}
	return tree.Flat(v)
}
