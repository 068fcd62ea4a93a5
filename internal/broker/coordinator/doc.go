// Package coordinator runs the group and transaction state machines on the control loop and stores
// their records in the internal topics.
package coordinator
