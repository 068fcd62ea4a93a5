package persist

import (
	"path/filepath"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// clockLags holds the result of clockLag for each absolute path.
var clockLags sync.Map

// clockLag returns how far the clock of the build tag faketime was behind real time when this program
// first opened a directory. Virtual time therefore passes while a cluster is stopped. Without the lag,
// retention would delete the records of 2009 when another program opens the directory.
func clockLag(path string) time.Duration {
	path, _ = filepath.Abs(path) // Open reports the error
	lag, _ := clockLags.LoadOrStore(path, faketime.RealSince(time.Now()))
	return lag.(time.Duration)
}
