package ledger

// Recipient is a group, or else a client that reads without one.
type Recipient struct{ Group, Client string }

// maxRecipients limits the result of Recipients.
const maxRecipients = 64

// Recipients returns those that lose nothing if the log discards its records below an offset, because
// they have been sent them or have committed past them. Any goroutine may call it.
func (p *Partition) Recipients(below int64) (all []Recipient) {
	for _, s := range p.Standalone() {
		if s.Next >= below {
			all = append(all, Recipient{Client: s.Name})
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for a := range p.accounts {
		if len(all) < maxRecipients && max(a.sentUpTo(), a.withinLog) >= below {
			all = append(all, Recipient{Group: a.group})
		}
	}
	return all
}
