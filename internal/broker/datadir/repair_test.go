package datadir_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	. "github.com/fakekafka/fakekafka/internal/broker/datadir"
	"github.com/fakekafka/fakekafka/internal/broker/datadir/repair"
	"github.com/fakekafka/fakekafka/partitionlog"
)

var repairSeeds = flag.Uint64("repair-seeds", 4, "the number of logs that TestRepairOfSeededDamage damages")

// damages are ways to spoil a file that is not empty. "" removes a segment.
var damages = map[string]func(rng *rand.Rand, data string) string{
	"removed":   func(*rand.Rand, string) string { return "" },
	"shortened": func(rng *rand.Rand, data string) string { return data[:1+rng.IntN(len(data)-1)] },
	"flipped bit": func(rng *rand.Rand, data string) string {
		changed := []byte(data)
		changed[rng.IntN(len(data))] ^= 1 << rng.IntN(8)
		return string(changed)
	},
	"zeroed": func(rng *rand.Rand, data string) string {
		changed, at := []byte(data), rng.IntN(len(data))
		clear(changed[at:min(at+200, len(data))])
		return string(changed)
	},
	"part removed": func(rng *rand.Rand, data string) string {
		at := 1 + rng.IntN(len(data)-1)
		return data[:at] + data[min(at+150, len(data)):]
	},
	"text inserted": func(rng *rand.Rand, data string) string {
		at := rng.IntN(len(data))
		return data[:at] + "<<<<<<< a line from a merge conflict\n" + data[at:]
	},
	"doubled": func(_ *rand.Rand, data string) string { return data + data },
	"line removed": func(rng *rand.Rand, data string) string {
		lines := slices.Collect(strings.Lines(data))
		at := rng.IntN(len(lines))
		return strings.Join(slices.Delete(lines, at, at+1), "")
	},
}

// isLost reports whether the findings name an offset as lost.
func isLost(findings []string, offset int64) bool {
	return slices.ContainsFunc(findings, func(text string) bool {
		var from, to int64
		if _, err := fmt.Sscanf(text, "t-0: offsets %d to %d are lost", &from, &to); err == nil {
			return from <= offset && offset <= to
		}
		if _, err := fmt.Sscanf(text, "t-0: any records from offset %d on are lost", &from); err == nil {
			return from <= offset
		}
		return text == fmt.Sprintf("t-0: offset %d is lost", offset)
	})
}

func TestRepairOfSeededDamage(t *testing.T) {
	t.Parallel()
	for seed := range *repairSeeds {
		root, rng, killed := t.TempDir(), rand.New(rand.NewPCG(seed, 2)), seed%2 == 1
		f := WithTopic(t, root)
		for range 60 {
			f.RandomChange(rng)
		}
		for range 30 {
			if id := rng.Int64N(3); rng.IntN(3) > 0 {
				f.RandomData(rng, id)
			} else {
				f.AppendMarker(Now, partitionlog.Marker{ProducerID: id, Commit: rng.IntN(2) == 0})
			}
		}
		if killed {
			f.Kill()
		}
		f.Close()
		whole := Contents(t, root)
		names := slices.DeleteFunc(slices.Sorted(maps.Keys(whole)), func(name string) bool { return whole[name] == "" || name == "format" })
		for _, kind := range slices.Sorted(maps.Keys(damages)) {
			for _, name := range []string{CatalogFile, names[len(names)-1], names[1+rng.IntN(len(names)-1)]} {
				files := maps.Clone(whole)
				if files[name] = damages[kind](rng, files[name]); files[name] == "" {
					delete(files, name)
				}
				if files[CatalogFile] != "" {
					t.Run(fmt.Sprintf("seed %d/%s/%s", seed, filepath.Base(name), kind), func(t *testing.T) {
						checkRepair(t, f, files, name != CatalogFile, killed)
					})
				}
			}
		}
	}
}

