// Package ledger records what each consumer group was sent, received and committed, and derives the
// findings that the group assertions report. Package ownership says who owns each partition.
//
// A [Ledger] receives coordinator events and is used by one goroutine at a time. Each [Partition]
// receives fetches from any goroutine and has its own lock, so fetches never wait for the Ledger.
//
// The package keeps no event history. Its memory is proportional to the groups, members, partitions
// and open connections that exist, within the limits in ledger.go, and to the reports of handlers.
// retention.go releases the state of deleted groups and topics.
//
// # Groups and connections
//
//   - An account is the state of one group on one partition. Events and fetches meet there.
//   - A period is the time in which one member owns the partition without giving it up. An eager
//     rebalance starts a new period, even if the owner stays the same.
//   - A source is a connection that fetches a partition under one client ID.
//   - A reader is a source as one account sees it. A Fetch request names no group, so a source has
//     a reader in each group in which its client ID owns the partition.
//   - A reader's attribution says whether it belongs to the account's group: own, foreign or
//     ambiguous. It can change as the ledger learns which connections stay in use.
//   - A reader is retired when its connection has closed and its attribution is final. The account
//     then keeps its offsets.
//   - An unattributed fetch is one that has no reader, because its client ID owned nothing when the
//     connection first fetched.
//   - A readHistory is what a client ID with unattributed fetches was sent. It counts for a group if
//     that client commits for it, as a standalone consumer does. See standalone.go.
//
// # Offsets
//
//   - A record is sent when the broker puts it in a response to an open connection. The records
//     of a partial batch count only for a client that delivers them; see [NextOffset].
//   - A record is received when there is evidence that the client took it: the client fetched on
//     from it or committed past it, or a report names it. See receipts.go.
//   - A report says that the application has polled or handled a record. Adapters report polls, and
//     handlers call MarkHandled. handlerReports holds those of one group on one partition.
//   - A reader's reach is the highest offset that it has fetched from or been sent up to.
//   - An account's floor is the highest offset that the group has committed since the last reset.
//   - A commit passes over the records between the previous commit, or the start position, and its
//     own offset. It is stale if it refers to records that a truncation has removed. See truncate.go
//     and late_reports.go.
//   - A reset is an owner's move to a lower position because its offset was beyond the log end. The
//     next commit continues from there. See resets.go.
//
// # Findings
//
//   - A finding is a reason for an assertion to fail. It is uncertain if it depends on an ambiguous
//     reader or on missing evidence. An uncertain finding fails the assertion too.
//   - A skip is a fetch past records that the group has neither received nor committed.
//     It is provisional if it may come from a leftover fetcher. See leftover.go.
//   - A commit is unsafe if it can lose or repeat records. Its witnesses are the readers that had
//     reached its offset, and one own witness makes it safe. rejected_commits.go has an exception.
//   - A zombie is a former owner that commits in a transaction without a member ID. See zombies.go.
//   - A lapse is a commit that passes over records that no handler has reported.
//   - A repeat is a record that handlers have reported more than once.
//
// causes.go explains why a group was sent records again, or could not get them. That fails no
// assertion, but the failures of other assertions show it.
package ledger
