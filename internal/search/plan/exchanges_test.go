package plan

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// proxyVisits reads a script: x is an exchange, | a new connection, F a fetch and C a commit.
func proxyVisits(script string) (visits []schedule.Visit) {
	counts, number := map[schedule.Step]int{}, 0
	for _, event := range script {
		step := schedule.Step{Process: "w", API: fakekafka.External}
		switch event {
		case '|':
			number = 0
			continue
		case 'F':
			step.API = fakekafka.Fetch
		case 'C':
			step.API = fakekafka.OffsetCommit
		default:
			number++
			step.Resource = fmt.Sprint("db exchange ", number)
			if number > 12 {
				step.Resource = "db later exchange"
			}
		}
		counts[step]++
		step.Occurrence = counts[step]
		visits = append(visits, schedule.Visit{Step: step, Advances: event == 'C'})
	}
	return visits
}

// marked returns the script with S at each exchange that the core stalls, and d where it only drops
// the connection.
func marked(script string, p Singles) string {
	marks := map[schedule.Step]byte{}
	for _, s := range p.Optional {
		marks[s[0].Step] = 'd'
	}
	for _, s := range p.Core {
		if s[0].Kind == schedule.Stall {
			marks[s[0].Step] = 'S'
		}
	}
	text, visits := []byte(script), proxyVisits(script)
	for i, event := range text {
		if event == '|' {
			continue
		}
		if mark, ok := marks[visits[0].Step]; ok {
			text[i] = mark
		}
		visits = visits[1:]
	}
	return string(text)
}

func TestCoreAimsAtTheExchangesThatFollowTheInput(t *testing.T) {
	for name, want := range map[string]string{
		"no input":                    "SSSSSSSSSSSSSxxxx",
		"short startup":               "SSFSSSSSSC",
		"startup uses most numbers":   "SSSSSxxxxxFSSSSSSSSxxdddCxx",
		"startup uses all numbers":    "SSSSSxxxxxxxxxxxFSSSSSSSSxxdddCFxxC",
		"one write":                   "SSSSSSSSSSSSxxxxFSC",
		"fetch during the startup":    "FSSSSSSSSSSSSSxxxxxxdddC",
		"commit before the writes":    "FCSSSSSSSSSSSSSxxxxxxddd",
		"a connection for each write": "SxxF|dSS|xxxC",
	} {
		script := strings.NewReplacer("S", "x", "d", "x").Replace(want)
		p := planOf(Options{}, false, proxyVisits(script))
		require.Equal(t, want, marked(script, p), name)
		require.Equal(t, strings.Count(script, "x"), strings.Count(fmt.Sprint(p.Core, p.Repeats), "stall:"), name)
	}
}

func TestCoreKeepsTheExchangesThatAFilterSelects(t *testing.T) {
	const script = "xxxxxxxxxxxxxxFxxxxC"
	o := Options{Filter: func(f schedule.Fault) bool { return f.Step.Occurrence == 1 }}
	require.Equal(t, "SSSSSSSSSSSSSxFxxxxC", marked(script, planOf(o, false, proxyVisits(script))))
}

func TestRepeatedExchangeHasOneUrgentCrash(t *testing.T) {
	o := Options{Faults: []schedule.Kind{schedule.CrashAfter}}
	for at, want := range map[int]int{12: 3, 13: 1} {
		visits := proxyVisits(strings.Repeat("x", 14))
		for n := range 3 {
			progress := schedule.Step{Process: "w", API: fakekafka.OffsetCommit, Occurrence: n + 1}
			visits[at].OvertakenBy = append(visits[at].OvertakenBy, schedule.Commit{Progress: progress})
		}
		urgent, others := o.FollowUps(schedule.Schedule{{Kind: schedule.DropConnection, Step: visits[at].Step}}, visits)
		require.Len(t, urgent, want)
		require.Equal(t, 1, urgent[want-1][1].Step.Occurrence)
		require.Len(t, others, 3-want)
	}
}
