// Package watchdog is the part of package faketime that runs before package os is initialized. It
// rejects a build whose clock cannot move, and starts the watchdog. Without the build tag faketime,
// it is empty.
//
// The watchdog is a second process of the same binary. A thread that waited for real time in the
// test's process would stop the clock. The watchdog removes the runtime's headers from the output,
// explains a clock that has stopped, and enforces the timeout while it is stopped.
//
// Go initializes the first package, in the order of import paths, whose imports are initialized. This
// package must therefore import nothing that comes after os, such as fmt or strings. Otherwise the
// init functions of a user's packages could run in the watchdog too.
package watchdog
