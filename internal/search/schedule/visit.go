package schedule

import "github.com/fakekafka/fakekafka/fakekafka"

// MaxSteps bounds the steps that one run records.
const MaxSteps = 10_000

// Visit is a step of a run, with the state that decides which faults apply to it.
type Visit struct {
	Step
	Incarnation    int    // of the process, from 1
	Child          bool   // the process is a child process, so its exit does not end the test binary
	Call           Call   // zero unless its content is known
	HTTP           bool   // it is a call for which the search can make up an HTTP response
	Topic          string // the request's topic, if it has one
	Group          string // the group that the process had joined
	Share          bool   // it is a share group
	Transactional  bool
	FetchSession   bool
	SeveralBrokers bool
	Replicated     bool     // the topic has followers
	Movable        bool     // another member could take partitions from one of the process's groups
	Immovable      []string // for each of its other groups, why not
	Recovering     bool     // a fault had fired
	Advances       bool     // it commits progress
	Continues      bool     // it fetches more records from a partition that the incarnation has read
	Overtakes      Step     // an earlier effect of the same incarnation that was unfinished, if any
	// Parts has a step for each topic of a Produce with several partitions, and is otherwise empty.
	Parts []Step
	// OvertakenBy has the commits that arrived while this effect was in progress or waited for its retry.
	OvertakenBy []Commit
}

// Commit is a request that commits records which its process had not committed before.
type Commit struct {
	Step Step // zero if the request is no step
	// Progress is the step for CrashAtProgress. Its Occurrence counts the records that the process
	// has committed with this request and all earlier ones.
	Progress Step
	// Doubtful is set if the overtaken effect had failed, and its retry had probably succeeded by then.
	Doubtful bool
}

func (v Visit) Overtaking() bool { return v.Overtakes != Step{} }

// Stable reports whether other runs are likely to have this step. Clients repeat lookups on
// timers, so only the first of each is stable.
func (v Visit) Stable() bool {
	return v.Occurrence == 1 || v.API != fakekafka.Metadata && v.API != fakekafka.FindCoordinator
}
