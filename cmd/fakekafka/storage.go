package main

import (
	"errors"
	"flag"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// storageFlags holds the flags of the data directory.
type storageFlags struct {
	dir   string
	fsync bool
}

func (f *storageFlags) register(fs *flag.FlagSet) {
	fs.Func("data-dir", "keep topics, records and groups in this `directory` across restarts (default: memory only)", func(dir string) error {
		if dir == "" { // probably an unset shell variable
			return errors.New("the path is empty")
		}
		f.dir = dir
		return nil
	})
	fs.BoolVar(&f.fsync, "fsync", false, "with -data-dir, flush every write to the device so that it survives a power failure")
}

func (f *storageFlags) options() ([]fakekafka.Option, error) {
	switch {
	case f.dir == "" && f.fsync:
		return nil, errors.New("-fsync needs -data-dir")
	case f.dir == "":
		return nil, nil
	case f.fsync:
		return []fakekafka.Option{fakekafka.DataDir(f.dir), fakekafka.Fsync()}, nil
	}
	return []fakekafka.Option{fakekafka.DataDir(f.dir)}, nil
}
