package docs

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

const (
	guidePage   = "test-your-service.md"
	recipesPage = "recipes.md"
	quickstart  = "../../examples/quickstart"

	writeResults = "if err := cl.ProduceSync(ctx, results...)"
	commitOrders = "return cl.CommitRecords(ctx, orders...)"
	leaveGroup   = "defer cl.CloseAllowingRebalance()"
)

// guideBugs lists the breakages of each test of the guide and the recipes. A breakage edits the
// service, the guide's helpers or the test's own block.
var guideBugs = map[string][]breakage{
	"TestReceipt": {
		{name: "never ready", replace: `"ORDERS_TOPIC"), "orders"`, with: `"ORDERS_TOPIC"), "ordres"`, want: `wanted .*fetch`},
		{name: "wrong amount", replace: "Paid: order.Cents", with: "Paid: 0", want: `\$.paid: want 1200, got 0`},
		{name: "no commit", replace: commitOrders, with: "return nil", want: `wanted a lag of at most 0; .* got: a lag of 1`},
		{name: "two receipts", replace: "append(results, result)", with: "append(results, result, &kgo.Record{Topic: result.Topic})",
			want: `wanted no more records in topic receipts; got 1`},
	},
	"TestRebalance": {
		{name: "does not leave", replace: leaveGroup, want: `wanted a stable group of 1 member; .* got: Stable`},
		{name: "the cluster's address", replace: "p.Bootstrap()", with: "k.Bootstrap()", want: `wanted orders-0 owned by a`},
	},
	"TestCrash": {
		{name: "commits first", replace: writeResults, with: "cl.CommitRecords(ctx, orders...); " + writeResults, want: `wanted topic receipts`},
	},
	"TestShutdown": {
		{name: "abandons the order", replace: "process(work, ", with: "process(ctx, ", want: `wanted a lag of 0; got: a group without members and committed offsets`},
		{name: "does not leave", replace: leaveGroup, want: `wanted a stable group of 0 members`},
	},
	"TestWithAdapter": {
		{name: "wrong amount", replace: "Paid: order.Cents", with: "Paid: 0", want: `\$.paid: want 1200, got 0`},
	},
	"TestDeadLetter": {
		{name: "fails on the record", replace: "reason := ", with: "if err != nil { return nil, err }; reason := ", want: `wanted topic dead-letters`},
		{name: "no reason", replace: "[]kgo.RecordHeader{reason}", with: "[]kgo.RecordHeader{reason}[:0]", want: `wanted topic dead-letters`},
	},
	"TestRetry": {
		{name: "no retry", replace: "chargeAttempts = 5", with: "chargeAttempts = 1", want: `got 3 calls and error .*503`},
		{name: "ignores the status", replace: "!= http.StatusOK", with: "== 0", want: `got 1 calls`},
	},
	"TestRedelivery": {
		{name: "a new key each time", replace: `"Idempotency-Key", order.ID`, with: `"Idempotency-Key", time.Now().String()`, want: `0 of 2 charges`},
	},
	"TestExactlyOnce": {
		{name: "commits outside the transaction", replace: "if _, err := s.End(",
			with: "s.Client().CommitRecords(ctx, fetches.Records()...); if _, err := s.End(", want: `wanted topic copies`},
	},
	"TestPublish": {
		{name: "not idempotent", replace: "kgo.SeedBrokers(brokers), kgo.Default", with: "kgo.SeedBrokers(brokers), kgo.DisableIdempotentWrite(), kgo.Default",
			want: `wanted no more records in topic signups; got 1`},
	},
	"TestAudit": {
		{name: "skips the handler", replace: "handle(m)", want: `offset 0 never handled`},
		{name: "starts at the end", replace: `"earliest"`, with: `"latest"`, want: `wanted a lag of at most 0`},
	},
}

var testFunction = regexp.MustCompile(`(?m)^func (Test\w+)\(`)

// A guide holds the Go blocks of the guide and the recipes, and the service that the reader copies.
type guide struct {
	service  string
	excerpts []block // of the service
	helpers  block   // the beginning of service_test.go
	tests    []block // each is a file, or is appended to helpers
}

func isFile(b block) bool { return strings.HasPrefix(b.code, "package ") }

func testName(b block) string { return testFunction.FindStringSubmatch(b.code)[1] }

func readText(t *testing.T, dir, name string) string {
	text, err := os.ReadFile(filepath.Join(dir, name))
	require.NoError(t, err)
	return string(text)
}

func readGuide(t *testing.T) guide {
	g := guide{service: readText(t, quickstart, "service.go")}
	for _, page := range []string{guidePage, recipesPage} {
		for _, b := range parseBlocks(page, readText(t, "../../docs", page)) {
			switch {
			case b.language != "go":
			case testFunction.MatchString(b.code):
				require.Len(t, testFunction.FindAllString(b.code, -1), 1, "tests in %s", b)
				g.tests = append(g.tests, b)
			case isFile(b):
				require.Zero(t, g.helpers, "%s is a second file without a test", b)
				g.helpers = b
			default:
				g.excerpts = append(g.excerpts, b)
			}
		}
	}
	return g
}

