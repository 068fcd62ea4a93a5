package supervisor

import (
	"io"
	"os/exec"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"
)

// The report is from Go 1.27, with shorter paths.
const mapRace = `WARNING: DATA RACE
Write at 0x00c000076090 by goroutine 8:
  runtime.mapassign_faststr()
      /go/src/internal/runtime/maps/runtime_faststr.go:263 +0x0
  main.(*totals).add()
      /my project/totals.go:12 +0x4a

Previous read at 0x00c000076090 by main goroutine:
  main.main()
      /my project/main.go:30 +0xb0

Goroutine 8 (running) created at:
  main.main()
      /my project/main.go:28 +0x9c`

func TestRaceReportIsFoundInTheOutput(t *testing.T) {
	noise := strings.Repeat("a line\n", maxTail)
	for text, isRace := range map[string]bool{
		noise + "no newline" + raceBorder + "\n" + mapRace + "\n" + raceBorder + "\n" + noise:                      true,
		strings.ReplaceAll(raceBorder+"\n"+mapRace+"\n"+raceBorder+"\n", "\n", "\r\n"):                             true,
		raceBorder + "\na line\n" + strings.Replace(mapRace, "\n", "another line\n", 1) + "\n" + raceBorder + "\n": true,
		"a record says:\n" + raceHeading + "\n" + raceBorder + "\nvalue: " + raceHeading + "\n":                    false,
	} {
		var output tail
		_, _ = io.Copy(&output, iotest.OneByteReader(strings.NewReader(text)))
		err := output.race(new(exec.Cmd), true)
		if !isRace {
			require.Nil(t, err)
			continue
		}
		const summary = "the race detector has found a data race between totals.go:12 and main.go:30"
		require.EqualError(t, err, summary+":\n"+mapRace)
		require.Equal(t, summary, Summary(err))
	}
}
