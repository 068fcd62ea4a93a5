// Package lockstep lets the broker tell package groups that a group is in lockstep, without a name
// in that package's public API.
package lockstep

// Config is a group config that exists for as long as its group is in lockstep. No client can set
// or read it.
const Config = "fakekafka.lockstep"
