package diagnose

import "github.com/fakekafka/fakekafka/internal/broker/share"

// DroppedDeadLetters is the kind of finding for dead letters that will never be written.
const DroppedDeadLetters = share.LossDiagnosis

// deadLetterFindings reports the dead letters that share groups have dropped.
func (c Cluster) deadLetterFindings() (all []Finding) {
	for _, loss := range c.Broker.Shares.LetterLosses() {
		all = append(all, Finding{Kind: DroppedDeadLetters, Group: loss.Group, Topic: loss.Topic, Message: loss.String()})
	}
	return all
}
