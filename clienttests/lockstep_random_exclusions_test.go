package clienttests

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
)

// An exclusion is a cause of different results that the scripts avoid. Its value is part of its row in the docs.
type exclusion string

const (
	stickyWithSeveralTopics exclusion = "franz-go, `cooperative-sticky` with several topics"
	faultBeforeOffsets      exclusion = "if the coordinator fails before they have fetched their offsets"
	timeoutsEndTogether     exclusion = "its session ends within seconds of the rebalance timeout"
	returnAfterRound        exclusion = "returns after a round has ended without it"
	slowRejoin              exclusion = "needs more than 6 s to rejoin"
	slowReconnect           exclusion = "needs more than 6 s to reconnect"
	rejoinWhileClosing      exclusion = "can rejoin while it closes"
	neverIdle               exclusion = "needs a moment without a request in flight"

	offsetFetchNotRepeated exclusion = "never reads a partition if the coordinator fails before"
	fetchesLostPartition   exclusion = "can keep fetching a partition that it loses"
	followersRejoin        exclusion = "followers also rejoin for a new partition"
	commitsOvertake        exclusion = "a newer one can overtake them"
	storesBeforeHandler    exclusion = "stores a record's offset before the handler runs"
	closeWithPendingEvent  exclusion = "With a rebalance event pending, `Close` can block"
	closeAfterUnsubscribe  exclusion = "After `Unsubscribe`, `Close` does not leave"

	stickyWithRandomIDs    exclusion = "depends on the hashes of member IDs"
	restartBeforeSync      exclusion = "if its broker restarts before it has read its assignment"
	rejoinAfterRebootstrap exclusion = "can rejoin after all brokers were down"
	discardsFirstJoin      exclusion = "can discard the response to its first JoinGroup"
	removalBeforeOffsets   exclusion = "can throw `UnknownMemberIdException`"
	commitRacesWithPoll    exclusion = "can include records that `poll` has just returned"
)

// exclusions has the deployments that must avoid each cause.
var exclusions = map[exclusion]func(deployment) bool{
	stickyWithSeveralTopics: clientIs("franz-go cooperative-sticky"),
	faultBeforeOffsets:      func(d deployment) bool { return d.library() == "sarama" || d.library() == "kafka-go" },
	timeoutsEndTogether:     func(d deployment) bool { return d.session > d.rebalance && d.session < d.rebalance+30*time.Second },
	returnAfterRound:        func(d deployment) bool { return d.static },
	slowRejoin:              clientIs("kafka-go"),
	slowReconnect:           func(deployment) bool { return true },
	rejoinWhileClosing:      clientIs("kafka-go"),
	neverIdle:               func(d deployment) bool { return d.shortTimers },

	offsetFetchNotRepeated: clientIs(librdkafkaLibrary),
	followersRejoin:        func(d deployment) bool { return d.library() == librdkafkaLibrary && !d.usesKIP848() },
	storesBeforeHandler:    func(d deployment) bool { return d.library() == librdkafkaLibrary && d.commits == autoCommits },
	closeWithPendingEvent:  clientIs(librdkafkaLibrary),
	closeAfterUnsubscribe:  clientIs("librdkafka cooperative-sticky"),
	fetchesLostPartition: func(d deployment) bool {
		return d.library() == librdkafkaLibrary && !d.ownIDs && slices.Max(d.sizes) > 1
	},
	commitsOvertake: func(d deployment) bool {
		return d.isNative() && d.client.name != "Java KIP-848" && d.commits != syncCommits
	},

	stickyWithRandomIDs:    clientIs("Java cooperative-sticky"),
	restartBeforeSync:      func(d deployment) bool { return d.library() == javaLibrary && !d.usesKIP848() },
	rejoinAfterRebootstrap: func(d deployment) bool { return d.library() == javaLibrary && !d.usesKIP848() },
	discardsFirstJoin:      func(d deployment) bool { return d.library() == javaLibrary && d.static && !d.usesKIP848() },
	removalBeforeOffsets:   clientIs("Java KIP-848"),
	commitRacesWithPoll:    func(d deployment) bool { return d.client.name == "Java KIP-848" && d.commits == autoCommits },
}

// clientIs matches a library, or a library with a strategy.
func clientIs(name string) func(deployment) bool {
	return func(d deployment) bool { return d.client.name == name || d.library() == name }
}

// applies reports whether a script must avoid the cause. It panics for one that is not in
// exclusions, so none escapes the test below.
func (e exclusion) applies(d deployment) bool { return exclusions[e](d) }

func TestExclusionsOfRandomScriptsAreDocumented(t *testing.T) {
	page, err := os.ReadFile(testcache.Input("../docs/reference/groups.md"))
	require.NoError(t, err)
	_, section, _ := strings.Cut(string(page), "### What can still vary")
	section, _, _ = strings.Cut(section, "\n#")
	_, table, _ := strings.Cut(section, "\n|")
	for e := range exclusions {
		require.Equal(t, 1, strings.Count(table, string(e)), "the rows with %q", e)
	}
}
