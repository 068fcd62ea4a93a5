package datadir

import (
	"bytes"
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

	"github.com/fakekafka/fakekafka/partitionlog"
)

var repairSeeds = flag.Uint64("repair-seeds", 4, "the number of logs that TestRepairOfSeededDamage damages")

// withTopic returns a log whose topic is in the catalog.
func withTopic(t *testing.T, root string) *fixture {
	f := open(t, root, Options{})
	Put(f.dir, Topics, testID, Topic{Name: "t", Partitions: []Partition{{Leader: 1, Replicas: []int32{1}}}})
	require.NoError(t, f.dir.Flush())
	return f
}

// view returns a log's data batches, and those that a read_committed consumer receives. As clients
// do, it skips a producer's batches from an aborted transaction's first offset to the next abort marker.
func (f *fixture) view() (all, committed map[int64]string) {
	all, committed = map[int64]string{}, map[int64]string{}
	aborted, skipped := f.AbortedTransactions(f.LogStart(), f.End()), map[int64]bool{}
	for b := range f.Batches(f.LogStart()) {
		aborted = slices.DeleteFunc(aborted, func(a partitionlog.AbortedTxn) bool {
			skipped[a.ProducerID] = skipped[a.ProducerID] || a.FirstOffset <= b.LastOffset()
			return a.FirstOffset <= b.LastOffset()
		})
		records, err := partitionlog.DecodeBatch(nil, b, new(partitionlog.Codecs))
		require.NoError(f.t, err)
		if len(records) == 0 {
			continue
		}
		if m, ok := partitionlog.ParseMarker(records[0]); ok {
			skipped[m.ProducerID] = skipped[m.ProducerID] && m.Commit
			continue
		}
		all[b.BaseOffset()] = string(b[crcAt:])
		if b.BaseOffset() < f.LastStable() && !skipped[b.ProducerID()] {
			committed[b.BaseOffset()] = all[b.BaseOffset()]
		}
	}
	return all, committed
}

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
		f := withTopic(t, root)
		for range 60 {
			f.randomChange(rng)
		}
		for range 30 {
			if id := rng.Int64N(3); rng.IntN(3) > 0 {
				f.randomData(rng, id)
			} else {
				f.AppendMarker(testTime, partitionlog.Marker{ProducerID: id, Commit: rng.IntN(2) == 0})
			}
		}
		if killed {
			f.kill()
		}
		f.close()
		whole := contents(t, root)
		names := slices.DeleteFunc(slices.Sorted(maps.Keys(whole)), func(name string) bool { return whole[name] == "" || name == formatFile })
		for _, kind := range slices.Sorted(maps.Keys(damages)) {
			for _, name := range []string{catalogFile, names[len(names)-1], names[1+rng.IntN(len(names)-1)]} {
				files := maps.Clone(whole)
				if files[name] = damages[kind](rng, files[name]); files[name] == "" {
					delete(files, name)
				}
				if files[catalogFile] != "" {
					t.Run(fmt.Sprintf("seed %d/%s/%s", seed, filepath.Base(name), kind), func(t *testing.T) {
						checkRepair(t, f, files, name != catalogFile, killed)
					})
				}
			}
		}
	}
}

// checkRepair repairs the damaged files of a log.
func checkRepair(t *testing.T, original *fixture, files map[string]string, catalogIntact, killed bool) {
	root := write(t, t.TempDir(), files)
	planned, err := Repair(root, true)
	require.NoError(t, err)
	require.Equal(t, files, contents(t, root))
	report, err := Repair(root, false)
	require.NoError(t, err)
	require.Equal(t, planned, report)
	repaired := contents(t, root)
	if len(report.SetAside) == 0 { // a start cannot detect this damage, or trims it
		require.NoError(t, unlocked(root).verify())
		require.Equal(t, files, repaired)
		return
	}
	for name, data := range files {
		require.True(t, data == repaired[name] || data == repaired[report.Folder+"/"+name], "%s is gone", name)
	}

	f := open(t, root, Options{})
	all, committed := f.view()
	wantAll, wantCommitted := original.view()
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
		f.randomChange(rng)
	}
	f.close()
	require.Equal(t, f.state(), open(t, root, Options{}).state())
}

// damagedLog returns a directory whose first segment has a corrupt batch at offset 1 and whose second
// segment, with offsets 3 and 4, is missing.
func damagedLog(t *testing.T) map[string]string {
	root := t.TempDir()
	f := withTopic(t, root)
	for _, n := range []int{3, 2, 1} {
		f.Roll(testTime)
		f.produce(n, 100)
	}
	f.close()
	files := contents(t, root)
	changed := []byte(files[firstFile])
	changed[len(changed)/2]++
	files[firstFile] = string(changed)
	delete(files, "logs/t-0/00000000000000000003.2.log")
	return files
}

func TestRepairKeepsIntactBatchesAtTheirOffsets(t *testing.T) {
	root := write(t, t.TempDir(), damagedLog(t))
	requireRejected(t, root, `run "fakekafka repair DIR"`)
	report, err := Repair(root, false)
	require.NoError(t, err)
	require.Equal(t, RepairReport{
		Findings: []string{
			"t-0: " + firstFile + " is damaged", "t-0: offset 1 is lost",
			"t-0: logs/t-0/00000000000000000003.2.log is missing", "t-0: offsets 3 to 4 are lost",
		},
		SetAside: []string{catalogFile, firstFile}, Folder: "set-aside/1",
	}, report)
	all, _ := open(t, root, Options{}).view()
	require.Equal(t, []int64{0, 2, 5}, slices.Sorted(maps.Keys(all)))
}

