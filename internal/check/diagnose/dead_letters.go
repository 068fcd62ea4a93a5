package diagnose

// deadLetterFindings reports the dead letters that share groups have dropped.
func (c Cluster) deadLetterFindings() (all []Finding) {
	for _, loss := range c.Broker.Shares.LetterLosses() {
		all = append(all, Finding{Kind: DroppedDeadLetters, Group: loss.Group, Topic: loss.Topic, Message: loss.String()})
	}
	return all
}
