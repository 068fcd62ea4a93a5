package verdict

import "github.com/fakekafka/fakekafka/internal/check/match"

// Kind is a class of failures. Failures of one kind probably have one cause. The worst come first.
type Kind int

// The kinds. A Checker returns only those that are about inputs, results and commits.
const (
	Lost        Kind = iota // an input is committed, but lacks a result
	Wrong                   // there is a result that no input should cause
	Misuse                  // the description of the service cannot be checked
	Stuck                   // an input is not committed, and results are missing
	Exited                  // an instance has ended without an error
	Other                   // a failure of a process, or an assertion of the user's
	Unstable                // the group does not settle, or a member has expired
	Reordered               // all results may be there, but not in their order
	Duplicate               // a result occurs too often
	BadCommit               // an offset is beyond the end, or has moved back
	Uncommitted             // all results are there, but a commit is missing
	NotLeft                 // a stopped instance is still in its group
	SlowStop                // an instance has not returned in time
	Leak                    // goroutines or connections grow without bound
	Risk                    // a setting can lose data, or a promise cannot be checked
	OutOfTime               // the deadline of go test has come
)

var kindNames = [...]string{
	"Lost", "Wrong", "Misuse", "Stuck", "Exited", "Other", "Unstable", "Reordered", "Duplicate", "BadCommit", "Uncommitted",
	"NotLeft", "SlowStop", "Leak", "Risk", "OutOfTime",
}

func (k Kind) String() string { return kindNames[k] }

// IsConclusive reports whether a failure of this kind makes it useless to look for a loss.
func (k Kind) IsConclusive() bool { return k <= Misuse || k == OutOfTime }

// AllowsMore reports whether a run can go on after a failure of this kind, and still find a loss.
func (k Kind) AllowsMore() bool { return k >= Reordered && k <= Risk }

// Rule says which rule a finding breaks, and so which of its fields are set.
type Rule int

// The rules.
const (
	NoOutput        Rule = iota // Input, Wanted, Unfinished
	NoEffect                    // Input, Effects, Unfinished
	NoLetter                    // Input, Unfinished
	NoCommit                    // Input, Unfinished
	UnknownOutput               // Record; Input, Wanted and Differences for the closest matcher, if any
	UnwantedEffect              // Input
	HandledAborted              // Input
	DuplicateOutput             // Input, Record, Earlier
	DuplicateEffect             // Input, Effects
	DuplicateLetter             // Input
	OutOfOrder                  // Input, Record, Other, Earlier
	SplitKey                    // like OutOfOrder
	CommitBeyondEnd             // Commit, Bound
	CommitMovedBack             // Commit, Bound
	LateCommit                  // Commit, Bound; it is only a risk
	UndoneCommit                // Commit, Bound, Client
	StaleCommits                // Commit, Bound, Client
	SameMatchers                // Input, Other, Wanted; Record, if one matches both
	InvalidMatcher              // Input, Err

	NoLetterMatches      // Unfinished.UnknownLetters; Input, Wanted and Differences for the closest matcher, if any
	SameLetterMatchers   // like SameMatchers
	InvalidLetterMatcher // like InvalidMatcher
)

// MovesOffsetBack reports whether the rule forbids a commit that makes a restart repeat input.
func (r Rule) MovesOffsetBack() bool {
	return r == CommitMovedBack || r == UndoneCommit || r == StaleCommits
}

// A Finding is one way in which a service has broken its contract.
type Finding struct {
	Kind Kind
	Rule Rule

	Input, Other *Input
	Wanted       *match.Pattern
	Differences  []string
	Effects      int // that Input has

	Record, Earlier *match.Record // outputs

	Commit Place
	Bound  int64  // the end of the partition, or the highest offset that was committed
	Client string // that has sent the commit

	Unfinished Unfinished
	Err        error
}

// Unfinished describes the inputs that lack a result or a commit, and the Input of their finding.
// If the finding has an Other, that is an earlier input that lacks only its commit.
type Unfinished struct {
	WithoutResult []int // the numbers of the inputs
	WithoutCommit []int // the numbers of those that have their results
	Sent          int   // all inputs

	// Blocker is an input that needs no result, and at which the service has probably stopped. It may
	// be nil, or in another partition.
	Blocker *Input

	IsCommitted, IsParked bool
	WasRemoved            bool           // its effect was in the store earlier
	SharesLetter          bool           // a dead letter fits it, but another input needs that letter too
	UnknownLetters        UnknownLetters // zero unless one of them may be its own
}
