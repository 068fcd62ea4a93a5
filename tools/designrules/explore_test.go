package designrules

import "strings"

// exploreImports holds the rows of mayImport for the packages below explore, lowest first. Each row
// lists the packages that it may import from there, and from the rest of the module.
var exploreImports = map[string]struct{ siblings, others string }{
	"schedule": {"", "fakekafka internal/text/textfmt"},

	"plan": {"schedule", "fakekafka"},

	"inject": {"plan schedule", "fakekafka internal/broker/datadir internal/core internal/kafka/wire internal/run/bubble internal/text/textfmt web"},

	"judge": {"inject plan schedule", "fakekafka internal/check/promise internal/core internal/kafka/wire internal/schemas internal/text/textfmt"},

	"cause": {"inject schedule", "fakekafka internal/check/promise internal/core internal/schemas internal/text/textfmt partitionlog"},

	"report": {"schedule", "internal/text/textfmt"},
}

func init() {
	for name, row := range exploreImports {
		allowed := strings.Fields(row.others)
		for _, sibling := range strings.Fields(row.siblings) {
			allowed = append(allowed, "explore/internal/"+sibling)
		}
		mayImport["explore/internal/"+name] = allowed
	}
}
