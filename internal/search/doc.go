// Package search runs the fault search of package explore, package servicetest and the command. It
// orders the runs and owns the budget.
//
// A search first runs the test without faults. This clean run gives the steps, the baseline of the
// application's timers, and the reference output. Package plan turns them into schedules.
//
// # One run
//
// Take the schedule "crash-after:worker/OffsetCommit/g#1" and a worker that commits before it produces.
//
//  1. Package inject starts a new cluster with hooks on all requests, and calls the test.
//  2. The hooks name each request of the worker. After the first OffsetCommit for group g, they crash
//     the worker and expire its session. Its supervisor restarts it.
//  3. When the test has returned, package judge polls until the worker is done. It then stops the
//     worker and compares the output with the reference. A record is missing, so the run fails.
//  4. attempt.retry decides whether that result is final. It may not be if, say, no fault has fired.
//  5. The search removes the faults that the failure does not need, and replays the others to confirm
//     it. Package cause finds the commit that preceded its write, and package report prints that.
//
// If a run passes instead, package plan derives follow-up schedules from its steps.
//
// # Terms
//
//   - A step names a request or an external call in a way that is stable between runs.
//   - A visit is a step in one run, with the state that decides which faults apply to it.
//   - An effect is a Produce or an external call. A step overtakes it by arriving before it is finished.
//   - An incarnation is one start of a process.
//   - The core is the first tier of schedules, with the faults that most often lose data.
//   - A condition, such as late input, changes a whole run. A trial is a run without faults that shows
//     whether a condition suits the application.
//   - A guest is a scripted member that TakePartitions adds to a group. An obstacle is the reason why
//     it gets no partition.
package search
