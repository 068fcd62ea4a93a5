package clienttests

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// BenchmarkShortcuts reports each operation that takes longer, or uses more of its client's CPU time,
// with the shortcuts than under KafkaTimings. Run it with -benchtime 1x.
//
// Each trial runs its client in a child process, so that the CPU time is the client's alone.
func BenchmarkShortcuts(b *testing.B) {
	all := scenarios()
	if allClients() {
		all = slices.Concat(all, javaScenarios(), pythonScenarios(b), nodeScenarios(b))
	}
	for _, s := range all {
		b.Run(s.name, func(b *testing.B) {
			if addr := os.Getenv(trialBrokerVar); addr != "" {
				playInChild(b, s, addr)
				return
			}
			var with, without [trialsPerSide][]operation
			var running sync.WaitGroup
			for i := range trialsPerSide {
				short, reference := s.start(b, false), s.start(b, true)
				running.Go(func() { with[i] = startChild(b, short) })
				running.Go(func() { without[i] = startChild(b, reference) })
			}
			running.Wait()
			if !b.Failed() {
				reportCosts(b, medians(with[:]), medians(without[:]))
			}
		})
	}
}

const (
	trialsPerSide  = 3
	trialBrokerVar = "FAKEKAFKA_TRIAL_BROKER"
	trialOutputVar = "FAKEKAFKA_TRIAL_OUTPUT"
	// A difference counts if it exceeds both of these.
	noise, noiseFactor = 20 * time.Millisecond, 1.25
)

func startChild(b *testing.B, addr string) (ops []operation) {
	output := filepath.Join(b.TempDir(), "operations.json")
	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(b.Name()), "/", "$/^") + "$"
	cmd := exec.Command(os.Args[0], "-test.run=^$", "-test.benchtime=1x", "-test.bench="+pattern)
	cmd.Env = append(os.Environ(), trialBrokerVar+"="+addr, trialOutputVar+"="+output)
	log, err := cmd.CombinedOutput()
	if err == nil {
		if log, err = os.ReadFile(output); err == nil {
			err = json.Unmarshal(log, &ops)
		}
	}
	if err != nil || ops[len(ops)-1].Failed {
		b.Errorf("the trial failed: %v\n%s", err, log)
	}
	return ops
}

func playInChild(b *testing.B, s scenario, addr string) {
	var j *jvm
	if strings.HasPrefix(s.name, "Java") {
		j = startJVM(b)
	}
	data, err := json.Marshal(s.play(b, addr, j))
	require.NoError(b, err)
	require.NoError(b, os.WriteFile(os.Getenv(trialOutputVar), data, 0o600))
}

func medians(trials [][]operation) []operation {
	ops := slices.Clone(trials[0])
	for i := range ops {
		var took, cpu []time.Duration
		for _, trial := range trials {
			took, cpu = append(took, trial[i].Took), append(cpu, trial[i].CPU)
		}
		slices.Sort(took)
		slices.Sort(cpu)
		ops[i].Took, ops[i].CPU = took[len(took)/2], cpu[len(cpu)/2]
	}
	return ops
}

func reportCosts(b *testing.B, with, without []operation) {
	exceeds := func(a, b time.Duration) bool { return a > b+noise && float64(a) > noiseFactor*float64(b) }
	var total, reference time.Duration
	for i, op := range with {
		other := without[i]
		total, reference = total+op.Took, reference+other.Took
		if exceeds(op.Took, other.Took) {
			b.Logf("slower: %s takes %.0f ms instead of %.0f ms", op.Name, ms(op.Took), ms(other.Took))
		}
		if exceeds(op.CPU, other.CPU) {
			b.Logf("more CPU: %s uses %.0f ms instead of %.0f ms", op.Name, ms(op.CPU), ms(other.CPU))
		}
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(ms(total), "ms-with-shortcuts")
	b.ReportMetric(ms(reference), "ms-KafkaTimings")
}

// clientCPU returns the CPU time that the JVM has used, or without one, this process and its
// finished children.
func clientCPU(j *jvm) time.Duration {
	if j == nil {
		var total int64
		for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
			var usage syscall.Rusage
			_ = syscall.Getrusage(who, &usage) // it cannot fail with these arguments
			total += usage.Utime.Nano() + usage.Stime.Nano()
		}
		return time.Duration(total)
	}
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", j.pid))
	var user, system time.Duration // in ticks of 10 ms
	if fields := strings.Fields(string(stat)); len(fields) > 14 {
		_, _ = fmt.Sscan(fields[13]+" "+fields[14], &user, &system)
	}
	return (user + system) * 10 * time.Millisecond
}
