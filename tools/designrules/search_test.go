package designrules

import "strings"

// searchImports holds the rows of mayImport for the packages below internal/search, lowest first. Each row
// lists the packages that it may import from there, and from the rest of the module.
var searchImports = map[string]struct{ siblings, others string }{
	"schedule": {"", "fakekafka internal/text/textfmt"},

	"promise": {"", "fakekafka internal/schemas"},

	"plan": {"schedule", "fakekafka"},

	"inject": {"plan schedule", "fakekafka internal/broker/datadir internal/check/symptom internal/core internal/kafka/wire internal/run/bubble internal/text/textfmt web"},

	"judge": {"inject plan promise schedule", "fakekafka internal/check/symptom internal/core internal/kafka/wire internal/schemas internal/text/textfmt"},

	"cause": {"inject promise schedule", "fakekafka internal/check/symptom internal/core internal/schemas internal/text/textfmt partitionlog"},

	"report": {"schedule", "internal/text/textfmt"},
}

func init() {
	for name, row := range searchImports {
		allowed := strings.Fields(row.others)
		for _, sibling := range strings.Fields(row.siblings) {
			allowed = append(allowed, "internal/search/"+sibling)
		}
		mayImport["internal/search/"+name] = allowed
	}
}
