package verdict

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/check/match"
)

// The files in testdata have cases that begin with "== NAME". Each further line is a fact, or the
// next finding. All input is in partition 0. By default, input N is key=N and must cause the output
// key=outN.
//
//	contract WORD...        ordered, exactly-once, no-output, require-early, dead=TOPICS, invalid=N; it must come first
//	send N... WORD...       filtered, aborted, optional, effects=N, key=K, value=V, output=V, second-output=V,
//	                        letter=JSON (a subset)
//	write N... WORD...      the outputs of these inputs; partition=P, key=K
//	park VALUE WORD...      a dead letter; key=K, offset=N
//	store N COUNT           the effects of an input
//	commit OFFSET
//	assign MEMBER           the member gets the partition
//	commits MEMBER=OFFSET... they follow each other between two observations
//	transacts MEMBER=OFFSET... likewise, in transactions
//	interrupt               a client has reconnected to the coordinator
//	retry                   a retry topic has records
//	want-undone, want-due   with yes or no
//	want-early N...         the input that is committed without its result, if any; outputs-only
//	members COUNT EPOCH     rebalancing
//	disturb, recover, allow-unknown
//	want-unknown N          the unknown letters that may belong to the first unfinished input
//	want KIND RULE N...     a finding about an input, and perhaps another
//	want-invalid N...
//	end                     the wait gives up if an input is unfinished; otherwise the checker is closed
func TestCases(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, block := range strings.Split(string(text), "== ")[1:] {
			name, lines, _ := strings.Cut(block, "\n")
			t.Run(name, func(t *testing.T) {
				p := &player{t: t, ends: map[int32]int64{}}
				p.play("contract")
				for line := range strings.Lines(lines) {
					p.play(line)
				}
				require.True(t, p.hasEnded, "the case has no end")
				require.Empty(t, p.findings)
			})
		}
	}
}

var ruleNames = map[Rule]string{
	NoOutput: "NoOutput", NoEffect: "NoEffect", NoLetter: "NoLetter", NoCommit: "NoCommit", UnknownOutput: "UnknownOutput",
	UnwantedEffect: "UnwantedEffect", HandledAborted: "HandledAborted", DuplicateOutput: "DuplicateOutput",
	DuplicateEffect: "DuplicateEffect", DuplicateLetter: "DuplicateLetter", OutOfOrder: "OutOfOrder", SplitKey: "SplitKey",
	CommitBeyondEnd: "CommitBeyondEnd", CommitMovedBack: "CommitMovedBack", SameMatchers: "SameMatchers",
	LateCommit: "LateCommit", UndoneCommit: "UndoneCommit", StaleCommits: "StaleCommits",
	NoLetterMatches: "NoLetterMatches", SameLetterMatchers: "SameLetterMatchers",
}

type player struct {
	t        *testing.T
	c        *Checker
	group    model.State
	ends     map[int32]int64 // of the output
	findings []string        // that no line has wanted yet
	hasEnded bool

	numbers []int             // of the current line
	words   map[string]string // likewise
}

func (p *player) has(word string) bool {
	_, ok := p.words[word]
	return ok
}

func (p *player) word(name, otherwise string) string {
	if p.has(name) {
		return p.words[name]
	}
	return otherwise
}

func (p *player) number(name string) int {
	n, err := strconv.Atoi(p.word(name, "0"))
	require.NoError(p.t, err)
	return n
}

func (p *player) add(findings ...Finding) {
	for _, f := range findings {
		text := f.Kind.String() + " " + ruleNames[f.Rule]
		for _, in := range []*Input{f.Input, f.Other} {
			if in != nil && f.Rule != UnknownOutput {
				text += fmt.Sprint(" ", in.Number)
			}
		}
		if n := len(f.Unfinished.WithoutResult) + len(f.Unfinished.WithoutCommit); n > 1 {
			text += fmt.Sprint(" of ", n)
		}
		p.findings = append(p.findings, text)
	}
}

func (p *player) observe(o Observation) {
	o.Group, o.Ends = p.group, []int64{int64(p.c.Mark())}
	p.add(p.c.Observe(o)...)
}

