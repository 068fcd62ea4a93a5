package fakekafka_test

import (
	"cmp"
	"context"
	"flag"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// failuresDir has one file for each test, with an entry for each message. To update the files, run:
//
//	go test ./fakekafka -run Failure -rewrite
const failuresDir = "testdata/failures"

// omittedText matches a message's timeline, and the note that every timeout in a bubble has.
var omittedText = regexp.MustCompile(`\ngroup (?s:.*)|\n    the wait ran in a synctest bubble.*`)

// lineNumber matches the line of a source position, which changes when a test is edited.
var lineNumber = regexp.MustCompile(`\.go:\d+`)

// failureScenario runs the only scenario of a test.
func failureScenario(t *testing.T, scenario func(*testing.T, *fk.Cluster, *failures), opts ...fk.Option) {
	t.Helper()
	newFailureFile(t).run(t, scenario, opts...)
}

// failureFile collects the messages of a test's scenarios.
type failureFile struct {
	mu    sync.Mutex
	texts map[string]string // by entry name
	order map[string]int    // the entry's last position in any scenario
}

// newFailureFile makes a top-level test parallel. When the test and its subtests have passed, their
// messages are compared with the test's file.
func newFailureFile(t *testing.T) *failureFile {
	t.Helper()
	require.Regexp(t, `^\w*Failure\w*$`, t.Name(), "-run Failure must select this test")
	t.Parallel()
	file := &failureFile{texts: map[string]string{}, order: map[string]int{}}
	t.Cleanup(func() {
		if !t.Failed() && !t.Skipped() {
			file.compare(t)
		}
	})
	return file
}

// run runs a scenario in a bubble, with a fixed seed. t may be a subtest.
func (file *failureFile) run(t *testing.T, scenario func(*testing.T, *fk.Cluster, *failures), opts ...fk.Option) {
	t.Helper()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		scenario(t, k, &failures{t: t, file: file})
	}, append([]fk.Option{fk.Seed(1)}, opts...)...)
}

func (file *failureFile) compare(t *testing.T) {
	path := filepath.Join(failuresDir, t.Name())
	// A run of only some subtests cannot tell which entries are stale.
	partial := strings.Contains(flagValue("test.run")+flagValue("test.skip"), "/")
	names := slices.SortedFunc(maps.Keys(file.texts), func(a, b string) int {
		return cmp.Or(cmp.Compare(file.order[a], file.order[b]), cmp.Compare(a, b))
	})
	if flagValue("rewrite") == "true" && !partial {
		// datadriven only fills in entries that exist.
		const empty = "\n----\n\n"
		require.NoError(t, os.MkdirAll(failuresDir, 0o755))
		require.NoError(t, os.WriteFile(path, []byte(strings.Join(names, empty)+empty), 0o644))
	}
	require.FileExists(t, path, "run the whole test with -rewrite")
	datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
		i := slices.Index(names, d.Cmd)
		if i < 0 {
			require.True(t, partial, "%s: entry %s is stale; run the test with -rewrite", d.Pos, d.Cmd)
			return d.Expected
		}
		names = slices.Delete(names, i, i+1)
		return file.texts[d.Cmd]
	})
	require.Empty(t, names, "%s lacks these entries; run the whole test with -rewrite", path)
}

func flagValue(name string) string { return flag.Lookup(name).Value.String() }

// failures records the messages of one scenario. See text for the arguments of its methods.
type failures struct {
	t     *testing.T
	file  *failureFile
	count int
}

// start starts another cluster in the scenario's bubble, for example for a fake test.
func (*failures) start(tb testing.TB, opts ...fk.Option) *fk.Cluster {
	return fk.Start(tb, append([]fk.Option{fk.Seed(1), fk.InMemoryNetwork()}, opts...)...)
}

// text calls message once the bubble is idle, records the result as the named entry, and returns it
// with its timeline. Messages with the same name must be equal. The entry must contain cause, so
// that -rewrite cannot approve the loss of the cause.
func (f *failures) text(name, cause string, message func() string) string {
	f.t.Helper()
	require.Regexp(f.t, `^\w\S*$`, name, "invalid entry name")
	require.NotEmpty(f.t, cause, name)
	synctest.Wait()
	whole := message()
	text := lineNumber.ReplaceAllString(omittedText.ReplaceAllString(whole, ""), ".go:N")
	assert.Contains(f.t, text, cause, name)

	f.file.mu.Lock()
	defer f.file.mu.Unlock()
	if earlier, ok := f.file.texts[name]; ok {
		assert.Equal(f.t, earlier, text, "the messages that share entry %s differ", name)
	}
	f.count++
	f.file.texts[name], f.file.order[name] = text, max(f.file.order[name], f.count)
	return whole
}

// timeout records the message of a wait that must time out after a millisecond.
func (f *failures) timeout(name, cause string, wait func(context.Context) error) string {
	f.t.Helper()
	return f.text(name, cause, func() string { return timeoutMessage(f.t, wait) })
}

// canceled records the message of a wait that gets no time.
func (f *failures) canceled(name, cause string, wait func(context.Context) error) string {
	f.t.Helper()
	return f.text(name, cause, func() string {
		err := checkNow(wait)
		require.ErrorIs(f.t, err, context.Canceled, name)
		return err.Error()
	})
}

// assertion records the message of an Await or Require call that must fail.
func (f *failures) assertion(name, cause string, call func(testing.TB)) string {
	f.t.Helper()
	return f.text(name, cause, func() string { return failure(f.t, call) })
}

// err records the message of a call that must return an error.
func (f *failures) err(name, cause string, call func() error) string {
	f.t.Helper()
	return f.text(name, cause, func() string {
		err := call()
		require.Error(f.t, err, name)
		return err.Error()
	})
}

func TestFailureFilesHaveTests(t *testing.T) {
	t.Parallel()
	sources, err := filepath.Glob("*_test.go")
	require.NoError(t, err)
	var tests strings.Builder
	for _, name := range sources {
		source, err := os.ReadFile(name)
		require.NoError(t, err)
		tests.Write(source)
	}
	paths, err := filepath.Glob(filepath.Join(failuresDir, "Test*"))
	require.NoError(t, err)
	for _, path := range paths {
		if !strings.Contains(tests.String(), "\nfunc "+filepath.Base(path)+"(") {
			t.Errorf("%s belongs to no test; delete it", path)
		}
	}
}
