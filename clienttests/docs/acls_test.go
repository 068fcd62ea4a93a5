package docs

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

const (
	aclPage = "acls.md"

	// billOneOrder needs every permission of the guide's service, except that for dead letters.
	billOneOrder = `k.Topic("orders").Produce(order); k.Topic("receipts").AwaitCount(t, 1); k.Group("billing").AwaitLag(t, 0)`
)

// TestACLExamples runs the examples of acls.md with the guide's service, to which the page links.
func TestACLExamples(t *testing.T) {
	long.Only(t)
	t.Parallel()
	g := readGuide(t)
	page := parseBlocks(aclPage, readText(t, "../../docs", aclPage))
	containing := func(text string) block {
		return findBlock(t, page, func(b block) bool { return strings.Contains(b.code, text) })
	}
	enforce, find := containing("fakekafka.ACLs("), containing("RequiredACLs")
	enforce.code = fmt.Sprintf("func TestEnforce(t *testing.T) { %s%s }", enforce.code, billOneOrder)
	find.code = fmt.Sprintf("func TestFind(t *testing.T) { %s }", ellipses.ReplaceAllString(find.code, billOneOrder))

	service := g.services[franzGo]
	withLogin := strings.NewReplacer(
		"import (", `import ("github.com/twmb/franz-go/pkg/sasl/plain"`,
		franzConfig, franzConfig+`kgo.SASL(plain.Auth{User: getenv("KAFKA_USER"), Pass: getenv("KAFKA_PASSWORD")}.AsMechanism()),`,
	).Replace(service)
	broken := func(b breakage) program {
		return program{service: service, run: run{example{page: aclPage}, b, enforce}}
	}
	programs := []program{
		{service: service, run: run{block: enforce}},
		{service: withLogin, run: run{block: find}},
		broken(breakage{replace: `OnGroup("billing")`, with: `OnGroup("billing-").Prefix()`, want: `needs the ACL: .* group billing`}),
		broken(breakage{replace: `OnTopic("receipts")`, with: `OnTopic("invoices")`, want: `needs the ACL: .* topic receipts`}),
	}
	binary := g.build(t, programs)

	runConcurrently(t, []subtest{
		{"the ACLs suffice", func(t *testing.T) { requirePasses(t, binary, 0, programs[0].run) }},
		{"the page lists the required ACLs", func(t *testing.T) {
			out, err := execute(t, binary, 1, 1, 0)
			require.NoError(t, err, out)
			want := containing("--allow-principal").code
			for line := range strings.Lines(want) {
				require.Contains(t, out, line)
			}
			require.Equal(t, strings.Count(want, "--add"), strings.Count(out, "--add"), out)
		}},
		{"another group is denied", func(t *testing.T) { requireFails(t, binary, 2, programs[2].run) }},
		{"another topic is denied", func(t *testing.T) { requireFails(t, binary, 3, programs[3].run) }},
	})
}
