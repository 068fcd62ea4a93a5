package main

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func reportWith(t *testing.T, list string) (*report, *strings.Builder) {
	differences, err := parseDifferences(list)
	require.NoError(t, err)
	var out strings.Builder
	r := newReport(&out)
	r.differences = differences
	return r, &out
}

func TestDifferences(t *testing.T) {
	const (
		list = "# a comment\n\na TestOld/case | message wording | it names the group\n"
		// "end" is the line that a test binary prints after its last test.
		differs = "pass TestGood, fail TestOld/case, fail TestOld, "
	)
	for name, c := range map[string]struct {
		events, want string
		ok           bool
	}{
		"listed failure":   {differs + "end, fail", "DIFFERS a TestOld/case (message wording: it names the group)", true},
		"unlisted failure": {differs + "fail TestOldest, end, fail", "FAIL a TestOldest", false},
		"unlisted sibling": {"fail TestOld/other, " + differs + "end, fail", "FAIL a TestOld/other", false},
		"listed pass":      {"pass TestOld/case, pass TestOld, pass", "TestOld/case is listed as a difference, but passed", false},
		"listed skip":      {"skip TestOld/case, pass TestOld, pass", "TestOld/case is listed as a difference, but did not run", false},
		"missing test":     {"pass TestGood, pass", "TestOld/case is listed as a difference, but did not run", false},
		"listed panic":     {differs + "fail", "FAIL a ended before its last test", false},
		"nothing passed":   {"fail TestOld/case, fail TestOld, end, fail", "DIFFERS", false},
	} {
		var in strings.Builder
		for text := range strings.SplitSeq(c.events, ", ") {
			ev := event{Package: "a"}
			if ev.Action, ev.Test, _ = strings.Cut(text, " "); text == "end" {
				ev.Action, ev.Output = "output", "FAIL\n"
			}
			require.NoError(t, json.NewEncoder(&in).Encode(ev))
		}
		r, out := reportWith(t, list)
		require.NoError(t, r.read(strings.NewReader(in.String())))
		r.endDifferences()
		require.Contains(t, out.String(), c.want, name)
		require.Equal(t, c.ok, r.ok(), name)
	}
}

func TestInvalidDifferences(t *testing.T) {
	for list, want := range map[string]string{
		"\na TestA | new feature | why": `line 2: the reason "new feature" is not one of`,
		"a TestA | internal detail | ":  "line 1: want",
		"a TestA":                       "line 1: want",
		"a TestA | internal detail | x\na TestA | message wording | y": "line 2: a TestA is listed twice",
	} {
		_, err := parseDifferences(list)
		require.ErrorContains(t, err, want)
	}
}

func TestJUnit(t *testing.T) {
	const text = `<testsuites><testsuite>
<testcase classname="m" name="test_good" time="0.1"/>
<testcase classname="m" name="test_old[a b]"><failure message="x">listed</failure></testcase>
<testcase classname="m" name="test_bad" time="2"><failure message="x">assert 1 == 2</failure></testcase>
<testcase classname="m" name="test_fixture"><error message="x">in teardown</error></testcase>
<testcase classname="m" name="test_odd"><skipped message="x">no client</skipped></testcase>
</testsuite></testsuites>`
	r, out := reportWith(t, "m test_old[a b] | internal detail | why")
	require.NoError(t, r.readJUnit(fstest.MapFS{"tests.xml": {Data: []byte(text)}}))
	require.Equal(t, `DIFFERS m test_old[a b] (internal detail: why)
FAIL m test_bad (2.00s)
    assert 1 == 2
FAIL m test_fixture (0.00s)
    in teardown
SKIP m test_odd (0.00s)
    no client
read tests.xml 5 tests
`, out.String())
	require.Equal(t, []int{1, 2, 1}, []int{r.passed, r.failed, r.skipped})
	require.ErrorContains(t, r.readJUnit(fstest.MapFS{"cut.xml": {Data: []byte(text[:40])}}), "cut.xml")
}

func TestUpgradeDifferencesAreValid(t *testing.T) {
	text, err := os.ReadFile("../upgrade/differences.txt")
	require.NoError(t, err)
	_, err = parseDifferences(string(text))
	require.NoError(t, err)
}
