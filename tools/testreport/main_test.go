package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReport(t *testing.T) {
	const in = `{"Action":"start","Package":"a"}
{"Action":"run","Package":"a","Test":"TestGood"}
{"Action":"output","Package":"a","Test":"TestGood","Output":"nobody needs this\n"}
{"Action":"pass","Package":"a","Test":"TestGood","Elapsed":0.1}
{"Action":"output","Package":"a","Test":"TestBad","Output":"=== RUN TestBad\n"}
{"Action":"output","Package":"a","Test":"TestBad","Output":"x_test.go:3: want 1, got 2\n"}
{"Action":"fail","Package":"a","Test":"TestBad","Elapsed":0.2}
{"Action":"output","Package":"a","Test":"TestOdd","Output":"x_test.go:9: no compiler\n"}
{"Action":"skip","Package":"a","Test":"TestOdd"}
{"Action":"output","Package":"a","Test":"TestElsewhere","Output":"x_test.go:9: not on this broker\n"}
{"Action":"skip","Package":"a","Test":"TestElsewhere"}
{"Action":"output","Package":"a","Test":"TestSilent/Windows","Output":"=== RUN TestSilent/Windows\n"}
{"Action":"output","Package":"a","Test":"TestSilent/Windows","Output":"--- SKIP: TestSilent/Windows (0.00s)\n"}
{"Action":"skip","Package":"a","Test":"TestSilent/Windows"}
{"Action":"fail","Package":"a","Elapsed":0.3}
{"ImportPath":"b","Action":"build-output","Output":"b.go:1:1: undefined: x\n"}
{"ImportPath":"b","Action":"build-fail"}
{"Action":"output","Package":"b","Output":"FAIL b [build failed]\n"}
{"Action":"fail","Package":"b","Elapsed":0,"FailedBuild":"b"}
{"Action":"output","Package":"c","Test":"TestHung","Output":"panic: test timed out\n"}
{"Action":"output","Package":"c","Test":"TestPaused","Output":"=== PAUSE TestPaused\n"}
{"Action":"output","Package":"c","Output":"FAIL c 1.0s\n"}
{"Action":"fail","Package":"c","Elapsed":1}
{"Action":"skip","Package":"no-tests"}
go: a line of the go command itself
`
	var out strings.Builder
	r := newReport(&out)
	r.allow = regexp.MustCompile("this broker|Windows")
	require.NoError(t, r.read(strings.NewReader(in)))
	require.Equal(t, `FAIL a TestBad (0.20s)
    x_test.go:3: want 1, got 2
SKIP a TestOdd (0.00s)
    x_test.go:9: no compiler
SKIP a TestSilent/Windows (0.00s)
    --- SKIP: TestSilent/Windows (0.00s)
fail a 5 tests 0.3s
b.go:1:1: undefined: x
FAIL b does not build
UNFINISHED c TestHung
    panic: test timed out
    FAIL c 1.0s
fail c 0 tests 1.0s
go: a line of the go command itself
allowed skips: 1, not on this broker
`, out.String())
	require.Equal(t, []int{1, 3, 2}, []int{r.passed, r.failed, r.skipped})
}

func TestSlowest(t *testing.T) {
	var out strings.Builder
	r := newReport(&out)
	for i := range 12 {
		r.add(event{Action: "pass", Package: "a", Test: fmt.Sprint("Test", i), Elapsed: float64(i)})
	}
	r.add(event{Action: "pass", Package: "a", Test: "Test0/parallel", Elapsed: 60})
	r.add(event{Action: "pass", Package: "a", Test: "Test11/serial", Elapsed: 10.5})
	r.printSlowest()
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	require.Len(t, lines, 10)
	require.Equal(t, []string{"slowest   60.0s a Test0/parallel", "slowest   11.0s a Test11", "slowest   10.0s a Test10"}, lines[:3])
	require.Equal(t, "slowest    3.0s a Test3", lines[9])
}
