// Package seedhook gives the command's -load flag what package fakekafka has no public API for.
package seedhook

import "github.com/fakekafka/fakekafka/internal/text/jsonl"

// Load is Load of a *fakekafka.TopicHandle for records that are already parsed. It calls next until
// that returns io.EOF. Package fakekafka sets it.
var Load func(topic any, next func() (jsonl.Record, error)) error

// Retention holds the limits by which a topic deletes records, from the topic's and the broker's
// configs.
type Retention struct {
	Ms, Bytes int64 // negative for no limit, and for a topic that is only compacted
	DefaultMs bool  // no config sets the time limit
}

// RetentionOf returns the retention of a *fakekafka.TopicHandle. A missing topic has no limits.
// Package fakekafka sets it.
var RetentionOf func(topic any) Retention
