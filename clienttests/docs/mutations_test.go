package docs

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

var allMutations = flag.Bool("all-mutations", false, "run every cell of the mutation matrix")

// A mutation is a bug, with the test of the guide that must find it in every service.
type mutation struct {
	name    string
	test    string // TestBilling by default
	subtest string // the only one that runs
	want    string // a regular expression for the failure, which must point to the cause
	cells   map[string]cell
	only    string // if set, the bug is specific to this client
}

// A cell puts a mutation into the service of one client.
type cell struct {
	edits  []replacement
	always bool // the cell also runs without -all-mutations
}

// A replacement needs text that occurs exactly once.
type replacement struct{ replace, with string }

func replace(text, with string) cell { return cell{}.and(text, with) }

func (c cell) and(text, with string) cell {
	c.edits = append(slices.Clone(c.edits), replacement{text, with})
	return c
}

func (c cell) inEveryRun() cell { c.always = true; return c }

// The parts of the services that several mutations edit.
const (
	returnError = "; err != nil {\n\t\treturn err\n\t}\n"
	skipError   = "; err != nil {\n\t\treturn nil\n\t}\n"
	shutdown    = "if ctx.Err() != nil {\n\t\t\treturn nil"

	gracePeriod   = "context.WithCancel(context.WithoutCancel(ctx))"
	noGracePeriod = "ctx, func() {}"

	franzWrite  = "if err := cl.ProduceSync(ctx, results...).FirstErr()"
	franzCommit = "return cl.CommitRecords(ctx, orders...)"
	franzLeave  = "defer closeClient()"
	franzConfig = "kgo.DisableAutoCommit(),"
	franzNext   = "cl.AllowRebalance()"

	saramaWrite = "if _, _, err := h.producer.SendMessage(result)"
	saramaMark  = `session.MarkMessage(m, "")`
	saramaNext  = "&err)\n\t\t\t\treturn err\n\t\t\t}\n"

	kafkaGoWrite  = "if err := writer.WriteMessages(ctx, result)"
	kafkaGoCommit = "err = reader.CommitMessages(ctx, m)"
	kafkaGoNext   = "m); err != nil {\n\t\t\treturn err\n\t\t}\n"
)

// The causes that the search reports.
const (
	committed      = `cause: a committed offset \d+ of orders-\d .*`
	committedEarly = committed + `while .* not yet written to (receipts|dead-letters)`
	ignoredError   = committed + `although its Produce to (receipts|dead-letters) had failed`
)

