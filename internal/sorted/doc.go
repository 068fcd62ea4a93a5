// Package sorted iterates over maps in a repeatable order.
package sorted
