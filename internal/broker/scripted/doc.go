// Package scripted runs group members that have no client or connection, in a repeatable order.
package scripted
