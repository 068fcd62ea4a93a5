package ledger

import "slices"

// Topics limits a check to some topics. It is sorted. nil stands for all topics.
type Topics []string

// Covers reports whether a check covers the topic.
func (t Topics) Covers(topic string) bool {
	_, listed := slices.BinarySearch(t, topic)
	return listed || t == nil
}

// Only returns a view of the group whose skips, unsafe commits, lapses and repeats are limited to
// some topics. The view is for reading, and is valid until the ledger changes.
func (g *Group) Only(topics Topics) *Group {
	view := *g
	view.only = topics
	return &view
}

// filter removes the findings of other topics. A finding without a topic stands for omitted findings
// of several topics, so it stays.
func (t Topics) filter(all []Finding) (kept []Finding) {
	if t == nil {
		return all
	}
	for _, f := range all {
		if f.Topic == "" {
			f.Uncertain, f.Text = true, "cannot check: too many findings to keep them by topic; the last one: "+f.Text
		} else if !t.Covers(f.Topic) {
			continue
		}
		kept = append(kept, f)
	}
	return kept
}

// ofTopic sets the topic of findings.
func ofTopic(topic string, all []Finding) []Finding {
	for i := range all {
		all[i].Topic = topic
	}
	return all
}
