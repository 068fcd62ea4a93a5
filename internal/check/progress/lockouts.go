package progress

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// lockedOutClients describes the scope's clients that the broker keeps rejecting, and that may be the
// readers of input.
func (c *Checker) lockedOutClients() (all []string) {
	unread := map[string][]string{} // by scope
	for _, l := range c.broker.Servers.Lockouts() {
		scope := l.Client.Scope
		if !c.inScope(scope) || l.IsGone() || c.waitsForAdmission(l.Client.Name) {
			continue
		}
		if _, ok := unread[scope]; !ok {
			unread[scope] = c.withoutSubscribed(c.topicsWithInput(scope))
		}
		wanted := slices.DeleteFunc(slices.Clone(unread[scope]), func(topic string) bool {
			return l.Topics != nil && !slices.Contains(l.Topics, topic)
		})
		if len(wanted) > 0 && c.stillApplies(l) {
			all = append(all, c.lockoutText(l, wanted))
		}
	}
	sorted.Sort(all)
	return textfmt.Few(slices.Compact(all), "clients")
}

// retryLimit is how long a rejected client may wait before it tries again. franz-go and kafka-go wait 5 s.
const retryLimit = 6 * time.Second

// stillApplies reports whether a client may be rejected again, or has made its process wait for nothing.
func (c *Checker) stillApplies(l transport.Lockout) bool {
	return l.StallsProcess() || c.isBefore(l.At.Add(retryLimit))
}

func (c *Checker) lockoutText(l transport.Lockout, topics []string) string {
	pick := c.audience().Pick
	who, remedy := fmt.Sprintf("client %q", l.Client.Name), "close the client"
	switch {
	case l.Client.Process != "":
		who, remedy = fmt.Sprintf("%s %q", pick("process", "instance"), l.Client.Name), "stop it"
	case l.Client.Name == "":
		who = "a client"
	}
	problem := "the connections of " + who // package diagnose has the reason
	if !l.IsOfConnection() {
		problem = fmt.Sprintf("the %s of %s with %s", l.Key, who, l.Code)
	}
	if l.Group != "" {
		problem += " for group " + display.Name(l.Group)
	}
	remedy += " first"
	if l.Client.Process == "" && l.HidesClose() {
		remedy += fmt.Sprintf(" and allow %s for its last attempt to expire", retryLimit)
	}
	return fmt.Sprintf("the broker rejects %s, and no client has fetched the test's records in %s; if that is intended, %s, or %s instead",
		problem, nameList(topics), remedy, pick("wait with AwaitLag for a group that does read", "wait for the lag of a group that does read"))
}