// kafka-go cannot read a batch without records, and other clients wait for the end offset.
func TestRepairedLogEndsInAMarkerOrIsEmpty(t *testing.T) {
	root := t.TempDir()
	f := withTopic(t, root)
	f.produce(4, 100)
	f.close()
	files := contents(t, root)
	for intact, want := range map[int][]string{0: nil, 1: {"0 false 1", "3 true 1"}} {
		damaged := maps.Clone(files)
		damaged[firstFile] = files[firstFile][:intact*len(files[firstFile])/4]
		root := write(t, t.TempDir(), damaged)
		_, err := Repair(root, false)
		require.NoError(t, err)
		f := open(t, root, Options{})
		require.Equal(t, want, convert(slices.Collect(f.Batches(0)), func(b partitionlog.Batch) string {
			return fmt.Sprint(b.BaseOffset(), b.Control(), b.RecordCount())
		}))
		require.EqualValues(t, 4, f.End())
		require.EqualValues(t, 4-4*intact, f.LogStart())
		require.Empty(t, f.Producers())
		f.Roll(testTime)
		_, err = f.Compact(testTime, nil)
		require.NoError(t, err)
	}
}

func TestInterruptedRepairCanRunAgain(t *testing.T) {
	for _, spoilCatalog := range []bool{false, true} {
		files := damagedLog(t)
		if spoilCatalog {
			files[catalogFile] = strings.Replace(files[catalogFile], `"last_file":3`, `"last_file":9`, 1)
		}
		for done, total := 0, 1; done <= total; done++ {
			root := write(t, t.TempDir(), files)
			p, err := planRepair(unlocked(root))
			require.NoError(t, err)
			steps := p.steps()
			total = len(steps)
			for _, step := range steps[:done] {
				require.NoError(t, step())
			}
			require.Equal(t, done >= total-1, unlocked(root).verify() == nil, "after %d steps", done)
			_, err = Repair(root, false)
			require.NoError(t, err)
			all, _ := open(t, root, Options{}).view()
			require.Equal(t, []int64{0, 2, 5}, slices.Sorted(maps.Keys(all)), "after %d steps", done)
			require.Contains(t, slices.Collect(maps.Values(contents(t, root))), files[firstFile])
		}
	}
}

func TestRepairRejectsWhatItCannotFix(t *testing.T) {
	root := t.TempDir()
	f := withTopic(t, root)
	f.produce(1, 1)
	rejects := func(root, message string) {
		for _, dryRun := range []bool{false, true} {
			before := contents(t, root)
			_, err := Repair(root, dryRun)
			require.ErrorContains(t, err, message)
			require.Equal(t, before, contents(t, root))
		}
	}
	rejects(root, "another fakekafka cluster is using it")
	f.close()
	rejects(t.TempDir(), "it is empty")
	for message, change := range map[string]func(map[string]string){
		"upgrade fakekafka":              func(m map[string]string) { m[formatFile] = formatPrefix + "2\n" },
		"names no format version":        func(m map[string]string) { m[formatFile] = "x" },
		"not a fakekafka data directory": func(m map[string]string) { delete(m, formatFile) },
		"this cannot be repaired":        func(m map[string]string) { delete(m, catalogFile) },
	} {
		files := contents(t, root)
		change(files)
		rejects(write(t, t.TempDir(), files), message)
	}
	missing := filepath.Join(root, "missing")
	_, err := Repair(missing, false)
	require.ErrorIs(t, err, os.ErrNotExist)
	require.NoDirExists(t, missing)
}

func TestSalvageDropsOnlyTheBatchWithAChangedByte(t *testing.T) {
	f := open(t, t.TempDir(), Options{})
	f.produce(4, 58) // 128 bytes each, so a changed length can lead to a later batch
	whole := bytes.Join(f.Segments()[0].Bytes(0), nil)
	size := len(whole) / 4
	for at := range whole {
		for bit := range 8 {
			data := bytes.Clone(whole)
			data[at] ^= 1 << bit
			kept, _ := salvage(data, 0, 4, 4)
			want := []int64{0, 1, 2, 3}
			if in := at % size; in < leaderEpochAt || in >= magicAt {
				want = slices.Delete(want, at/size, at/size+1)
			}
			require.Equal(t, want, convert(kept, func(b salvaged) int64 { return b.BaseOffset() }), "byte %d, bit %d", at, bit)
		}
	}
}

func TestRepairKeepsFilesInARenamedOrCopiedFolder(t *testing.T) {
	t.Parallel()
	for _, renamed := range []bool{true, false} {
		root := t.TempDir()
		f := withTopic(t, root)
		f.produce(3, 1)
		want, _ := f.view()
		f.close()
		original, other := contents(t, root)[firstFile], strings.Replace(firstFile, "t-0", "t-0-20260101", 1)
		write(t, root, map[string]string{other: original, firstFile: original[:len(original)-1]})
		if renamed {
			require.NoError(t, os.RemoveAll(filepath.Join(root, "logs/t-0")))
		}
		report, err := Repair(root, false)
		require.NoError(t, err)
		f = open(t, root, Options{})
		if got, _ := f.view(); renamed {
			require.Equal(t, want, got)
		} else {
			require.Equal(t, original, contents(t, root)[report.Folder+"/"+other])
		}
		f.close()
	}
}
