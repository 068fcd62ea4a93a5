package fakekafka

import (
	"errors"

	"github.com/fakekafka/fakekafka/internal/core"
)

// DataDir keeps the cluster's state in a directory, which is created if needed. A later cluster
// with the same directory continues with its topics, records, configs, groups, transactions, SCRAM
// users and ACLs. Every change is written before it is acknowledged, so killing the process loses
// nothing. Memory still holds all records and serves all reads. If a control cannot store its change,
// it returns an error that says so, and the change remains in effect.
//
// A [Topic] that the directory already has keeps its stored partitions and configs. The start fails
// if the directory is in use, damaged, or written in a newer format.
//
//go:noinline
func DataDir(path string) Option {
	return embeddedOnly("DataDir", core.Option(func(o *core.Options) error {
		if path == "" {
			return errors.New(`DataDir(""): the path is empty`)
		}
		o.Broker.Storage.Path = path
		return nil
	}))
}

// Fsync flushes every write to the [DataDir] to the device before it is acknowledged. The data then
// also survives a power failure, but writes are much slower.
//
//go:noinline
func Fsync() Option {
	return embeddedOnly("Fsync", core.Set(func(o *core.Options) { o.Broker.Storage.Fsync = true }))
}