var mutations = []mutation{
	{
		name: "commits first", subtest: "Faults", want: committedEarly,
		cells: map[string]cell{
			franzGo:   replace(franzCommit, "return nil").and(franzWrite, "cl.CommitRecords(ctx, orders...)\n"+franzWrite),
			ibmSarama: replace(saramaMark, "").and(saramaWrite, saramaMark+"\nsession.Commit()\n"+saramaWrite),
			kafkaGo:   replace(kafkaGoCommit, "").and("reader.FetchMessage(", "reader.ReadMessage("),
		},
	},
	{
		name: "marks first, with automatic commits", subtest: "Faults", want: committedEarly,
		cells: map[string]cell{
			franzGo: replace(franzCommit, "return nil").and(franzWrite, "cl.MarkCommitRecords(orders...)\n"+franzWrite).
				and(franzConfig, "kgo.AutoCommitMarks(),"),
			ibmSarama: replace(saramaMark, "").and(saramaWrite, saramaMark+"\n"+saramaWrite).inEveryRun(),
			kafkaGo: replace(kafkaGoCommit, "").and(kafkaGoWrite, "reader.CommitMessages(ctx, m)\n"+kafkaGoWrite).
				and("Brokers: brokers,", "Brokers: brokers, CommitInterval: time.Second,"),
		},
	},
	{
		name: "ignores a failed write", subtest: "Faults", want: ignoredError,
		cells: map[string]cell{
			franzGo:   replace(franzWrite+returnError, "cl.ProduceSync(ctx, results...)\n"),
			ibmSarama: replace(saramaWrite+returnError, "h.producer.SendMessage(result)\n"),
			kafkaGo:   replace(kafkaGoWrite+returnError, "writer.WriteMessages(ctx, result)\n").inEveryRun(),
		},
	},
	{
		// The failed order is not committed, but the commit of the next order covers it.
		name: "continues after a failed write", subtest: "Faults", want: ignoredError,
		cells: map[string]cell{
			franzGo:   replace(franzWrite+returnError, franzWrite+skipError),
			ibmSarama: replace(saramaWrite+returnError, saramaWrite+skipError),
			kafkaGo:   replace(kafkaGoWrite+returnError, kafkaGoWrite+skipError),
		},
	},
	{
		// The other clients return either a record or an error.
		name: "discards a poll with an error", subtest: "Faults", want: committed + `although it had skipped`, only: franzGo,
		cells: map[string]cell{
			franzGo: replace("fetches.Err(); err != nil {\n\t\t\treturn err", "fetches.Err(); err != nil {\n"+franzNext+"\ncontinue"),
		},
	},
	{
		// The goroutines of the sarama service can also overtake each other without a fault.
		name: "does not wait for the acknowledgement", subtest: "Faults", want: committedEarly + `|are out of order`,
		cells: map[string]cell{
			franzGo:   replace(franzWrite+returnError, "for _, r := range results { cl.Produce(ctx, r, nil) }\n"),
			ibmSarama: replace(saramaWrite+returnError, "go h.producer.SendMessage(result)\n"),
			kafkaGo:   replace("&kafka.Writer{", "&kafka.Writer{Async: true,"),
		},
	},
	{
		name: "asks for no acknowledgement", subtest: "Faults", want: committedEarly + `.*acks=0`,
		cells: map[string]cell{
			franzGo:   replace(franzConfig, franzConfig+"kgo.RequiredAcks(kgo.NoAck()), kgo.DisableIdempotentWrite(),"),
			ibmSarama: replace("sarama.WaitForAll", "sarama.NoResponse"),
			kafkaGo:   replace("kafka.RequireAll", "kafka.RequireNone"),
		},
	},
	{
		name: "never commits", subtest: "Backlog",
		want: `input 0 .* is not committed(?s:.*)its clients have sent no commit`,
		cells: map[string]cell{
			franzGo:   replace(franzCommit, "return nil"),
			ibmSarama: replace(saramaMark, ""),
			kafkaGo:   replace(kafkaGoCommit, ""),
		},
	},
	{
		name: "commits one short", subtest: "Backlog", want: `commits may be one short`,
		cells: map[string]cell{
			franzGo:   replace(franzCommit, "for _, r := range orders { r.Offset-- }\n"+franzCommit),
			ibmSarama: replace(saramaMark, `session.MarkOffset(m.Topic, m.Partition, m.Offset, "")`),
			kafkaGo:   replace(kafkaGoCommit, "m.Offset--\n"+kafkaGoCommit),
		},
	},
	{
		name: "writes twice", subtest: "Backlog",
		want: `input 0 .* has a duplicate output.*\n.*\n.*"order":"o-0"`,
		cells: map[string]cell{
			franzGo:   replace("append(results, result)", "append(results, result, new(*result))"),
			ibmSarama: replace(saramaWrite, "h.producer.SendMessage(new(*result))\n"+saramaWrite),
			kafkaGo:   replace("WriteMessages(ctx, result)", "WriteMessages(ctx, result, result)"),
		},
	},
	{
		name: "stops at an invalid record", subtest: "Backlog",
		want: `process "a": invalid character`,
		cells: map[string]cell{
			franzGo:   replace("reason := ", "if err != nil { return nil, err }\nreason := "),
			ibmSarama: replace("reason := ", "if err != nil { return nil, err }\nreason := "),
			kafkaGo:   replace("reason := ", "if err != nil { return kafka.Message{}, err }\nreason := "),
		},
	},
	{
		name: "fails after each batch", subtest: "Backlog", want: `process "a": after a batch`,
		cells: map[string]cell{
			franzGo:   replace(franzNext, `return errors.New("after a batch")`).inEveryRun(),
			ibmSarama: replace(saramaMark+"\n\treturn nil", saramaMark+"\n"+`return errors.New("after a batch")`),
			kafkaGo:   replace(kafkaGoNext, kafkaGoNext+`return errors.New("after a batch")`),
		},
	},
	{
		name: "returns nil after the first batch", subtest: "Backlog",
		want: `servicetest: instance "a" has finished by itself.*\n.*\n.*input \d+ `,
		cells: map[string]cell{
			franzGo:   replace(franzNext, "return nil"),
			ibmSarama: replace(saramaNext, saramaNext+"return nil\n").and("err := group.Consume(", "return group.Consume(ctx, topics, h)\nerr := group.Consume("),
			kafkaGo:   replace(kafkaGoNext, kafkaGoNext+"return nil").inEveryRun(),
		},
	},
	{
		name: "ends its loop in an outage", subtest: "BrokerRestart", only: ibmSarama,
		want: `servicetest: instance "[ab]" has finished by itself`,
		cells: map[string]cell{
			ibmSarama: replace(shutdown, "if ctx.Err() != nil || err != nil { return nil"),
		},
	},
	{
		name: "fails at shutdown", subtest: "RollingRestart", want: `process "a": at shutdown`,
		cells: map[string]cell{
			franzGo:   replace(shutdown, `if ctx.Err() != nil { return errors.New("at shutdown")`),
			ibmSarama: replace(shutdown, `if ctx.Err() != nil { return errors.New("at shutdown")`),
			kafkaGo:   replace(shutdown, `if ctx.Err() != nil { return errors.New("at shutdown")`),
		},
	},
	{
		name: "drops its work at shutdown", test: "TestShutdown",
		want: `wanted a lag of 0; got: a group without members and committed offsets`,
		cells: map[string]cell{
			franzGo:   replace("process(work, ", "process(ctx, "),
			ibmSarama: replace(saramaMark, "if h.work.Err() != nil { return nil }\n"+saramaMark).and(gracePeriod, noGracePeriod),
			kafkaGo:   replace(gracePeriod, noGracePeriod),
		},
	},
	{
		name: "never leaves", subtest: "RollingRestart", want: `wanted a to have left`,
		cells: map[string]cell{
			franzGo:   replace(franzLeave, ""),
			ibmSarama: replace("defer group.Close()", "").inEveryRun(),
			kafkaGo:   replace("defer reader.Close()", ""),
		},
	},
	{
		name: "blocks rebalances", subtest: "ScaleOut",
		want: `did not join again within the rebalance timeout|waits for instance "a" to rejoin`,
		cells: map[string]cell{
			franzGo: replace(franzNext, "").inEveryRun(),
			// The handler waits for the shutdown instead of the end of its session.
			ibmSarama: replace("case <-session.Context().Done():", "case <-h.work.Done():").
				and("if !ok {", "if !ok { <-h.work.Done()").and(gracePeriod, noGracePeriod),
			// A Reader rejoins without calling the service. Only a late heartbeat makes the group wait for it.
			kafkaGo: replace("Brokers: brokers,", "Brokers: brokers, HeartbeatInterval: 10 * time.Minute, SessionTimeout: 30 * time.Minute,"),
		},
	},
}

