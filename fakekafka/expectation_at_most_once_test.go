package fakekafka_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// Whatever other assertion accepts the record, and whenever it runs, a second copy fails.
func TestNoAssertionCancelsAtMostOnce(t *testing.T) {
	t.Parallel()
	a := fk.V("a")
	others := map[string]fk.Expectation{
		"AtLeastOnce":       fk.AtLeastOnce(a),
		"broad AtLeastOnce": fk.AtLeastOnce(fk.AnyRecord()),
		"AnyOrder":          fk.AnyOrder(a),
		"InOrder":           fk.InOrder(a),
		"looser AtMostOnce": fk.AtMostOnce(a, a),
	}
	for name, other := range others {
		for _, order := range []string{"copy other limit", "limit copy other", "copy limit COPY other", "limit copy other COPY",
			"copy other limit COPY", "limit copy COPY other", "copy other limit COPY other"} {
			t.Run(name+"/"+order, func(t *testing.T) {
				topic := fk.Start(t, fk.Topic("o", 1)).Topic("o")
				for _, step := range strings.Fields(order) {
					switch step {
					case "limit":
						topic.RequireRecords(t, fk.AtMostOnce(a))
					case "other":
						topic.RequireRecords(t, other)
					default:
						topic.Produce(a)
					}
				}
				if strings.Contains(order, "COPY") {
					require.Contains(t, failure(t, topic.RequireNoMore), "an earlier AtMostOnce no longer holds")
				} else {
					topic.RequireNoMore(t)
				}
			})
		}
	}
}

func TestAtMostOnceLimitsOnlyItsOwnRecords(t *testing.T) {
	t.Parallel()
	topic := fk.Start(t, fk.Topic("o", 1)).Topic("o")
	topic.Produce(fk.V("a"), fk.V("b"))
	topic.RequireRecords(t, fk.AtLeastOnce(fk.V("a"), fk.V("b")))
	topic.RequireRecords(t, fk.AtMostOnce(fk.V("a")))
	topic.Produce(fk.V("b"))
	topic.RequireNoMore(t)
}
