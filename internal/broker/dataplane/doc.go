// Package dataplane serves the APIs that read and write partition logs, without the control loop
// or a global lock.
//
// Record bytes are not copied. The log keeps a slice of the Produce frame, and Fetch passes that
// slice to a vectored write. Small batches are the exception, because they would keep a large frame
// alive.
//
// A fetch session reads only what has changed. An idle partition notifies the session's inbox of
// its next change, so the cost of an empty fetch does not depend on the number of partitions.
package dataplane
