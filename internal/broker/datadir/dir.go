// Package datadir reads and writes a data directory: a catalog of small entries, and the segment
// files of partition logs. internal/broker/datadir/FORMAT.md specifies the format. Every later release must open
// what this package writes.
//
// [Open] and [Dir.ReadLogs] read and verify a directory without changing its data. Writing begins
// with [Dir.Start].
//
// Package repair works on the same tables and files, through [OpenOffline]. It is separate so that
// a user's test does not compile it.
package datadir

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	"github.com/gofrs/flock"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// Version is the format version that this release writes, and the newest that it reads.
const Version = 1

const (
	formatFile   = "format"
	formatPrefix = "fakekafka data directory, version "
	lockFile     = "lock"
	CatalogFile  = "catalog"
	reserveFile  = "reserve"
	LogsDir      = "logs"
	TempSuffix   = ".tmp"
)

var errInUse = errors.New("another fakekafka cluster is using it; stop that cluster or use another directory")

// Options configures a Dir.
type Options struct {
	Fsync bool // flush every write to the device
	// ClockLagMs is how far the broker's clock is behind the one to which the catalog refers. It
	// converts the shifts and the times of segments, so that records keep their age.
	ClockLagMs int64
	// WriteAt replaces (*os.File).WriteAt. Tests use it to simulate a full disk.
	WriteAt func(f *os.File, b []byte, at int64) (int, error)
}

// Dir is a locked data directory. It is safe for concurrent use.
type Dir struct {
	root    string
	options Options
	lock    *flock.Flock
	// identity is the open lock file. It distinguishes the directory from a later one at its path.
	identity *os.File
	pool     *filePool

	// Open and ReadLogs fill these, and Start releases them.
	Loaded     map[string]*LoadedLog
	repairs    []repair
	unexpected []string // segment files to set aside

	failure   concurrent.Pointer[error]
	onFailure func(error)

	mu       sync.Mutex
	catalog  catalog
	LastFile int64    // the highest segment file number in use
	garbage  []string // files to delete once the staged entries are written
	started  bool
	closed   bool
}

// repair is a torn tail that Start trims.
type repair struct {
	name        string
	keep, total int64
}

// Open locks a data directory and reads its catalog. It initializes a missing or empty directory.
func Open(path string, o Options) (_ *Dir, err error) {
	if o.WriteAt == nil {
		o.WriteAt = (*os.File).WriteAt
	}
	d := &Dir{options: o, pool: processFiles}
	if d.root, err = filepath.Abs(path); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(d.root, 0o700); err != nil {
		return nil, err
	}
	if _, err := d.checkFormat(); err != nil { // before the lock file is created
		return nil, adviseNested(err, path, "use an empty directory")
	}
	if err := d.acquire(); err != nil {
		return nil, err
	}
	empty, err := d.checkFormat()
	if empty {
		err = d.initialize()
	}
	if err == nil {
		err = d.load()
	}
	if err != nil {
		return nil, errors.Join(err, d.release())
	}
	return d, nil
}

// unlocked returns a directory that is neither locked nor loaded, and that flushes every write.
func unlocked(root string) *Dir {
	return &Dir{root: root, pool: processFiles, options: Options{Fsync: true, WriteAt: (*os.File).WriteAt}}
}

// load reads the catalog and compares it with the list of files.
func (d *Dir) load() error {
	if err := d.loadCatalog(); err != nil {
		return err
	}
	if err := d.ListLogs(); err != nil {
		return err
	}
	return d.classifyUnlisted()
}

// acquire locks the directory.
func (d *Dir) acquire() (err error) {
	d.lock = flock.New(d.Path(lockFile), flock.SetPermissions(0o600))
	if locked, err := d.lock.TryLock(); err != nil {
		return fmt.Errorf("cannot lock it: %w", err)
	} else if !locked {
		return errInUse
	}
	if d.identity, err = os.Open(d.Path(lockFile)); err != nil {
		return errors.Join(err, d.lock.Close())
	}
	return nil
}

func (d *Dir) release() error { return errors.Join(d.lock.Close(), d.identity.Close()) }

// acquireShared locks the directory for reading, without creating a file.
func (d *Dir) acquireShared() (release func() error, err error) {
	lock := flock.New(d.Path(lockFile), flock.SetFlag(os.O_RDONLY))
	if locked, err := lock.TryRLock(); err != nil && !IsMissing(err) {
		return nil, fmt.Errorf("cannot lock it: %w", err)
	} else if err == nil && !locked {
		return nil, errInUse
	}
	return lock.Close, nil
}