// checkRepair repairs the damaged files of a log.
func checkRepair(t *testing.T, original *Fixture, files map[string]string, catalogIntact, killed bool) {
	root := WriteFiles(t, t.TempDir(), files)
	planned, err := repair.Run(root, true)
	require.NoError(t, err)
	require.Equal(t, files, Contents(t, root))
	report, err := repair.Run(root, false)
	require.NoError(t, err)
	require.Equal(t, planned, report)
	repaired := Contents(t, root)
	if len(report.SetAside) == 0 { // a start cannot detect this damage, or trims it
		require.NoError(t, Verify(root))
		require.Equal(t, files, repaired)
		return
	}
	for name, data := range files {
		require.True(t, data == repaired[name] || data == repaired[report.Folder+"/"+name], "%s is gone", name)
	}

	f := OpenLog(t, root, Options{})
	all, committed := f.View()
	wantAll, wantCommitted := original.View()
	anyAborted := strings.Contains(fmt.Sprint(report.Findings), "is aborted")
	for offset, data := range wantAll {
		if all[offset] == "" {
			stored := slices.ContainsFunc(slices.Collect(maps.Values(files)), func(file string) bool { return strings.Contains(file, data) })
			require.True(t, isLost(report.Findings, offset) || !catalogIntact && !stored, "offset %d: %q", offset, report.Findings)
		} else if catalogIntact {
			require.Equal(t, data, all[offset])
			require.False(t, isLost(report.Findings, offset), "offset %d: %q", offset, report.Findings)
			require.True(t, wantCommitted[offset] == "" || committed[offset] != "" || anyAborted, "offset %d is hidden: %q", offset, report.Findings)
		}
	}
	if catalogIntact {
		for offset := range committed {
			require.True(t, wantCommitted[offset] != "" || offset >= original.LastStable() && wantAll[offset] != "", "offset %d: %q", offset, report.Findings)
		}
		require.True(t, f.LogStart() == original.LogStart() || f.LogStart() == f.End())
		require.True(t, killed || f.End() >= original.End())
		for _, txn := range f.OpenTransactions() {
			require.True(t, slices.ContainsFunc(original.OpenTransactions(), func(o partitionlog.OpenTransaction) bool {
				return o.ProducerID == txn.ProducerID
			}), "a finished transaction is open: %q", report.Findings)
		}
	}
	rng := rand.New(rand.NewPCG(uint64(f.End()), 3))
	for range 10 {
		f.RandomChange(rng)
	}
	f.Close()
	require.Equal(t, f.State(), OpenLog(t, root, Options{}).State())
}

// damagedLog returns a directory whose first segment has a corrupt batch at offset 1 and whose second
// segment, with offsets 3 and 4, is missing.
func damagedLog(t *testing.T) map[string]string {
	root := t.TempDir()
	f := WithTopic(t, root)
	for _, n := range []int{3, 2, 1} {
		f.Roll(Now)
		f.Produce(n, 100)
	}
	f.Close()
	files := Contents(t, root)
	changed := []byte(files[FirstFile])
	changed[len(changed)/2]++
	files[FirstFile] = string(changed)
	delete(files, "logs/t-0/00000000000000000003.2.log")
	return files
}

func TestRepairKeepsIntactBatchesAtTheirOffsets(t *testing.T) {
	root := WriteFiles(t, t.TempDir(), damagedLog(t))
	RequireRejected(t, root, `run "fakekafka repair DIR"`)
	report, err := repair.Run(root, false)
	require.NoError(t, err)
	require.Equal(t, repair.Report{
		Findings: []string{
			"t-0: " + FirstFile + " is damaged", "t-0: offset 1 is lost",
			"t-0: logs/t-0/00000000000000000003.2.log is missing", "t-0: offsets 3 to 4 are lost",
		},
		SetAside: []string{CatalogFile, FirstFile}, Folder: "set-aside/1",
	}, report)
	all, _ := OpenLog(t, root, Options{}).View()
	require.Equal(t, []int64{0, 2, 5}, slices.Sorted(maps.Keys(all)))
}

// kafka-go cannot read a batch without records, and other clients wait for the end offset.
func TestRepairedLogEndsInAMarkerOrIsEmpty(t *testing.T) {
	root := t.TempDir()
	f := WithTopic(t, root)
	f.Produce(4, 100)
	f.Close()
	files := Contents(t, root)
	for intact, want := range map[int][]string{0: nil, 1: {"0 false 1", "3 true 1"}} {
		damaged := maps.Clone(files)
		damaged[FirstFile] = files[FirstFile][:intact*len(files[FirstFile])/4]
		root := WriteFiles(t, t.TempDir(), damaged)
		_, err := repair.Run(root, false)
		require.NoError(t, err)
		f := OpenLog(t, root, Options{})
		var got []string
		for b := range f.Batches(0) {
			got = append(got, fmt.Sprint(b.BaseOffset(), b.Control(), b.RecordCount()))
		}
		require.Equal(t, want, got)
		require.EqualValues(t, 4, f.End())
		require.EqualValues(t, 4-4*intact, f.LogStart())
		require.Empty(t, f.Producers())
		f.Roll(Now)
		_, err = f.Compact(Now, nil)
		require.NoError(t, err)
	}
}

