package cause

// Remedy is a change to the application that removes a cause. It is empty if the evidence fits
// several bugs. The test TestRemedies in clienttests/search follows each one.
type Remedy string

// The remedies for a loss.
const (
	AwaitSend         Remedy = "commit after the send is acknowledged"
	RequireAcks       Remedy = "set acks=all, and treat a record as handled only when its send has succeeded"
	AwaitStep         Remedy = "commit a record after its step has succeeded"
	AwaitEarlierSends Remedy = "commit an offset only when all records before it are written"
	AwaitEarlierSteps Remedy = "commit an offset only when the steps of all records before it have succeeded"
	CommitHandled     Remedy = "commit only the offsets of the records that were handled"
	CommitInside      Remedy = "commit the offsets in the transaction that writes the records"
	HandleFailedSend  Remedy = "if a send fails, stop, retry or park its record, and do not commit past it before that"
	HandleFailedStep  Remedy = "do not commit past a record whose step failed"
	HandleFetched     Remedy = "if a poll has an error, still handle its records, or stop without committing them"
	Rewind            Remedy = "after an abort, go back to the first uncommitted record of each partition, also of one without a commit"
)

// The remedies for a repeat.
const (
	UseTransaction Remedy = "write the records and commit their input's offsets in one transaction"
	CommitNext     Remedy = "commit the record's offset + 1"
	StateInside    Remedy = "write the state, the output and the offsets in one transaction"
	UseIdempotence Remedy = "enable the producer's idempotence, and leave retries to it"
	IdempotentStep Remedy = "make it idempotent, with a key that comes from the record"
)

// The remedies for a change of order.
const (
	OneAtATime Remedy = "handle the records of a key one at a time"
	RetryFirst Remedy = "finish a record, with its retries, before the next one of its key"
)

// Remedies lists every remedy.
var Remedies = []Remedy{
	RequireAcks, AwaitSend, AwaitStep, AwaitEarlierSends, AwaitEarlierSteps, CommitHandled, CommitInside, HandleFailedSend, HandleFailedStep, HandleFetched, Rewind,
	UseTransaction, CommitNext, StateInside, UseIdempotence, IdempotentStep,
	OneAtATime, RetryFirst,
}
