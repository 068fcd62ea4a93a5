package script

import "fmt"

const (
	maxTotalSteps = 2 * maxSteps
	maxTotalBytes = maxExpandedBytes + 8<<20
)

// Budget adds up the work of reading many commands. The zero value is ready to use.
type Budget struct{ steps, bytes int }

// Err returns an error if the commands so far exceed a limit. A nil Budget has no limits.
func (b *Budget) Err() error {
	if b != nil && (b.steps > maxTotalSteps || b.bytes > maxTotalBytes) {
		return fmt.Errorf("the commands of all services take more than %d steps or %d MiB of text to read, which is the limit",
			maxTotalSteps, maxTotalBytes>>20)
	}
	return nil
}

// spend adds the work of one command. What exceeds its own limits was rejected and not done.
func (b *Budget) spend(r *reader) {
	if b != nil {
		b.steps += min(r.steps, maxSteps)
		b.bytes += min(r.expanded, maxExpandedBytes) + len(r.container.Environ)*variableOverhead
	}
}