func TestInterruptedRepairCanRunAgain(t *testing.T) {
	for _, spoilCatalog := range []bool{false, true} {
		files := damagedLog(t)
		if spoilCatalog {
			files[CatalogFile] = strings.Replace(files[CatalogFile], `"last_file":3`, `"last_file":9`, 1)
		}
		for done, total := 0, 1; done <= total; done++ {
			root := WriteFiles(t, t.TempDir(), files)
			d, err := OpenOffline(root, false)
			require.NoError(t, err)
			_, steps, err := repair.Plan(d)
			require.NoError(t, err)
			total = len(steps)
			for _, step := range steps[:done] {
				require.NoError(t, step())
			}
			require.NoError(t, d.Unlock())
			require.Equal(t, done >= total-1, Verify(root) == nil, "after %d steps", done)
			_, err = repair.Run(root, false)
			require.NoError(t, err)
			all, _ := OpenLog(t, root, Options{}).View()
			require.Equal(t, []int64{0, 2, 5}, slices.Sorted(maps.Keys(all)), "after %d steps", done)
			require.Contains(t, slices.Collect(maps.Values(Contents(t, root))), files[FirstFile])
		}
	}
}

func TestRepairRejectsWhatItCannotFix(t *testing.T) {
	root := t.TempDir()
	f := WithTopic(t, root)
	f.Produce(1, 1)
	rejects := func(root, message string) {
		for _, dryRun := range []bool{false, true} {
			before := Contents(t, root)
			_, err := repair.Run(root, dryRun)
			require.ErrorContains(t, err, message)
			require.Equal(t, before, Contents(t, root))
		}
	}
	rejects(root, "another fakekafka cluster is using it")
	f.Close()
	rejects(t.TempDir(), "it is empty")
	for message, change := range map[string]func(map[string]string){
		"upgrade fakekafka":              func(m map[string]string) { m["format"] = "fakekafka data directory, version 2\n" },
		"names no format version":        func(m map[string]string) { m["format"] = "x" },
		"not a fakekafka data directory": func(m map[string]string) { delete(m, "format") },
		"this cannot be repaired":        func(m map[string]string) { delete(m, CatalogFile) },
	} {
		files := Contents(t, root)
		change(files)
		rejects(WriteFiles(t, t.TempDir(), files), message)
	}
	missing := filepath.Join(root, "missing")
	_, err := repair.Run(missing, false)
	require.ErrorIs(t, err, os.ErrNotExist)
	require.NoDirExists(t, missing)
}

func TestRepairKeepsFilesInARenamedOrCopiedFolder(t *testing.T) {
	t.Parallel()
	for _, renamed := range []bool{true, false} {
		root := t.TempDir()
		f := WithTopic(t, root)
		f.Produce(3, 1)
		want, _ := f.View()
		f.Close()
		original, other := Contents(t, root)[FirstFile], strings.Replace(FirstFile, "t-0", "t-0-20260101", 1)
		WriteFiles(t, root, map[string]string{other: original, FirstFile: original[:len(original)-1]})
		if renamed {
			require.NoError(t, os.RemoveAll(filepath.Join(root, "logs/t-0")))
		}
		report, err := repair.Run(root, false)
		require.NoError(t, err)
		f = OpenLog(t, root, Options{})
		if got, _ := f.View(); renamed {
			require.Equal(t, want, got)
		} else {
			require.Equal(t, original, Contents(t, root)[report.Folder+"/"+other])
		}
		f.Close()
	}
}

func TestFilePutBackAfterARepairIsSetAside(t *testing.T) {
	killed := KilledBeforeDeletion(t)
	killed[CatalogFile] += "a damaged line\n"
	for name, files := range map[string]map[string]string{"damaged segment": damagedLog(t), "killed before a deletion": killed} {
		root := WriteFiles(t, t.TempDir(), files)
		_, err := repair.Run(root, false)
		require.NoError(t, err)
		require.NoFileExists(t, filepath.Join(root, FirstFile), name)
		f := OpenLog(t, WriteFiles(t, root, map[string]string{FirstFile: "recovered"}), Options{})
		require.Contains(t, f.Logged(), FirstFile, name)
		require.Equal(t, "recovered", Contents(t, root)["set-aside/2/"+FirstFile], name)
		require.Equal(t, files[FirstFile], Contents(t, root)["set-aside/1/"+FirstFile], name)
	}
}
