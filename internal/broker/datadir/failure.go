package datadir

import (
	"fmt"
	"os"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// reserveBytes is the space that is set aside for the catalog. Deleting a topic or a segment takes
// a catalog write, which must succeed on a full disk. This suffices to delete about 3,000 files at once.
const reserveBytes = 512 << 10

// Err returns the error of the last failed write, or nil once Recover has succeeded. While it is
// not nil, logs reject clients' batches and transaction markers.
func (d *Dir) Err() error {
	if err := concurrent.Load(&d.failure); err != nil {
		return *err
	}
	return nil
}

// Unstored adds to a write error that the change itself has taken effect in memory. It ignores nil.
func Unstored(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w; the change is in effect, but is not stored yet", err)
}

// fail records a write error and returns it. It ignores nil.
func (d *Dir) fail(err error) error {
	if err == nil {
		return nil
	}
	failure := err
	concurrent.Store(&d.failure, &failure)
	if d.onFailure != nil {
		d.onFailure(err)
	}
	return err
}

// Recover retries after a failed write. saveLogs must call [Log.Save] on every log. Recover returns
// nil if all changes are now stored. Err stays set until the reserve fits as well.
func (d *Dir) Recover(saveLogs func() error) error {
	failure := concurrent.Load(&d.failure)
	if failure == nil {
		return nil
	}
	d.mu.Lock()
	err := d.fail(d.checkCatalog())
	d.mu.Unlock()
	if err != nil {
		return err
	}
	if err := d.Flush(); err != nil {
		return err
	}
	if err := saveLogs(); err != nil {
		return err
	}
	if d.fail(d.fillReserve()) == nil {
		concurrent.CompareAndSwap(&d.failure, failure, nil) // unless another write has failed meanwhile
	}
	return nil
}

func (d *Dir) fillReserve() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if info, err := os.Stat(d.Path(reserveFile)); err == nil && info.Size() == reserveBytes {
		return nil
	}
	return d.createFile(reserveFile, [][]byte{make([]byte, reserveBytes)}, false)
}
