// Package search runs the fault search of package explore and of the command. It orders the runs
// and owns the budget. ARCHITECTURE.md describes the packages below it.
package search
