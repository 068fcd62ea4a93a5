// Package repair makes a damaged data directory usable again.
package repair

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/fakekafka/fakekafka/internal/broker/datadir"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

const reportFile = "report.txt"

// Report describes a repair. It is empty if the directory has no damage.
type Report struct {
	Findings []string // the damage, and what is lost or changed
	SetAside []string // the files that are kept unchanged in Folder
	Folder   string   // relative to the data directory
}

// plan is a repair that has changed nothing but the catalog in memory.
type plan struct {
	datadir.Offline
	Report
	topics       map[string]datadir.Topic // by ID
	rebuilt      bool                     // the catalog has lost lines, so its entries may be out of date
	coordinators coordinators
	newFiles     []newFile
}

type newFile struct {
	name string
	data []byte
}

// Run repairs a directory. It keeps all intact batches at their offsets, and moves each file that it
// replaces to a new folder. If it is interrupted, the directory is either repaired or still does not
// open, and Run can be called again. A dry run changes nothing.
func Run(root string, dryRun bool) (_ Report, err error) {
	d, err := datadir.OpenOffline(root, dryRun)
	if err != nil {
		return Report{}, err
	}
	defer func() { err = errors.Join(err, d.Unlock()) }()

	if err := datadir.Verify(root); !errors.Is(err, datadir.ErrRepairable) {
		return Report{}, err
	}
	report, steps, err := Plan(d)
	if err != nil || dryRun {
		return report, err
	}
	for _, step := range steps {
		if err := step(); err != nil {
			return Report{}, fmt.Errorf("%w; nothing is lost, so run the repair again once that is fixed", err)
		}
	}
	return report, datadir.Verify(root)
}

// Plan returns the report of a repair and the steps that carry it out. It changes no file.
func Plan(d datadir.Offline) (Report, []func() error, error) {
	p := &plan{Offline: d, Report: Report{SetAside: []string{datadir.CatalogFile}, Folder: d.NextSetAsideFolder()}}
	if err := p.salvageCatalog(); err != nil {
		return Report{}, nil, err
	}
	// The coordinators' logs come first, because the repair of other logs depends on their content.
	order := map[string]int{transactionsTopic: -2, offsetsTopic: -1, shareStateTopic: -1}
	keys := sorted.KeysFunc(d.Loaded, func(a, b string) int {
		x, y := p.partitionOf(a), p.partitionOf(b)
		return cmp.Or(order[x.Topic]-order[y.Topic], strings.Compare(x.Topic, y.Topic), cmp.Compare(x.Partition, y.Partition))
	})
	p.coordinators = newCoordinators(p.rebuilt)
	for _, key := range keys {
		if err := p.repairLog(key); err != nil {
			return Report{}, nil, err
		}
	}
	datadir.Put(d.Dir, datadir.Counters, datadir.LastFileKey, d.LastFile)
	datadir.Replace(d.Dir, datadir.Disposable, nil) // a user may put back any file that is set aside
	return p.Report, p.steps(), nil
}

func (p *plan) report(format string, args ...any) {
	p.Findings = append(p.Findings, fmt.Sprintf(format, args...))
}

// steps returns the changes to the directory. The replacement of the catalog commits them. Until
// then, new segments have temporary names, so that no reader mistakes them for lost ones.
func (p *plan) steps() (steps []func() error) {
	add := func(step func() error) { steps = append(steps, step) }
	for _, name := range p.SetAside {
		add(func() error {
			data, err := os.ReadFile(p.Path(name))
			if err != nil {
				return err
			}
			return p.WriteFile(p.Folder+"/"+name, data)
		})
	}
	add(func() error {
		return p.WriteFile(p.Folder+"/"+reportFile, []byte(strings.Join(p.Findings, "\n")+"\n"))
	})
	for _, f := range p.newFiles {
		add(func() error { return p.WriteFile(f.name+datadir.TempSuffix, f.data) })
	}
	add(p.ReplaceCatalog)
	for _, f := range p.newFiles {
		add(func() error { return p.RenameTemp(f.name) })
	}
	add(func() error {
		p.Remove(p.SetAside[1:]) // all but the catalog
		return nil
	})
	return steps
}
