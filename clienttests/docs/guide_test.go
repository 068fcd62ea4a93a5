package docs

import (
	"flag"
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
	morePage    = "more-services.md"
	recipesPage = "recipes.md"
	quickstart  = "../../examples/quickstart"
	shapes      = "../../examples/shapes"

	franzGo   = "franz-go"
	ibmSarama = "sarama"
	kafkaGo   = "kafka-go"

	kafkaGoSkip = `Skip: []string{"AbortedInput"}` // the guide tells its users to add this
)

var (
	clients      = []string{franzGo, ibmSarama, kafkaGo}
	serviceFiles = map[string]string{franzGo: "service.go", ibmSarama: "sarama/service.go", kafkaGo: "kafkago/service.go"}

	// billingTests are the files of quickstart that the docs show. They run with every client's service.
	billingTests = []string{"service_test.go", "billing_test.go", "dead_letter_test.go", "retry_test.go", "redelivery_test.go", "outage_test.go"}

	virtualTime = flag.Bool("virtual-time", false, "build the tests of the README and the guide with the tag faketime")
	serviceRuns = flag.Int("service-runs", 1, "how often TestServices runs the tests of each service")
)

// guideBugs lists the breakages of each test of the guide and the recipes. A breakage edits the
// franz-go service, the guide's helpers or the test's own block. See also mutations.
var guideBugs = map[string][]breakage{
	"TestReceipt": {
		{name: "never ready", replace: `"ORDERS_TOPIC"), "orders"`, with: `"ORDERS_TOPIC"), "ordres"`, want: `wanted .*fetch`},
		{name: "wrong amount", replace: "Paid: order.Cents", with: "Paid: 0", want: `\$.paid: want 1200, got 0`},
		{name: "no commit", replace: franzCommit, with: "return nil", want: `wanted a lag of at most 0; .* got: a lag of 1`},
		{name: "two receipts", replace: "append(results, result)", with: "append(results, result, &kgo.Record{Topic: result.Topic})",
			want: `wanted no more records in topic receipts; got 1`},
	},
	"TestRebalance": {
		{name: "does not leave", replace: franzLeave, want: `wanted a to have left`},
		{name: "the cluster's address", replace: "getenv(p, env...)", with: `getenv(p, "KAFKA_BROKERS="+k.Bootstrap())`, want: `wanted orders-0 owned by a`},
	},
	"TestCrash": {
		{name: "commits first", replace: franzWrite, with: "cl.CommitRecords(ctx, orders...); " + franzWrite, want: `wanted topic receipts`},
	},
	"TestBilling": {
		{name: "wrong amount", replace: "Paid: order.Cents", with: "Paid: 0", want: `\$.paid: want 1200, got 0`},
	},
	"TestShutdown": {
		{name: "abandons the order", replace: "process(work, ", with: "process(ctx, ", want: `wanted a lag of 0; got: a group without members and committed offsets`},
		{name: "does not leave", replace: franzLeave, want: `wanted worker to have left`},
	},
	"TestWithAdapter": {
		{name: "wrong amount", replace: "Paid: order.Cents", with: "Paid: 0", want: `\$.paid: want 1200, got 0`},
	},
	"TestDeadLetter": {
		{name: "fails on the record", replace: "reason := ", with: "if err != nil { return nil, err }; reason := ", want: `wanted topic dead-letters`},
		{name: "filters nothing", replace: "append(results, result)",
			with: `append(results, result); if result.Topic == "dead-letters" { results = append(results, &kgo.Record{Topic: "receipts", Value: r.Value}) }`,
			want: `wanted topic receipts`},
		{name: "no reason", replace: "[]kgo.RecordHeader{reason}", with: "[]kgo.RecordHeader{reason}[:0]", want: `wanted topic dead-letters`},
	},
	"TestRetry": {
		{name: "no retry", replace: "chargeAttempts = 5", with: "chargeAttempts = 1", want: `process "worker" has failed once.*503`},
		{name: "ignores the status", replace: "!= http.StatusOK", with: "== 0", want: `got 1 calls`},
	},
	"TestRedelivery": {
		{name: "a new key each time", replace: `"Idempotency-Key", order.ID`, with: `"Idempotency-Key", time.Now().String()`, want: `0 of 2 charges`},
	},
	"TestOutage": {
		{name: "retries after an hour", replace: franzConfig,
			with: franzConfig + "kgo.RetryBackoffFn(func(int) time.Duration { return time.Hour }),", want: `wanted topic receipts`},
	},
	"TestSurvivesOutage": {
		{name: "exits", replace: `log.Print("polling: ", err)`, with: "log.Print(err); return err", want: `process "archiver" has failed once.*unable to dial`},
	},
	"TestRetryTopic": {
		{name: "too early", replace: "Add(time.Minute)", with: "Add(time.Second)", want: `wanted no more records in topic orders; got 1`},
		{name: "too late", replace: "Add(time.Minute)", with: "Add(time.Hour)", want: `wanted topic orders`},
	},
	"TestExactlyOnce": {
		{name: "commits outside the transaction", replace: "if _, err := s.End(",
			with: "s.Client().CommitRecords(ctx, fetches.Records()...); if _, err := s.End(", want: `wanted topic copies`},
	},
	"TestPublish": {
		{name: "not idempotent", replace: "kgo.SeedBrokers(brokers), kgo.Default", with: "kgo.SeedBrokers(brokers), kgo.DisableIdempotentWrite(), kgo.Default",
			want: `wanted no more records in topic signups; got 1`},
	},
	"TestMigration": {
		{name: "the broker disables KIP-848", replace: "k := startCluster(t)",
			with: startWithConfig(`"group.coordinator.rebalance.protocols", "classic"`),
			want: `migration while running: got protocol classic, want consumer`},
		{name: "the broker allows no rollback", replace: "k := startCluster(t)",
			with: startWithConfig(`"group.consumer.migration.policy", "upgrade"`),
			want: `rollback while running: got protocol consumer, want classic`},
	},
	"TestBlockedMigration": {
		{name: "range does not block", replace: "StrategySticky()", with: "StrategyRange()",
			want: `"upgraded" did not exit`},
		{name: "the old instance stays", replace: "old.Stop()", with: "_ = old", want: `wanted topic receipts`},
	},
	"TestFetchSession": {
		{name: "no sessions", replace: "kgo.Dialer(", with: "kgo.DisableFetchSessions(), kgo.Dialer(",
			want: `no fetch was "incremental, partitions: 0"`},
		{name: "no eviction", replace: "k.FetchSessions().EvictAll()",
			want: `no fetch was "FETCH_SESSION_ID_NOT_FOUND"`},
	},
	"TestAudit": {
		{name: "skips the handler", replace: "handle(m)", want: `offset 0 never handled`},
		{name: "starts at the end", replace: `"earliest"`, with: `"latest"`, want: `wanted a lag of at most 0`},
	},
}