// apply returns the service with the cell's edits.
func (c cell) apply(service string) (string, error) {
	if len(c.edits) == 0 {
		return "", errors.New("the cell has no edit")
	}
	for _, e := range c.edits {
		if n := strings.Count(service, e.replace); n != 1 {
			return "", fmt.Errorf("%q occurs %d times, want 1", e.replace, n)
		}
		service = strings.Replace(service, e.replace, e.with, 1)
	}
	return service, nil
}

// mutants returns the cells of the matrix: all, or those of every run. It fails the test if any
// cell is missing or does not fit its service.
func (g guide) mutants(t *testing.T, all bool) (programs []program) {
	for _, m := range mutations {
		test := slices.IndexFunc(g.tests, func(b block) bool { return testName(b) == cmp.Or(m.test, "TestBilling") })
		require.GreaterOrEqual(t, test, 0, "%s: the docs have no %s", m.name, m.test)
		require.NotEmpty(t, m.want, m.name)
		for _, client := range clients {
			if m.only != "" && m.only != client {
				continue
			}
			c := m.cells[client]
			mutant, err := c.apply(g.services[client])
			require.NoError(t, err, "%s with %s", m.name, client)
			if all || c.always {
				bug := breakage{name: m.name + "/" + client, want: m.want}
				lenient := g.tests[test]
				lenient.code = strings.Replace(lenient.code, " Strict: true,", "", 1)
				programs = append(programs, program{mutant, m.subtest, run{breakage: bug, block: lenient}})
			}
		}
	}
	return programs
}

func TestMutationsFitTheServices(t *testing.T) {
	g := readGuide(t)
	cells := 0
	for _, m := range mutations {
		cells += len(m.cells)
	}
	require.Len(t, g.mutants(t, true), cells)

	_, err := replace("cl.Flush()", "").apply(g.services[franzGo])
	require.ErrorContains(t, err, "occurs 0 times")
	_, err = replace("return err", "").apply(g.services[franzGo])
	require.ErrorContains(t, err, "times, want 1")
}

// TestMutations puts each bug into each service. The test that the matrix names runs with its own
// WaitLimit but without Strict, and must fail with the cause. TestServices shows that it passes
// without the bug.
func TestMutations(t *testing.T) {
	long.Only(t)
	t.Parallel()
	g := readGuide(t)
	mutants := g.mutants(t, *allMutations)
	binary := g.build(t, mutants)
	var runs []subtest
	for i, m := range mutants {
		runs = append(runs, subtest{m.name, func(t *testing.T) {
			out, err := execute(t, binary, i, 1, 0, "-test.run=^TestDocumentedTests$/"+m.subtest)
			t.Logf("%s printed:\n%s", testName(m.block), out)
			require.Error(t, err, "the bug survives")
			require.NotContains(t, out, "panic: ")
			require.True(t, regexp.MustCompile(m.want).MatchString(out), "the failure does not match %q", m.want)
		}})
	}
	runConcurrently(t, runs)
}
