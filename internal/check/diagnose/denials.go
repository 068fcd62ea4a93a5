package diagnose

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// denials lists the distinct requests that the authorizer has denied, latest first.
func denials(events []groups.Event) (hints []string) {
	seen := map[string]bool{}
	for _, e := range slices.Backward(events) {
		if e.Kind == journal.EventDenied && !seen[e.Cause] {
			seen[e.Cause] = true
			hints = append(hints, fmt.Sprintf("client %q was denied: %s", display.Bounded(e.ClientID), e.Cause))
		}
	}
	return hints
}