func TestGuideEqualsQuickstart(t *testing.T) {
	g := readGuide(t)
	unindent := strings.NewReplacer("\t", "").Replace
	for _, b := range g.excerpts {
		assert.Contains(t, unindent(g.service), unindent(b.code), "%s is not a part of service.go", b)
	}
	files := []string{g.helpers.code}
	for _, b := range g.tests {
		if isFile(b) {
			files = append(files, b.code)
		} else {
			files[0] += "\n" + b.code
		}
	}
	for _, name := range []string{"service_test.go", "dead_letter_test.go", "retry_test.go", "redelivery_test.go"} {
		assert.True(t, slices.Contains(files, readText(t, quickstart, name)), "%s differs from its blocks in the docs", name)
	}
}

// guideMain makes the folders of a guide's runs behave like the binary that build returns.
const guideMain = `package p

import ("os"; "strconv"; "testing"; "time"; %s)

func TestDocumentedTests(t *testing.T) {
	i, _ := strconv.Atoi(os.Getenv(%q))
	limit, _ := time.ParseDuration(os.Getenv(%q))
	[]func(*testing.T, time.Duration){%s}[i](t, limit)
}
`

// guideEntry is added to each folder. Its start replaces fakekafka.Start, like that of a fixture.
const guideEntry = `package quickstart

import ("testing"; "time"; "github.com/fakekafka/fakekafka/fakekafka")

var waitLimit time.Duration

func Entry(t *testing.T, limit time.Duration) { waitLimit = limit; %s(t) }

func start(t *testing.T, opts ...fakekafka.Option) *fakekafka.Cluster {
	if waitLimit > 0 {
		opts = append(opts, fakekafka.WaitLimit(waitLimit))
	}
	return fakekafka.Start(t, opts...)
}
`

// write saves what a reader needs for the run's test, with the run's edit, as a package in dir.
func (g guide) write(t *testing.T, dir string, r run) {
	source := func(b block) string {
		return fmt.Sprintf("//line %s\n%s", b, strings.ReplaceAll(b.code, "fakekafka.Start(", "start("))
	}
	files := map[string]string{"service.go": g.service, "helpers.go": source(g.helpers)}
	if isFile(r.block) {
		files["recipe.go"] = source(r.block)
	} else {
		files["helpers.go"] += source(r.block)
	}
	edits := 0
	for name, code := range files {
		edits += strings.Count(code, r.replace)
		writeFile(t, dir, name, strings.Replace(code, r.replace, r.with, 1))
	}
	require.True(t, r.want == "" || edits == 1, "%s: %q occurs %d times, want 1", r.contains, r.replace, edits)
	writeFile(t, dir, "entry.go", fmt.Sprintf(guideEntry, r.contains))
}

// TestGuide runs each test of the guide and the recipes in a user's module. It must pass as written,
// and fail with each of its guideBugs. Every run has its own package, so that one link serves all.
func TestGuide(t *testing.T) {
	long.Only(t)
	t.Parallel()
	g, dir := readGuide(t), t.TempDir()
	require.Len(t, g.tests, len(guideBugs))
	cgo, err := goIn(t, dir, nil, "env", "CGO_ENABLED")
	require.NoError(t, err, cgo)
	var runs []run
	for _, b := range g.tests {
		e := example{page: b.page, contains: testName(b), broken: guideBugs[testName(b)]}
		require.NotEmpty(t, e.broken, "%s has no broken variant: add one to guideBugs", b)
		if strings.Contains(b.code, "confluent-kafka-go") && strings.TrimSpace(cgo) != "1" {
			t.Run(e.contains, func(t *testing.T) { t.Skip("confluent-kafka-go needs cgo with a C compiler") })
			continue
		}
		for _, br := range append([]breakage{{}}, e.broken...) {
			runs = append(runs, run{e, br, b})
		}
	}

	var imports, entries string
	for i, r := range runs {
		folder := fmt.Sprint("run", i)
		g.write(t, filepath.Join(dir, folder), r)
		imports += fmt.Sprintf("%s %q;", folder, "example.com/billing/"+folder)
		entries += folder + ".Entry,"
	}
	writeFile(t, dir, "main_test.go", fmt.Sprintf(guideMain, imports, runVariable, limitVariable, entries))
	writeFile(t, dir, "go.mod", "module example.com/billing\n\ngo 1.26.0\n")
	joinWorkspace(t, dir)
	binary := filepath.Join(dir, "runs.exe")
	out, err := goIn(t, dir, []string{"GOWORK=" + filepath.Join(dir, "go.work")}, "test", "-c", "-vet=off", "-ldflags=-s -w", "-o", binary)
	require.NoError(t, err, out)
	checkRuns(t, binary, runs)
}
