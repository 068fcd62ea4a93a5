package fakekafka

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/timeline"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Short names for the formatting that most failure messages use.
var (
	count          = textfmt.Count
	few            = textfmt.Few
	lines          = textfmt.Lines
	partitionsText = timeline.Partitions
	samePartitions = groupstate.SamePartitions
	unsettled      = groupstate.Unsettled
)

const maxHints = textfmt.MaxItems

func (k *Cluster) diagnose() diagnose.Cluster {
	c := k.embedded()
	b := diagnose.Broker{
		Env: c.Env, Journal: c.Journal, Meta: c.Meta, Servers: c.Servers, Shares: c.Shares,
		Groups: c.Groups, Txns: c.Txns, Faults: c.Faults, Processes: c.Processes, ClientTraces: c.ClientTraces,
	}
	return diagnose.Cluster{Broker: b, InMemory: k.core.Options.Memory != nil, Unrelated: k.namesOtherScope}
}

// blockers lists what may be blocking progress, starting with the test's own pauses and holds.
func (k *Cluster) blockers() []string {
	if k.core.Backend.CheckOpen() != nil {
		return nil
	}
	return slices.Concat(k.diagnose().KeptOut(k.core.Prefix), k.activeBlocks(), k.sharedPauseHint(), k.registryFaults(), k.diagnose().Obstacles())
}

// explain completes the error of a wait or assertion that is not about a group. It returns nil for nil.
func (k *Cluster) explain(err error, hints ...string) error {
	if err == nil {
		return nil
	}
	return k.withProcessEnds(fmt.Errorf("fakekafka: %w%s", err, lines(hints)))
}

// explainMembers adds a diagnosis to the failure of a call that needed at least n members,
// including the named ones. n is 0 if the call expects no particular number.
func (g *Group) explainMembers(err error, n int, members ...string) error {
	if err == nil || g.k.IsReal() || g.k.core.Backend.CheckOpen() != nil {
		return g.wrapError(err)
	}
	headline, hints := g.k.diagnose().Group(g.id).Membership(n, members...)
	if headline != "" {
		err = fmt.Errorf("%s: %w", headline, err)
	}
	return g.wrapError(err, hints...)
}

func (g *Group) missingOutputHints() []string {
	return append(g.k.diagnose().Group(g.id).BlockedOutput(), g.k.unencodedInput("")...)
}

func (t *TopicHandle) missingRecordHints() []string {
	if t.k.IsReal() {
		return t.k.registryFaults()
	}
	return slices.Concat(t.k.diagnose().MissingRecords(t.name), t.k.blockers(), t.k.unencodedInput(t.name))
}

// reportUnassigned logs the first few topics that these groups subscribe to and will not read.
func (k *Cluster) reportUnassigned(ids []string) {
	k.tb.Helper()
	var messages []string
	for _, id := range ids {
		for _, f := range k.diagnose().Group(id).Unassigned() {
			messages = append(messages, f.Message)
		}
	}
	for _, text := range few(messages, "unassigned topics") {
		k.tb.Log("fakekafka: " + text)
	}
}