func (p *player) play(line string) {
	fields := strings.Fields(line)
	if len(fields) == 0 || fields[0] == "#" {
		return
	}
	verb, args := fields[0], fields[1:]
	p.numbers, p.words = nil, map[string]string{}
	for _, arg := range args {
		if n, err := strconv.Atoi(arg); err == nil {
			p.numbers = append(p.numbers, n)
		}
		name, value, _ := strings.Cut(arg, "=")
		p.words[name] = value
	}
	if verb == "want" {
		require.NotEmpty(p.t, p.findings, line)
		require.Equal(p.t, strings.Join(args, " "), p.findings[0])
		p.findings = p.findings[1:]
		return
	}
	require.Empty(p.t, p.findings, "before %s", line)
	switch verb {
	case "contract":
		p.contract()
	case "send":
		p.send()
	case "write":
		p.write()
	case "park":
		p.park(args[0])
	case "store":
		p.observe(Observation{Stored: []Stored{{p.numbers[0], p.numbers[1]}}})
	case "commit":
		p.group.Offsets = []model.CommittedOffset{{Topic: "in", Offset: int64(p.numbers[0])}}
		p.observe(Observation{})
	case "assign":
		p.observe(Observation{Events: []model.Event{{Kind: model.EventAssigned, Member: args[0], Partitions: partitionOfInput}}})
	case "commits", "transacts":
		p.commits(args, verb == "transacts")
	case "interrupt":
		p.observe(Observation{WasInterrupted: true})
	case "retry":
		p.observe(Observation{HasRetries: true})
	case "want-due":
		require.Equal(p.t, p.has("yes"), p.c.Due())
	case "want-undone":
		require.Equal(p.t, p.has("yes"), p.c.HasUndoneCommit())
	case "want-early":
		var numbers []int
		if in := p.c.CommittedEarly(!p.has("outputs-only")); in != nil {
			numbers = []int{in.Number}
		}
		require.Equal(p.t, p.numbers, numbers)
	case "members":
		p.group.Members, p.group.Epoch, p.group.State = make([]model.MemberState, p.numbers[0]), int32(p.numbers[1]), "Stable"
		if p.has("rebalancing") {
			p.group.State = "PreparingRebalance"
		}
		p.observe(Observation{})
	case "disturb":
		p.c.Disturb()
	case "allow-unknown":
		p.c.AllowUnknownLetters()
	case "want-unknown":
		require.Equal(p.t, p.numbers[0], p.c.Unfinished(p.c.Mark()).Unfinished.UnknownLetters.Count)
	case "recover":
		p.c.Recover()
	case "want-invalid":
		for i := range 20 {
			require.Equal(p.t, slices.Contains(p.numbers, i), p.c.Invalid()[i], "input %d", i)
		}
	case "end":
		p.end()
	default:
		p.t.Fatalf("unknown line %q", line)
	}
}

var partitionOfInput = map[string][]int32{"in": {0}}

func (p *player) commits(args []string, inTransactions bool) {
	var events []model.Event
	for _, arg := range args {
		member, text, _ := strings.Cut(arg, "=")
		offset, err := strconv.ParseInt(text, 10, 64)
		require.NoError(p.t, err)
		if inTransactions {
			events = append(events, model.Event{Kind: model.EventOffsetsPending, Member: member, Offset: offset, Partitions: partitionOfInput})
			member = ""
		}
		events = append(events, model.Event{Kind: model.EventCommitted, Member: member, Offset: offset, Partitions: partitionOfInput})
		p.group.Offsets = []model.CommittedOffset{{Topic: "in", Offset: offset}}
	}
	p.observe(Observation{Events: events})
}

func (p *player) contract() {
	c := Contract{In: "in", Out: "out", Partitions: 1, Ordered: p.has("ordered"), ExactlyOnce: p.has("exactly-once")}
	c.DeadLetters = strings.Split(p.word("dead", "dead"), ",")
	if p.has("no-output") {
		c.Out = ""
	}
	if p.has("invalid") {
		c.Invalid = map[int]bool{p.number("invalid"): true}
	}
	c.RequiresEarlyInput = p.has("require-early")
	p.c = New(c)
}

func (p *player) send() {
	for _, i := range p.numbers {
		in := Input{Number: i, Effects: p.number("effects"), Aborted: p.has("aborted"), Optional: p.has("optional")}
		in.Record = fakekafka.KV(p.word("key", "key"), p.word("value", strconv.Itoa(i)))
		in.Record.Offset = int64(p.c.Mark())
		if !p.has("filtered") && p.c.contract.Out != "" {
			in.Outputs = []match.Pattern{{Value: []byte(p.word("output", fmt.Sprint("out", i))), Rules: match.Rules{AnyKey: true}}}
		}
		if p.has("letter") {
			in.Letters = []match.Pattern{{Value: []byte(p.words["letter"]), Rules: match.Rules{AnyKey: true, Mode: match.JSONSubset}}}
		}
		if p.has("second-output") {
			in.Outputs = append(in.Outputs, match.Pattern{Value: []byte(p.words["second-output"]), Rules: match.Rules{AnyKey: true}})
		}
		p.add(p.c.Sent(in)...)
	}
}

func (p *player) write() {
	partition := int32(p.number("partition"))
	for _, i := range p.numbers {
		r := &match.Record{Key: []byte(p.word("key", "key")), Value: fmt.Append(nil, "out", i), Partition: partition, Offset: p.ends[partition]}
		p.ends[partition]++
		p.observe(Observation{Outputs: []*match.Record{r}})
	}
}

func (p *player) park(value string) {
	r := &match.Record{Key: []byte(p.word("key", "key")), Value: []byte(value)}
	if p.has("offset") {
		r.Headers = []match.Header{{Key: "topic", Value: []byte("in")}, {Key: "partition", Value: []byte("0")}, {Key: "offset", Value: []byte(p.words["offset"])}}
	}
	p.observe(Observation{Letters: []*match.Record{r}})
}

func (p *player) end() {
	p.hasEnded = true
	p.observe(Observation{})
	if f, ok := p.c.CheckLetters(); ok {
		p.add(f)
		return
	}
	if results, commits := p.c.Left(p.c.Mark()); results+commits > 0 {
		p.add(p.c.GiveUp(p.c.Mark()))
		return
	}
	p.add(p.c.Close()...)
}
