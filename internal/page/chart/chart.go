// Package chart turns a cluster's events into the data of a group's rebalance chart.
//
// Positions on the chart are steps, not times: under a manual clock a whole rebalance happens at
// one instant, and only the order of its events is left to draw.
package chart

// Open is the end of a span that lasts until now.
const Open = -1

// Chart is the history of one group. Times are milliseconds since the cluster started.
type Chart struct {
	Group        string      `json:"group"`
	Protocol     string      `json:"protocol"`
	Now          float64     `json:"now"`
	Steps        []Step      `json:"steps"`
	Members      []string    `json:"members"`
	Lanes        []Lane      `json:"lanes"`
	Pauses       []Period    `json:"pauses"`
	Unread       []Period    `json:"unread"` // the member's process had ended, or its client was absent
	Rebalances   []Rebalance `json:"rebalances"`
	Marks        []Mark      `json:"marks"`
	Truncated    bool        `json:"truncated"` // earlier history was dropped
	OmittedLanes int         `json:"omitted_lanes"`

	// Skipped has the time that FastForward had skipped by each step, and then by now.
	Skipped []float64 `json:"skipped,omitempty"`
}

// Step is an event that changes the chart.
type Step struct {
	At   float64 `json:"at"`
	Text string  `json:"text"`
}

// Span is a range of steps.
type Span struct {
	From int `json:"from"`
	To   int `json:"to"`
}

// Period is a span in which a member owned a partition, was paused, or read nothing.
type Period struct {
	Span
	Member int `json:"member"` // index in Chart.Members
}

// Lane is the history of one partition.
type Lane struct {
	Topic     string   `json:"topic"`
	Partition int32    `json:"partition"`
	Periods   []Period `json:"periods"`
	Gaps      []Span   `json:"gaps"` // without an owner, after it had one
	Commits   []Commit `json:"commits"`
}

// Commit is a change of the committed offset, between a step and the next.
type Commit struct {
	Step   int     `json:"step"`
	At     float64 `json:"at"`
	Offset int64   `json:"offset"`
}

// Rebalance lasts until the members have their assignments or the next rebalance starts. The two
// rounds of a cooperative rebalance count as one.
type Rebalance struct {
	Span
	Number int    `json:"number"`
	Cause  string `json:"cause"`
	Moved  int    `json:"moved"` // partitions that went from one member to another
}

// Mark is a fault or another intervention.
type Mark struct {
	Step  int    `json:"step"`
	Label string `json:"label"`
	Fault bool   `json:"fault"`
	Count int    `json:"count"` // of similar events in close succession
}