// checkFormat returns an error unless the directory is empty or has a supported version.
func (d *Dir) checkFormat() (empty bool, err error) {
	text, err := os.ReadFile(d.Path(formatFile))
	if errors.Is(err, fs.ErrNotExist) {
		err = d.checkEmpty()
		return err == nil, err
	} else if err != nil {
		return false, err
	}
	line, _, _ := strings.Cut(string(text), "\n")
	number, ok := strings.CutPrefix(strings.TrimSpace(line), formatPrefix)
	version, err := strconv.Atoi(number)
	switch {
	case !ok || err != nil || version < 1:
		return false, beyondRepair(formatFile, "it names no format version")
	case version > Version:
		return false, fmt.Errorf("it has format version %d, but this release reads only up to version %d; upgrade fakekafka", version, Version)
	}
	return false, nil
}

// checkEmpty allows what a mounted volume or an interrupted initialization leaves behind.
func (d *Dir) checkEmpty() error {
	entries, err := os.ReadDir(d.root)
	for _, e := range entries {
		name := e.Name()
		if strings.HasPrefix(name, ".") || name == "lost+found" || d.isFromInitialization(e) {
			continue
		}
		return fmt.Errorf("it contains %q but no %q file, so %w", name, formatFile, errNotDataDir)
	}
	return err
}

// isFromInitialization reports whether a file holds no more than initialize would write to it.
func (d *Dir) isFromInitialization(e fs.DirEntry) bool {
	initial := map[string][]byte{lockFile: nil, CatalogFile: encodeLine(tables{}), formatFile + TempSuffix: formatLine()}
	want, isOwn := initial[e.Name()]
	info, err := e.Info()
	switch {
	case !isOwn || err != nil:
		return isOwn && IsMissing(err) // a concurrent initialization has renamed it
	case !info.Mode().IsRegular() || info.Size() > int64(len(want)):
		return false
	case info.Size() == 0: // Windows cannot read the locked file
		return true
	}
	data, err := os.ReadFile(d.Path(e.Name()))
	return IsMissing(err) || err == nil && bytes.HasPrefix(want, bytes.TrimRight(data, "\x00")) // a power failure leaves zeros
}

func formatLine() []byte { return fmt.Appendf(nil, "%s%d\n", formatPrefix, Version) }

func (d *Dir) initialize() error {
	_ = os.Chmod(d.root, 0o700) // a mounted volume may have another owner; the files are private anyway
	d.hideFromGit()
	if err := d.createFile(CatalogFile, [][]byte{encodeLine(tables{})}, true); err != nil {
		return err
	}
	return d.replaceFile(formatFile, formatLine())
}

// ErrRepairable is in each error about damage that package repair can remove.
var ErrRepairable = errors.New(`restore the directory from a copy, or run "fakekafka repair DIR" to keep what is intact`)

// damaged describes damage that package repair can remove, but only by giving up acknowledged data.
func damaged(name, format string, args ...any) error {
	return fmt.Errorf("%s is damaged: %s; no file was changed; %w", name, fmt.Sprintf(format, args...), ErrRepairable)
}

// beyondRepair describes damage that package repair cannot remove.
func beyondRepair(name, format string, args ...any) error {
	return fmt.Errorf("%s is damaged: %s; no file was changed; this cannot be repaired, so restore the directory from a copy, or remove it to start empty",
		name, fmt.Sprintf(format, args...))
}

// Start trims torn tails, deletes disposable files, sets unexpected ones aside and writes the staged
// entries. From then on, a failed write calls onFailure, which must not block and should arrange a
// call of [Dir.Recover].
func (d *Dir) Start(log *slog.Logger, onFailure func(error)) error {
	for _, r := range d.repairs {
		if err := os.Truncate(d.Path(r.name), r.keep); err != nil {
			return err
		}
		log.Warn("trimmed an incomplete write from the end of a file", "file", d.Path(r.name), "bytes", r.total-r.keep)
	}
	f, err := os.OpenFile(d.Path(CatalogFile), os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	d.mu.Lock()
	d.Loaded, d.repairs, d.onFailure, d.catalog.file, d.started = nil, nil, onFailure, f, true
	d.collectGarbage()
	d.mu.Unlock()
	Replace(d, Disposable, nil)
	d.setAsideUnexpected(log)
	if d.Flush() == nil { // a full disk must not prevent the start: clients can still read and delete
		d.fail(d.fillReserve())
	}
	return nil
}

// Close writes the staged entries and releases the lock. Close the logs first.
func (d *Dir) Close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.closed {
		return nil
	}
	err := d.flush()
	if d.started && err == nil {
		_ = d.checkCatalog() // restores a removed catalog; tests often remove the whole directory first
	}
	d.closed = true
	return errors.Join(err, d.catalog.closeFile(), d.release())
}
