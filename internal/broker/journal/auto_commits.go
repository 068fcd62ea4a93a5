package journal

import (
	"sync"
	"time"
)

// AutoCommit describes the automatic commits of a client whose interval an adapter has shortened.
// Its requests do not show that.
type AutoCommit struct {
	Interval time.Duration // 0 if no adapter has shortened it
	KIP848   bool          // the client's group.protocol is "consumer"
}

// AutoCommits has the latest AutoCommit of each consumer that an adapter has configured. The zero
// value is ready for concurrent use.
type AutoCommits struct {
	mu       sync.Mutex
	byClient map[groupClient]AutoCommit
}

// groupClient has a client ID, or the name of a process.
type groupClient struct{ group, client string }

// Set replaces the entry of a group's client.
func (a *AutoCommits) Set(group, client string, c AutoCommit) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.byClient == nil {
		a.byClient = map[groupClient]AutoCommit{}
	}
	a.byClient[groupClient{group, client}] = c
}

// Of returns the entry of a group's client, or the zero value.
func (a *AutoCommits) Of(group, client string) AutoCommit {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.byClient[groupClient{group, client}]
}
