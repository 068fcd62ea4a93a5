//go:build long

package designs

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"golang.org/x/sync/errgroup"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/servicetest"
)

var (
	first   = flag.Int("first", 1, "the seed of the first design")
	correct = flag.Int("correct", 4, "the number of correct designs")
	lossy   = flag.Int("lossy", 3, "the number of lossy designs")
)

// A design runs in a child process, which has its seed in this variable. A child may fail, and
// takes its leftover clients with it.
const seedVariable = "DESIGNS_SEED"

func TestCorrectDesigns(t *testing.T) {
	draw := func(seed int) design {
		d := drawCorrect(seed)
		d.RunsAll = true
		return d
	}
	runAll(t, draw, *correct, "", func(t *testing.T, output string, err error) {
		if err != nil {
			t.Fatalf("%v\n%s", err, output)
		}
		assert.Contains(t, output, "--- PASS: TestCorrectDesigns/Churn")
	})
}

// Strict and Churn change only these subtests. TestCorrectDesigns runs the others with the same seeds.
func TestCorrectDesignsAtTheDefaults(t *testing.T) {
	runAll(t, drawCorrect, *correct, "(LongOutage|Churn)", func(t *testing.T, output string, err error) {
		if err != nil {
			t.Fatalf("%v\n%s", err, output)
		}
		assert.Contains(t, output, "--- PASS: TestCorrectDesignsAtTheDefaults/Churn")
	})
}

// A static leader of sarama stops watching its topics after a restart, and a restart causes no rebalance.
func TestNewPartitionsOfStaticMembers(t *testing.T) {
	draw := func(int) design {
		return design{
			Client: ibmSarama, Strategy: "range", Commit: afterEach, IsStatic: true, Brokers: 1, Partitions: 1, Consumers: 1,
			Interval: time.Second, Session: 45 * time.Second, Result: inTopic, Batch: 1, Workers: 1, ExitsAtError: true, RunsAll: true,
		}
	}
	runAll(t, draw, min(*correct, 1), "LongChurn", func(t *testing.T, output string, err error) {
		assert.NoError(t, err, output)
		assert.Contains(t, output, "has not read the new partitions", "the risk")
	})
}

// Some losses need a race, so one design in a hundred may pass.
func TestLossyDesigns(t *testing.T) {
	var missed atomic.Int64
	runAll(t, drawLossy, *lossy, "", func(t *testing.T, output string, err error) {
		if err == nil || !strings.Contains(output, "committed past it") {
			missed.Add(1)
			t.Log("the loss was not found:\n", output)
		}
	})
	assert.LessOrEqual(t, int(missed.Load()), *lossy/100, "designs whose loss was not found")
}

func TestFullyCheckedBatches(t *testing.T) {
	runAll(t, drawBatcher, share(*correct, 12, 1), "Faults", func(t *testing.T, output string, err error) {
		assert.NoError(t, err, output)
		assert.Contains(t, output, "--- PASS: TestFullyCheckedBatches/Faults")
	})
}

// The order of the partitions in a request of franz-go is random, and must not decide the verdict.
func TestPartlyCheckedBatches(t *testing.T) {
	draw := func(seed int) design { return drawBatcher(seed).with([]loss{checksFirst, checksLast}[seed%2]) }
	runAll(t, draw, share(*lossy, 3, 2), "Faults", func(t *testing.T, output string, err error) {
		assert.Error(t, err)
		assert.Contains(t, output, "committed past it")
	})
}

// share returns one in every n of the designs that a flag asks for. If the flag allows it, that is at least
// one design for each variant.
func share(designs, n, variants int) int { return max((designs+n-1)/n, min(designs, variants)) }

// runAll passes the output of each child to check. A child runs the subtests of one design that match a pattern.
func runAll(t *testing.T, draw func(seed int) design, count int, subtests string, check func(t *testing.T, output string, err error)) {
	const longChurnEvery = 40 // LongChurn costs several times as much as all other subtests
	if seed, err := strconv.Atoi(os.Getenv(seedVariable)); err == nil {
		s := draw(seed).service(seed)
		if seed%longChurnEvery != 0 && subtests != "LongChurn" {
			s.Skip = append(s.Skip, "LongChurn")
		}
		servicetest.Run(t, s)
		return
	}
	if !faketime.Enabled {
		t.Skip("it needs virtual time: CGO_ENABLED=0 go test -tags long,faketime")
	}
	defer faketime.Pace(24*time.Hour, nil)() // a clock that runs freely would keep a processor busy
	var children errgroup.Group
	children.SetLimit(runtime.NumCPU())
	for seed := *first; seed < *first+count; seed++ {
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.timeout=5m", "-test.run=^"+t.Name()+"$/"+subtests)
		child.Env = append(os.Environ(), fmt.Sprint(seedVariable, "=", seed))
		children.Go(func() error {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				t.Logf("%+v", draw(seed))
				output, err := outputOfChild(child)
				if child.ProcessState != nil {
					t.Logf("CPU time: %s", (child.ProcessState.UserTime() + child.ProcessState.SystemTime()).Round(time.Second/10))
				}
				check(t, output, err)
			})
			return nil
		})
	}
	_ = children.Wait()
}

// outputOfChild reads to the end before it waits, because a blocking wait stops the virtual clock.
func outputOfChild(child *exec.Cmd) (string, error) {
	pipe, err := child.StdoutPipe()
	if err != nil {
		return "", err
	}
	child.Stderr = child.Stdout
	if err := child.Start(); err != nil {
		return "", err
	}
	output, err := io.ReadAll(pipe)
	return string(output), errors.Join(err, child.Wait())
}