// startWithConfig returns a statement that starts the guide's cluster with one more broker config.
func startWithConfig(arguments string) string {
	return "k := start(t, append(options, fakekafka.Config(" + arguments + "))...)"
}

var testFunction = regexp.MustCompile(`(?m)^func (Test\w+)\(`)

// A guide holds the Go blocks of the guide, of morePage and of the recipes, and the services that the reader can copy.
type guide struct {
	services map[string]string // by client
	excerpts []block           // of the franz-go service, or of the tests in shapes
	helpers  block             // the beginning of service_test.go
	tests    []block           // each is a file, or is appended to helpers
}

func isFile(b block) bool { return strings.HasPrefix(b.code, "package ") }

func testName(b block) string { return testFunction.FindStringSubmatch(b.code)[1] }

func readText(t *testing.T, dir, name string) string {
	text, err := os.ReadFile(filepath.Join(dir, name))
	require.NoError(t, err)
	return string(text)
}

func readGuide(t *testing.T) guide {
	g := guide{services: map[string]string{}}
	for client, name := range serviceFiles {
		g.services[client] = readText(t, quickstart, name)
	}
	for _, page := range []string{guidePage, morePage, recipesPage} {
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
	sources := g.services[franzGo]
	for _, name := range []string{"deposits_test.go", "database_test.go", "services_test.go"} {
		sources += readText(t, shapes, name)
	}
	for _, b := range g.excerpts {
		assert.Contains(t, unindent(sources), unindent(b.code), "%s is not a part of service.go or of the tests in %s", b, shapes)
	}
	assert.Contains(t, readText(t, "../../docs", guidePage), kafkaGoSkip)
	files := []string{g.helpers.code}
	for _, b := range g.tests {
		if isFile(b) {
			files = append(files, b.code)
		} else {
			files[0] += "\n" + b.code
		}
	}
	for _, name := range billingTests {
		assert.True(t, slices.Contains(files, readBillingTest(t, name)), "%s differs from its blocks in the docs", name)
	}
}

// readBillingTest returns a file of billingTests without its build constraint, which the docs omit.
func readBillingTest(t *testing.T, name string) string {
	return strings.TrimPrefix(readText(t, quickstart, name), "//go:build long\n\n")
}

// Each service is one file that a reader can copy, so it repeats the code that uses no Kafka client.
func TestServicesShareTheirBilling(t *testing.T) {
	g := readGuide(t)
	for _, part := range []string{`(?s)\nconst \(.*nothing is charged\n`, `(?s)// charge is safe.*`} {
		shared := regexp.MustCompile(part)
		want := shared.FindString(g.services[franzGo])
		require.NotEmpty(t, want, part)
		for client, service := range g.services {
			assert.Equal(t, want, shared.FindString(service), client)
		}
	}
}

// TestServices saves each client's service and the billingTests in a user's module, and runs go test.
func TestServices(t *testing.T) {
	long.Only(t)
	t.Parallel()
	var subtests []subtest
	for client, service := range readGuide(t).services {
		subtests = append(subtests, subtest{client, func(t *testing.T) {
			dir, tests, skips := t.TempDir(), 0, 0
			writeFile(t, dir, "quickstart/service.go", service)
			// examples/quickstart runs this test in real time, and TestGuideEqualsQuickstart compares its text.
			omitsBilling := client == franzGo && !*virtualTime && *serviceRuns == 1
			for _, name := range billingTests {
				if omitsBilling && name == "billing_test.go" {
					continue
				}
				text := readBillingTest(t, name)
				skips += strings.Count(text, "Strict: true,") // StopWithoutStore, because the service has none
				if client == kafkaGo {
					skips += strings.Count(text, "Strict: true,")
					text = strings.Replace(text, "Strict: true,", "Strict: true, "+kafkaGoSkip+",", 1)
				}
				writeFile(t, dir, "quickstart/"+name, text)
				tests += len(testFunction.FindAllString(text, -1))
			}
			out := goTestAsUser(t, dir, "-v", "-timeout=2h", fmt.Sprint("-count=", *serviceRuns), "./quickstart")
			require.Equal(t, tests**serviceRuns, strings.Count(out, "\n--- PASS"), out)
			require.Equal(t, *serviceRuns*skips, strings.Count(out, "--- SKIP"), out)
			t.Log(out[strings.LastIndex(out, "\nok")+1:])
		}})
	}
	runConcurrently(t, subtests)
}

// goTestAsUser makes dir a module that uses the workspace, and returns the output of go test in it.
func goTestAsUser(t *testing.T, dir string, args ...string) string {
	writeFile(t, dir, "go.mod", "module example.com/billing\n\ngo 1.27.0\n")
	joinWorkspace(t, dir)
	out, err := goTestIn(t, dir, args...)
	require.NoError(t, err, out)
	return out
}

// goTestIn runs go test in a module that has joined the workspace, on the clock that -virtual-time selects.
func goTestIn(t *testing.T, dir string, args ...string) (string, error) {
	command, env := []string{"test", "-vet=off", "-ldflags=-s -w"}, []string{"GOWORK=" + filepath.Join(dir, "go.work")}
	if *virtualTime {
		command, env = append(command, "-tags=faketime", "-exec=env "+manyProcessors), append(env, "CGO_ENABLED=0")
	}
	return goIn(t, dir, env, append(command, args...)...)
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

// A program is a service, and the run of one test on it.
type program struct {
	service string
	subtest string // of a mutation
	run
}

// write saves what a reader needs for the run's test, with the run's edit, as a package in dir.
func (g guide) write(t *testing.T, dir string, r program) {
	source := func(b block) string {
		return fmt.Sprintf("//line %s\n%s", b, strings.ReplaceAll(b.code, "fakekafka.Start(", "start("))
	}
	files := map[string]string{"service.go": r.service, "helpers.go": source(g.helpers)}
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
	require.True(t, r.replace == "" || edits == 1, "%s: %q occurs %d times, want 1", r.contains, r.replace, edits)
	writeFile(t, dir, "entry.go", fmt.Sprintf(guideEntry, testName(r.block)))
}

// build returns a binary for execute. Every program has its own package, so that one link serves all.
func (g guide) build(t *testing.T, programs []program) string {
	dir := t.TempDir()
	var imports, entries string
	for i, p := range programs {
		folder := fmt.Sprint("run", i)
		g.write(t, filepath.Join(dir, folder), p)
		imports += fmt.Sprintf("%s %q;", folder, "example.com/billing/"+folder)
		entries += folder + ".Entry,"
	}
	writeFile(t, dir, "main_test.go", fmt.Sprintf(guideMain, imports, runVariable, limitVariable, entries))
	binary := filepath.Join(dir, "runs.exe")
	goTestAsUser(t, dir, "-c", "-o", binary)
	return binary
}

// TestGuide runs each test of the guide and the recipes in a user's module. It must pass as written,
// and fail with each of its guideBugs.
func TestGuide(t *testing.T) {
	long.Only(t)
	t.Parallel()
	g := readGuide(t)
	require.Len(t, g.tests, len(guideBugs))
	cgo, err := goIn(t, ".", nil, "env", "CGO_ENABLED")
	require.NoError(t, err, cgo)
	var runs []run
	var programs []program
	for _, b := range g.tests {
		e := example{page: b.page, contains: testName(b), broken: guideBugs[testName(b)]}
		require.NotEmpty(t, e.broken, "%s has no broken variant: add one to guideBugs", b)
		if strings.Contains(b.code, "confluent-kafka-go") && strings.TrimSpace(cgo) != "1" {
			t.Run(e.contains, func(t *testing.T) { t.Skip("confluent-kafka-go needs cgo with a C compiler") })
			continue
		}
		for _, br := range append([]breakage{{}}, e.broken...) {
			r := run{e, br, b}
			runs, programs = append(runs, r), append(programs, program{g.services[franzGo], "", r})
		}
	}
	checkRuns(t, g.build(t, programs), runs)
}
