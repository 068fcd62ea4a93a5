package report

import (
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// A Risk is a possible bug that does not fail the test. Risks of one kind have the same cause.
type Risk struct{ Kind, Text string }

type riskEntry struct {
	Risk              // as it was first met
	subtests []string // that have met it
}

// AddRisk adds a risk that a subtest has met.
func (r *Report) AddRisk(subtest string, risk Risk) {
	i := slices.IndexFunc(r.risks, func(e *riskEntry) bool { return e.Kind == risk.Kind })
	if i < 0 {
		r.risks = append(r.risks, &riskEntry{risk, []string{subtest}})
	} else if !slices.Contains(r.risks[i].subtests, subtest) {
		r.risks[i].subtests = append(r.risks[i].subtests, subtest)
	}
}

// Risks returns a line for each kind of risk, or "" if there is none.
func (r *Report) Risks() string {
	if len(r.risks) == 0 {
		return ""
	}
	var lines []string
	for _, e := range r.risks {
		lines = append(lines, strings.Join(e.subtests, ", ")+": "+e.Text)
	}
	return heading(textfmt.Count(len(lines), "risk")+":", lines)
}
