package datadir

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/sorted"
)

const (
	setAsideDir = "set-aside"
	reportFile  = "report.txt"
)

// RepairReport describes a repair. It is empty if the directory has no damage.
type RepairReport struct {
	Findings []string // the damage, and what is lost or changed
	SetAside []string // the files that are kept unchanged in Folder
	Folder   string   // relative to the data directory
}

// repairPlan is a repair that has changed nothing but the catalog in memory.
type repairPlan struct {
	*Dir
	RepairReport
	topics       map[string]Topic // by ID
	rebuilt      bool             // the catalog has lost lines, so its entries may be out of date
	coordinators coordinators
	newFiles     []newFile
}

type newFile struct {
	name    string
	batches [][]byte
}

// Repair makes a damaged directory usable again. It keeps all intact batches at their offsets, and
// moves each file that it replaces to a new folder. If it is interrupted, the directory is either
// repaired or still does not open, and Repair can run again. A dry run changes nothing.
func Repair(root string, dryRun bool) (_ RepairReport, err error) {
	d := unlocked(root)
	if _, err := os.Stat(root); err != nil {
		return RepairReport{}, err
	}
	empty, err := d.checkFormat()
	if empty {
		err = fmt.Errorf("it is empty, so %w", errNotDataDir)
	}
	if err != nil {
		return RepairReport{}, adviseNested(err, root, giveDataDir)
	}
	unlock := d.release
	if dryRun {
		unlock, err = d.acquireShared()
	} else {
		err = d.acquire()
	}
	if err != nil {
		return RepairReport{}, err
	}
	defer func() { err = errors.Join(err, unlock()) }()

	if err := unlocked(root).verify(); !errors.Is(err, errRepairable) {
		return RepairReport{}, err
	}
	p, err := planRepair(d)
	if err != nil {
		return RepairReport{}, err
	}
	if dryRun {
		return p.RepairReport, nil
	}
	for _, step := range p.steps() {
		if err := step(); err != nil {
			return RepairReport{}, fmt.Errorf("%w; nothing is lost, so run the repair again once that is fixed", err)
		}
	}
	return p.RepairReport, unlocked(root).verify()
}

func planRepair(d *Dir) (*repairPlan, error) {
	p := &repairPlan{Dir: d, RepairReport: RepairReport{SetAside: []string{catalogFile}}}
	for n := 1; p.Folder == ""; n++ {
		name := setAsideDir + "/" + strconv.Itoa(n)
		if _, err := os.Lstat(d.path(name)); err != nil {
			p.Folder = name
		}
	}
	if err := p.salvageCatalog(); err != nil {
		return nil, err
	}
	// The coordinators' logs come first, because the repair of other logs depends on their content.
	order := map[string]int{transactionsTopic: -2, offsetsTopic: -1, shareStateTopic: -1}
	keys := sorted.Collect(maps.Keys(d.loaded), func(a, b string) int {
		x, y := p.partitionOf(a), p.partitionOf(b)
		return cmp.Or(order[x.Topic]-order[y.Topic], strings.Compare(x.Topic, y.Topic), cmp.Compare(x.Partition, y.Partition))
	})
	p.coordinators = newCoordinators(p.rebuilt)
	for _, key := range keys {
		if err := p.repairLog(key); err != nil {
			return nil, err
		}
	}
	Put(d, counters, lastFileKey, d.lastFile)
	return p, nil
}

func (p *repairPlan) report(format string, args ...any) {
	p.Findings = append(p.Findings, fmt.Sprintf(format, args...))
}

// steps returns the changes to the directory. The replacement of the catalog commits them. Until
// then, new segments have temporary names, so that no reader mistakes them for lost ones.
func (p *repairPlan) steps() (steps []func() error) {
	add := func(step func() error) { steps = append(steps, step) }
	for _, name := range p.SetAside {
		add(func() error {
			data, err := os.ReadFile(p.path(name))
			if err != nil {
				return err
			}
			return p.writeInFolder(p.Folder+"/"+name, [][]byte{data})
		})
	}
	add(func() error {
		return p.writeInFolder(p.Folder+"/"+reportFile, [][]byte{[]byte(strings.Join(p.Findings, "\n") + "\n")})
	})
	for _, f := range p.newFiles {
		add(func() error { return p.writeInFolder(f.name+tempSuffix, f.batches) })
	}
	add(func() error { return p.replaceFile(catalogFile, encodeLine(p.catalog.entries)) })
	for _, f := range p.newFiles {
		add(func() error {
			if err := os.Rename(p.path(f.name+tempSuffix), p.path(f.name)); err != nil {
				return err
			}
			return p.syncParents(f.name)
		})
	}
	add(func() error {
		p.garbage = p.SetAside[1:] // all but the catalog
		p.collectGarbage()
		return nil
	})
	return steps
}

func (p *repairPlan) writeInFolder(name string, chunks [][]byte) error {
	if err := p.makeFolder(path.Dir(name)); err != nil {
		return err
	}
	return p.createFile(name, chunks, true)
}
