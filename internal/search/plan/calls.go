package plan

// Calls is what a run has shown about the External steps with one name.
type Calls struct {
	Contents   map[uint32]bool // see core.Call
	Concurrent bool            // one incarnation made them from several goroutines or connections
}
